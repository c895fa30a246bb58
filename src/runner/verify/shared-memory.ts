import type { SharedMemory } from '../../verify/shards/table.ts'

/** The `SharedArrayBuffer` and `Atomics` implementation of shared memory. */
export const sharedMemory: SharedMemory = {
  ints: (length) => new Int32Array(new SharedArrayBuffer(length * Int32Array.BYTES_PER_ELEMENT)),
  add: Atomics.add,
  compareExchange: Atomics.compareExchange,
}
