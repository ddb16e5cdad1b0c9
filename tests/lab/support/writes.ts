import { setTimeout } from "node:timers/promises";
import { say } from "./run";

/** Writes a value, or rejects. */
export type Write = (value: string) => Promise<unknown>;

export interface Written {
  /** The last number that the store accepted; 0 if it accepted none. */
  readonly last: number;
  /** Longest time in seconds without a successful write. */
  readonly longestGap: number;
}

/** The last number of all runs. If each run began at 1, an older and higher value would hide a lost write. */
let lastNumber = 0;

/**
 * Writes growing numbers to stores while an action runs, one after the other, and prints the longest time without a
 * successful write.
 *
 * @param stores the write of each, by name.
 */
export async function underWrites<Store extends string>(
  stores: Readonly<Record<Store, Write>>,
  action: () => Promise<void>,
): Promise<Readonly<Record<Store, Written>>> {
  let isOver = false;
  const repeat = async (store: string, write: Write): Promise<[string, Written]> => {
    let [count, accepted, acceptedAt, longest] = [0, 0, Date.now(), 0];
    while (!isOver) {
      const number = (lastNumber += 1);
      const isAccepted = await write(String(number)).then(
        () => true,
        () => false,
      );
      longest = Math.max(longest, Date.now() - acceptedAt);
      if (isAccepted) [count, accepted, acceptedAt] = [count + 1, number, Date.now()];
      await setTimeout(1000);
    }
    say(`${store}: ${count} writes, the longest time without one ${(longest / 1000).toFixed(0)} s`);
    return [store, { last: accepted, longestGap: longest / 1000 }];
  };
  const writing = Promise.all(Object.entries<Write>(stores).map(([store, write]) => repeat(store, write)));
  try {
    await action();
  } finally {
    isOver = true;
  }
  return Object.fromEntries(await writing) as Record<Store, Written>;
}
