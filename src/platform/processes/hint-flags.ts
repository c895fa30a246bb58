import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'

const key = 'lightcone.hintedCommands'

/**
 * Returns a flag for each command that has had its hint, by two bytes of its hash. Threads that start
 * after this call share that memory.
 */
export function shareHintFlags(): Uint8Array {
  const memory =
    (getEnvironmentData(key) as SharedArrayBuffer | undefined) ?? new SharedArrayBuffer(0x1_0000)
  setEnvironmentData(key, memory)
  return new Uint8Array(memory)
}
