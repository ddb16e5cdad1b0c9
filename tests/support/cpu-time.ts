import { expect } from "chai";

/**
 * Runs work on a large input and returns its result. Fails if the work uses too much CPU time. This catches work that
 * grows with the square of the input, which takes minutes. `make bench` measures speed.
 *
 * @param maxSeconds CPU seconds; at least three times the measured time. Default: 5.
 */
export function withinCpuDeadline<T>(work: () => T, maxSeconds = 5): T {
  const before = process.cpuUsage();
  const result = work();
  const { user, system } = process.cpuUsage(before);
  expect((user + system) / 1e6, "CPU seconds").to.be.below(maxSeconds);
  return result;
}
