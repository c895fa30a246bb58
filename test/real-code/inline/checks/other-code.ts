// Code that is not in a test's file: the code under test, and a library.

import assert from 'node:assert'
import { setTimeout as delay } from 'node:timers/promises'

export function withdraw(amount: number): string {
  assert.ok(amount > 0, 'the amount must be positive')
  return 'done'
}

/** Like a queue, it catches the error of its job. */
export async function runJob(job: () => unknown): Promise<void> {
  try {
    await job()
  } catch {}
}

/** Gives up silently. */
export async function retry(attempts: number, check: (attempt: number) => unknown): Promise<void> {
  for (let attempt = 1; attempt <= attempts; attempt++)
    try {
      await check(attempt)
      return
    } catch {
      await delay(1)
    }
}
