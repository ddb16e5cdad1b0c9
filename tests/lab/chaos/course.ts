import type { Bound } from "./fault";

/** What happened during a fault. All times are in milliseconds since 1970. */
export interface Course {
  readonly name: string;
  readonly bound: Bound;
  readonly injectedAt: number;
  /** When the swarm accepted writes and had replaced the lost tasks. */
  readonly restoredAt: number;
  /** When the last request was sent that failed before the fault was taken back. `injectedAt` if none failed. */
  readonly answeredAt: number;
  /** When the fault was taken back. */
  readonly resetAt: number;
  /** When every node and service was as before the fault. */
  readonly wholeAt: number;
  readonly failedRequests: number;
  readonly requests: number;
  /** Longest time in seconds in which the swarm accepted no write. */
  readonly writeGapSeconds: number;
  /** Writes that the swarm had accepted and then lost. */
  readonly lostWrites: number;
  /** Tasks that ran before the fault and did not survive it. */
  readonly lostTasks: number;
}

/** Seconds from the fault until the swarm, and the service that it runs, worked again while the fault lasted. */
function recovery({ injectedAt, restoredAt, answeredAt }: Course): {
  readonly swarm: number;
  readonly service: number;
} {
  return { swarm: (restoredAt - injectedAt) / 1000, service: (answeredAt - injectedAt) / 1000 };
}

/** Returns the requests and writes that were lost against the promise. They do not depend on the machine's speed. */
export function losses({ bound, failedRequests, lostWrites }: Course): string[] {
  return [
    ...(failedRequests <= (bound.failedRequests ?? Infinity) ? [] : [`${failedRequests} requests failed`]),
    ...(lostWrites === 0 ? [] : [`the swarm lost ${lostWrites} writes that it had accepted`]),
  ];
}

/** Returns what was worse than promised, or an empty list. */
export function shortfalls(course: Course, isEmulated: boolean): string[] {
  const { bound } = course;
  const { swarm, service } = recovery(course);
  const maxSeconds = isEmulated ? bound.emulated : bound.seconds;
  const late = (what: string, seconds: number): string[] =>
    seconds <= maxSeconds ? [] : [`${what} after ${secondsText(seconds)}, but the bound is ${maxSeconds} s`];
  return [
    ...late("the swarm accepted writes and had replaced the lost tasks", swarm),
    ...late("all requests were answered", service),
    ...losses(course),
  ];
}

const header = [
  "fault",
  "swarm recovery",
  "service recovery",
  "bound",
  "emulated",
  "failed requests",
  "write outage",
  "tasks lost",
  "back to normal",
];

/** Returns the rows of a table with the courses of several faults. */
export function courseRows(courses: readonly Course[]): readonly (readonly string[])[] {
  return [
    header,
    ...courses.map((course) => [
      course.name,
      secondsText(recovery(course).swarm),
      secondsText(recovery(course).service),
      `${course.bound.seconds} s`,
      `${course.bound.emulated} s`,
      `${course.failedRequests} of ${course.requests}`,
      secondsText(course.writeGapSeconds),
      String(course.lostTasks),
      secondsText((course.wholeAt - course.resetAt) / 1000),
    ]),
  ];
}

function secondsText(seconds: number): string {
  return `${seconds.toFixed(1)} s`;
}
