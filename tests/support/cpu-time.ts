import { expect } from "chai";

/** Three times the slowest work that a test passes here: 5.7 s on a busy Xeon at 2.0 GHz. */
const maxCpuSeconds = 18;

/**
 * Runs work on a large input and returns its result. Fails if the work uses so much CPU time that it must grow with the
 * square of the input, which takes minutes. It is no measure of speed: `make bench` is.
 */
export function withinCpuDeadline<T>(work: () => T): T {
  const before = process.cpuUsage();
  const result = work();
  const { user, system } = process.cpuUsage(before);
  expect((user + system) / 1e6, "CPU seconds").to.be.below(maxCpuSeconds);
  return result;
}
