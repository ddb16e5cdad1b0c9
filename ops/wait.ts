import { setTimeout as sleep } from "node:timers/promises";
import { messageOf, OperationError } from "./errors";

/** A probe returns this while the condition does not hold, with the reason. */
export class Pending {
  constructor(readonly reason: string) {}
}

/** The deadline passed before the condition was met. */
export class DeadlineError extends OperationError {
  override readonly name = "DeadlineError";
}

export interface WaitOptions {
  /** The condition, as in "waiting for <what>". */
  readonly what: string;
  readonly deadlineSeconds: number;
  /** Seconds between two probes. Default: 3, because each probe uses processor time on a node. */
  readonly intervalSeconds?: number;
  /**
   * Makes the interval grow with the time that has passed: with 0.05, a probe after 200 s is followed by a pause of at
   * least 10 s. So a long wait causes few probes, and the condition is noticed at most 5 % late. Default: 0.
   */
  readonly slack?: number;
  /** Seconds until the first progress message. Default: 30, as between two messages. */
  readonly firstProgressSeconds?: number;
  /** Receives progress messages. Default: standard error. */
  readonly say?: ((line: string) => void) | undefined;
  /** Returns true for an error of the probe that ends the wait immediately. Default: no error does. */
  readonly isFinal?: (error: unknown) => boolean;
}

/** Seconds between two progress messages. */
const progressSeconds = 30;

/**
 * Repeats the probe until the condition holds. An error of the probe counts as "not yet", because connections to a
 * booting server fail at first.
 *
 * @throws DeadlineError after the deadline, with the last reason; and errors of the probe for which `isFinal` returns
 *   true.
 */
export async function waitFor<T>(options: WaitOptions, probe: () => Promise<T | Pending>): Promise<T> {
  const {
    what,
    deadlineSeconds,
    intervalSeconds = 3,
    slack = 0,
    firstProgressSeconds = progressSeconds,
    say = (line) => {
      process.stderr.write(`${line}\n`);
    },
    isFinal = () => false,
  } = options;
  // not Date.now(): the system clock may be adjusted in the meantime
  const begun = performance.now();
  const elapsed = (): number => Math.round((performance.now() - begun) / 1000);
  let nextProgress = firstProgressSeconds;
  for (;;) {
    const result = await probe().catch((error: unknown) => {
      if (isFinal(error)) throw error;
      return new Pending(messageOf(error));
    });
    if (!(result instanceof Pending)) return result;
    if (elapsed() >= deadlineSeconds) {
      throw new DeadlineError(
        `timed out after ${deadlineSeconds} seconds waiting for ${what}. Last state: ${result.reason}.`,
      );
    }
    if (elapsed() >= nextProgress) {
      say(`${elapsed()} s: waiting for ${what}: ${result.reason}`);
      nextProgress += progressSeconds;
    }
    await sleep(Math.max(intervalSeconds * 1000, (performance.now() - begun) * slack));
  }
}

/**
 * Waits for a result that may never come. What produces it continues after the deadline.
 *
 * @param what the result, as in "waiting for <what>".
 * @throws DeadlineError after the deadline, and the error of the result.
 */
export async function inTime<T>(what: string, deadlineSeconds: number, result: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      reject(new DeadlineError(`timed out after ${deadlineSeconds} seconds waiting for ${what}.`));
    }, deadlineSeconds * 1000);
  });
  try {
    return await Promise.race([result, late]);
  } finally {
    clearTimeout(timer);
  }
}
