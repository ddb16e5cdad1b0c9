/** An operation failed or did not finish in time. The command line prints its message without a stack trace. */
export class OperationError extends Error {
  constructor(message: string, options?: { cause?: unknown }) {
    super(message, options);
    this.name = "OperationError";
  }
}

/**
 * The node to work on cannot be reached. This says nothing about the managers, through which the connection goes.
 */
export class UnreachableError extends OperationError {
  override readonly name = "UnreachableError";
}

/**
 * A connection could not be opened, was closed, or got no answer in time. The request may or may not have taken effect.
 * Another manager may still answer.
 */
export class ConnectionLostError extends OperationError {
  override readonly name = "ConnectionLostError";
}

/** A remote command ended with an exit code other than 0. */
export class ExitError extends OperationError {
  override readonly name = "ExitError";

  /** @param stderr standard error of the command. */
  constructor(
    message: string,
    readonly code: number,
    readonly stderr: string,
  ) {
    super(`${message} ended with exit code ${code}: ${stderr.trim()}`);
  }
}

/**
 * A signal ended a remote command, e.g. because the server ran out of memory. The command is not repeated, because the
 * same would happen again.
 */
export class SignalError extends OperationError {
  override readonly name = "SignalError";

  /** @param signal e.g. "SIGKILL". */
  constructor(
    message: string,
    readonly signal: string,
  ) {
    super(`${message} was ended by ${signal}; see \`journalctl\` on the node for the reason.`);
  }
}

/** The list of managers is empty. */
export class NoManagersError extends OperationError {
  override readonly name = "NoManagersError";
}

/** Another update or program is busy with the same thing. Nothing was changed; the caller can try again later. */
export class BusyError extends OperationError {
  constructor(message: string, options?: { cause?: unknown }) {
    super(message, options);
    this.name = "BusyError";
  }
}

/** The update did not start, because another update holds the stack's lock. */
export class LockedError extends BusyError {
  override readonly name = "LockedError";

  /**
   * @param holder the update that holds the lock, e.g. "ann@laptop's update of 2026-01-01T00:00:00Z (process 4711)".
   * @param interrupted true if this process was also told to stop.
   */
  constructor(
    stack: string,
    readonly holder: string,
    readonly interrupted = false,
  ) {
    super(
      `stack ${stack}: locked by ${holder}. ` +
        `Try again when that update has finished, or see "Two updates at once" in docs/runbook.md.`,
    );
  }
}

/** Returns true if the error, or one of its causes, has this type. */
export function comesOf(error: unknown, kind: new (...of: never[]) => Error): boolean {
  return error instanceof kind || (error instanceof Error && comesOf(error.cause, kind));
}

/** Returns the message of anything that was thrown. The messages of its causes are added to the first line. */
export function messageOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(messageOf).join("; ");
  if (!(error instanceof Error)) return String(error);
  if (error.cause === undefined) return error.message;
  const [first = "", ...rest] = error.message.split("\n");
  return [`${first} (${messageOf(error.cause)})`, ...rest].join("\n");
}

/** Returns a message that names a node once. Most errors of SSH and Docker contain the name already. */
export function withNodeName(name: string, message: string): string {
  return message.includes(name) ? message : `${name}: ${message}`;
}
