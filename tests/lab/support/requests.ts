import { request } from "node:http";

// Requests to the demo; run inside the lab's client namespace, which reaches the lab alone. Prints a Tally as JSON.
//   requests.ts URL count COUNT CONCURRENCY    so many requests
//   requests.ts URL loop INTERVAL_MS           one each interval, until standard input ends, two hours at most. Before the
//                                              Tally, it prints the Outcome of each request, in the order in which they were sent.

/** What became of the requests. */
export interface Tally {
  answered: number;
  /** Answers by the node that gave them. */
  readonly hosts: Record<string, number>;
  /** Requests that were not answered, by reason. */
  readonly failures: Record<string, number>;
  /** Addresses of the client as the demo saw them. */
  readonly clients: Record<string, number>;
  seconds: number;
  /** Longest time between the answers to two requests that follow each other, in seconds. */
  longestGap: number;
}

/** What became of one request. */
export interface Outcome {
  /** In milliseconds since 1970. */
  readonly sentAt: number;
  readonly isAnswered: boolean;
}

/** Deadline in seconds for an answer. */
const requestSeconds = 20;
const loopMinutes = 120;

function sendRequest(url: string): Promise<{ host: string; client: string }> {
  return new Promise((resolve, reject) => {
    const outgoing = request(url, { agent: false, timeout: requestSeconds * 1000 }, (answer) => {
      let body = "";
      answer.on("data", (data: Buffer) => {
        body += data.toString();
      });
      // one that breaks off in its middle has no end
      answer.on("error", reject);
      answer.on("end", () => {
        const host = /^Hostname: (.+)$/m.exec(body)?.[1];
        const client = /^X-Real-Ip: (.+)$/im.exec(body)?.[1] ?? "unknown";
        if (answer.statusCode === 200 && host !== undefined) resolve({ host, client });
        else reject(new Error(`status ${answer.statusCode ?? "none"}`));
      });
    });
    outgoing.on("timeout", () => {
      outgoing.destroy(new Error("no answer in time"));
    });
    outgoing.on("error", reject);
    outgoing.end();
  });
}

class Counter {
  readonly tally: Tally = {
    answered: 0,
    hosts: {},
    failures: {},
    clients: {},
    seconds: 0,
    longestGap: 0,
  };
  private readonly begun = Date.now();
  private lastAnswer = Date.now();

  async send(url: string): Promise<Outcome> {
    const sentAt = Date.now();
    try {
      const { host, client } = await sendRequest(url);
      this.tally.answered += 1;
      this.tally.hosts[host] = (this.tally.hosts[host] ?? 0) + 1;
      this.tally.clients[client] = (this.tally.clients[client] ?? 0) + 1;
      this.closeGap();
      return { sentAt, isAnswered: true };
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      this.tally.failures[reason] = (this.tally.failures[reason] ?? 0) + 1;
      return { sentAt, isAnswered: false };
    }
  }

  private closeGap(): void {
    this.tally.longestGap = Math.max(this.tally.longestGap, (Date.now() - this.lastAnswer) / 1000);
    this.lastAnswer = Date.now();
  }

  print(): void {
    this.closeGap();
    this.tally.seconds = (Date.now() - this.begun) / 1000;
    process.stdout.write(`${JSON.stringify(this.tally)}\n`);
  }
}

async function sendNumber(url: string, total: number, concurrency: number): Promise<void> {
  const counted = new Counter();
  let left = total;
  const worker = async (): Promise<void> => {
    while (left > 0) {
      left -= 1;
      await counted.send(url);
    }
  };
  await Promise.all(Array.from({ length: concurrency }, worker));
  counted.print();
}

async function sendAtIntervals(url: string, intervalMilliseconds: number): Promise<void> {
  const counted = new Counter();
  let printed: Promise<unknown> = Promise.resolve();
  const timer = setInterval(() => {
    const outcome = counted.send(url);
    printed = printed.then(async () => process.stdout.write(`${JSON.stringify(await outcome)}\n`));
  }, intervalMilliseconds);
  await new Promise<void>((resolve) => {
    process.stdin.once("end", resolve).resume();
    setTimeout(resolve, loopMinutes * 60_000).unref();
  });
  clearInterval(timer);
  await printed;
  counted.print();
}

if (require.main === module) {
  const [url = "", mode = "", ...numbers] = process.argv.slice(2);
  const [first = 0, second = 0] = numbers.map(Number);
  if (mode === "count") void sendNumber(url, first, second);
  else if (mode === "loop") void sendAtIntervals(url, first).then(() => process.exit(0));
  else throw new Error(`requests.ts: ${mode}: use count or loop`);
}
