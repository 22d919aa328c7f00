import type { EventHash } from '../model/recorded-event.ts';

/** The number of slots in each generation of the hash table. When the newer generation is half full, the older one is discarded. */
const SLOTS = 1 << 22;

/** Smaller logs use a Map, because allocating a HashTable triggers a full garbage collection. */
const MAX_MAP_SIZE = 4096;

/** Detects duplicates among the last 2 to 4 million events. Duplicates come from overlapping files and retried webhook batches. */
export class SeenEvents {
  readonly #map = new Map<string, [EventHash, source: number]>();
  #table: HashTable | undefined;

  /** Records an event with its `source` ID, which must be below 256. For a duplicate, returns the source where it was first seen. */
  add({ high, low }: EventHash, source = 0): number | undefined {
    if (this.#table !== undefined) return this.#table.add(high, low, source);
    const key = `${high}/${low}`;
    const known = this.#map.get(key);
    if (known !== undefined) return known[1];
    this.#map.set(key, [{ high, low }, source]);
    if (this.#map.size > MAX_MAP_SIZE) {
      this.#table = new HashTable();
      for (const [identity, first] of this.#map.values()) this.add(identity, first);
      this.#map.clear();
    }
    return undefined;
  }
}

/** Stores 54-bit hashes in 40 MiB. For a log of 10 million events, the chance of a hash collision is one in several hundred. */
class HashTable {
  #younger = createGeneration();
  #older = createGeneration();
  #filled = 0;

  add(high: number, low: number, source: number): number | undefined {
    const tag = low === 0 ? 1 : low;
    const [younger, older] = [this.#younger, this.#older];
    const [slot, oldSlot] = [findSlot(younger.tags, high, tag), findSlot(older.tags, high, tag)];
    if (younger.tags[slot] === tag) return younger.sources[slot];
    if (older.tags[oldSlot] === tag) return older.sources[oldSlot];
    younger.tags[slot] = tag;
    younger.sources[slot] = source;
    if (++this.#filled % (SLOTS / 2) === 0) [this.#younger, this.#older] = [createGeneration(), younger];
    return undefined;
  }
}

function createGeneration(): { tags: Int32Array; sources: Uint8Array } {
  return { tags: new Int32Array(SLOTS), sources: new Uint8Array(SLOTS) };
}

/** Returns the slot that holds the tag, or the free slot where the tag should be inserted. */
function findSlot(table: Int32Array, hash: number, tag: number): number {
  let slot = hash & (SLOTS - 1);
  while (table[slot] !== 0 && table[slot] !== tag) slot = (slot + 1) & (SLOTS - 1);
  return slot;
}
