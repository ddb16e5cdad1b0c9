// Lines on their way to the store: files on the disk of the node, delivered in order.
import { mkdirSync, readdirSync, statSync } from "node:fs";
import { readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { gzip } from "node:zlib";

const compress = promisify(gzip);
/**
 * While the store is away, small batches are joined up to this size: a file for each second would use up the disk's
 * inodes.
 */
const joinedBytes = 64 * 1024;
const idleMilliseconds = 500;
const retryMilliseconds = 2000;
/** Such a pause does not keep the process from its end. */
const unobtrusive = { ref: false };

/** The store refuses the content of a batch. It would refuse it again. */
export class Refused extends Error {}

export class Outbox {
  /** Oldest first. `id` is the time in milliseconds at which the batch was written. One in memory has `content` instead of `name`. */
  #batches;
  #isFull = false;
  #folder;
  #maxBytes;
  #send;
  /** Lines that never reached the store, by reason. */
  dropped = { buffer: 0, refused: 0 };

  /**
   * @param send delivers the bytes of a batch; throws if that failed. @param maxBytes the oldest batches beyond it are
   *   dropped.
   */
  constructor({ folder, maxBytes, send }) {
    mkdirSync(folder, { recursive: true });
    [this.#folder, this.#maxBytes, this.#send] = [folder, maxBytes, send];
    this.#batches = readdirSync(folder)
      .filter((name) => /^\d+-\d+\.gz$/.test(name))
      .map((name) => ({ name, id: Number.parseInt(name, 10), lines: Number(/-(\d+)/.exec(name)[1]), bytes: statSync(join(folder, name)).size }))
      .sort((one, other) => one.id - other.id);
  }

  get bytes() {
    return this.#batches.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** Age of the oldest batch in seconds, 0 if all are delivered. */
  get delaySeconds() {
    return this.#batches.length === 0 ? 0 : Math.max(0, Date.now() - this.#batches[0].id) / 1000;
  }

  /** Writes lines to the disk. If the disk is full, keeps them in memory, and waits until the store has them. */
  async add(lines) {
    const content = await compress(`${lines.join("\n")}\n`, { level: 1 });
    const last = this.#takeSmall();
    try {
      await this.#write(content, lines.length, last);
    } catch (error) {
      if (!this.#isFull) console.error(`logs: cannot buffer lines: ${error.message}`);
      this.#isFull = true;
      const batch = { content, id: this.#nextId(), lines: lines.length, bytes: 0 };
      this.#batches.push(...(last === undefined ? [] : [last]), batch);
      while (this.#batches.includes(batch)) await sleep(idleMilliseconds);
      return;
    }
    this.#isFull = false;
    while (this.bytes > this.#maxBytes) await this.#drop("buffer");
  }

  /** @param last the batch that the lines are added to, if any. */
  async #write(content, lines, last) {
    // gzip files can be joined (RFC 1952, section 2.2)
    const whole = last === undefined ? content : Buffer.concat([await readFile(join(this.#folder, last.name)), content]);
    const id = last?.id ?? this.#nextId();
    const count = lines + (last?.lines ?? 0);
    const name = `${id}-${count}.gz`;
    const draft = join(this.#folder, "draft");
    await writeFile(draft, whole);
    await rename(draft, join(this.#folder, name));
    if (last !== undefined) await rm(join(this.#folder, last.name), { force: true });
    this.#batches.push({ name, id, lines: count, bytes: whole.length });
  }

  #nextId() {
    return Math.max(Date.now(), (this.#batches.at(-1)?.id ?? 0) + 1);
  }

  /** Takes the newest batch out of the list if another one fits in. The first one may be on its way to the store. */
  #takeSmall() {
    const isSmall = this.#batches.length > 1 && this.#batches.at(-1).bytes < Math.min(joinedBytes, this.#maxBytes / 100);
    return isSmall ? this.#batches.pop() : undefined;
  }

  async #drop(reason) {
    const [batch] = this.#batches;
    this.dropped[reason] += batch.lines;
    await this.#remove(batch);
  }

  async #remove(batch) {
    this.#batches = this.#batches.filter((one) => one !== batch);
    if (batch.name !== undefined) await rm(join(this.#folder, batch.name), { force: true });
  }

  /** Delivers batches, and tries again while the store is away. */
  async keepDelivering() {
    let isAway = false;
    for (;;) {
      const [batch] = this.#batches;
      if (batch === undefined) {
        await sleep(idleMilliseconds, undefined, unobtrusive);
        continue;
      }
      try {
        await this.#send(batch.content ?? await readFile(join(this.#folder, batch.name)));
        await this.#remove(batch);
        if (isAway) console.log("logs: the store answers again");
        isAway = false;
      } catch (error) {
        // dropped meanwhile, because the buffer was full
        if (!this.#batches.includes(batch)) continue;
        if (!isAway) console.error(`logs: not delivered: ${error.cause?.message ?? error.message}`);
        if (error instanceof Refused) await this.#drop("refused");
        else {
          isAway = true;
          await sleep(retryMilliseconds, undefined, unobtrusive);
        }
      }
    }
  }
}
