import { execFileSync } from "node:child_process";

/** A line as `htpasswd -nB` prints it, with a fixed salt. Perl is on every Debian machine, htpasswd is not. */
export function htpasswd(user: string, password: string): string {
  const hash = execFileSync("perl", ["-e", 'print crypt($ARGV[0], q($2b$05$) . "a" x 22)', password]).toString();
  return `${user}:${hash}\n`;
}
