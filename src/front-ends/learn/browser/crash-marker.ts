// A worker that runs out of memory ends its whole tab, and a page cannot measure a worker's memory.
// So each running attempt has a marker in the tab's session, which only a crash leaves behind.

import { digestText } from '../exercises/text-digest.ts'
import type { AttemptRequest } from './attempt.ts'

/** The markers of this page's running attempts, each with their number. */
const running = new Map<string, number>()

addEventListener('pagehide', () => {
  for (const key of running.keys()) useSession((session) => session.removeItem(key))
})

/** Whether the tab ended during this attempt. Reported once, because it may have had another cause. */
export function takeCrash(request: AttemptRequest): boolean {
  const key = getKey(request)
  if (running.has(key) || !useSession((session) => session.getItem(key))) return false
  useSession((session) => session.removeItem(key))
  return true
}

/** Marks an attempt as running until `attempt` settles. */
export async function markRunning<Result>(
  request: AttemptRequest,
  attempt: Promise<Result>,
): Promise<Result> {
  const key = getKey(request)
  running.set(key, (running.get(key) ?? 0) + 1)
  useSession((session) => session.setItem(key, 'running'))
  try {
    return await attempt
  } finally {
    running.set(key, running.get(key)! - 1)
    if (running.get(key) === 0) {
      running.delete(key)
      useSession((session) => session.removeItem(key))
    }
  }
}

function getKey({ file, answer }: AttemptRequest): string {
  return `lightcone-attempt:${file}:${digestText(answer)}`
}

/** An attempt runs even if storage is full or disabled. */
function useSession<Result>(use: (session: Storage) => Result): Result | null {
  try {
    return use(sessionStorage)
  } catch {
    return null
  }
}
