// Reads the journal of a node as journalctl prints it.

/**
 * Arguments for journalctl: all lines from the known position on. Not "--follow": it needs /proc to notice new lines, and
 * the agent's chroot has none.
 */
export const journalWords = ({ cursor, begin }) => [
  "--merge", "--quiet", "--all", "--output=json", "--output-fields=MESSAGE,PRIORITY,SYSLOG_IDENTIFIER,_SYSTEMD_UNIT,CONTAINER_ID",
  cursor === undefined ? `--since=@${Math.floor(Date.parse(begin) / 1000)}` : `--after-cursor=${cursor}`,
];

/** A text that is no UTF-8 comes as a list of its bytes; a field that occurs twice as a list of texts. */
const asText = (value) => (Array.isArray(value) ? (typeof value[0] === "number" ? Buffer.from(value).toString() : value.join("\n")) : value ?? "");

/**
 * Returns the position behind a line, and its entry for the store:
 * https://systemd.io/JOURNAL_EXPORT_FORMATS/#journal-json-format
 */
export function journalEntry(line) {
  const { __CURSOR: cursor, __REALTIME_TIMESTAMP: microseconds, MESSAGE, PRIORITY, SYSLOG_IDENTIFIER, _SYSTEMD_UNIT, CONTAINER_ID } = JSON.parse(line);
  const message = asText(MESSAGE).slice(0, 128 * 1024);
  // with the log driver "journald", containers are read twice otherwise
  if (message.trim() === "" || CONTAINER_ID !== undefined) return { cursor };
  const time = `${new Date(Math.floor(microseconds / 1000)).toISOString().slice(0, -1)}${microseconds.slice(-3)}Z`;
  return { cursor, entry: { _time: time, _msg: message, unit: asText(_SYSTEMD_UNIT) || asText(SYSLOG_IDENTIFIER) || "journal", priority: PRIORITY } };
}

/**
 * The lines of a stream. From Node 24 on, Node's readline also splits at U+2028, which is valid within JSON. The agent
 * could not parse such a line, and would read the journal from the same position again and again.
 */
export async function* linesOf(stream) {
  let rest = "";
  for await (const part of stream.setEncoding("utf8")) {
    const lines = `${rest}${part}`.split("\n");
    rest = lines.pop();
    yield* lines;
  }
}
