import { setTimeout as sleep } from 'node:timers/promises'

/**
 * Does for a thread what Node.js does before a process exits, because terminating the thread would
 * drop the output of its scenarios and skip their clean-up.
 */
export default async function prepareExit(): Promise<void> {
  process.emit('beforeExit', 0)
  while (process.getActiveResourcesInfo().some((type) => type.startsWith('FSReq'))) await sleep(1)
  process.emit('exit', 0)
}
