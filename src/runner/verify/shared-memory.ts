import type { SharedMemory } from '../../verify/shards/table.ts'

/** What the threads of a process have in common. */
export const sharedMemory: SharedMemory = {
  ints: (length) => new Int32Array(new SharedArrayBuffer(length * Int32Array.BYTES_PER_ELEMENT)),
  add: Atomics.add,
  compareExchange: Atomics.compareExchange,
}
