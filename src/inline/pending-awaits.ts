// Finds the awaits at which a run is stuck. Every `await` and `then` creates a promise whose parent
// is the awaited one. `trackContinuations` captures a stack trace for each, and forgets it when its
// callback runs. That is slow, so it is enabled only to diagnose a hang.

import type { Micros } from '../simulator/kernel/time.ts'
import type { RunState } from './run-state.ts'
import { findUserFrame } from './stack-frames.ts'

/** An `await` that has not resumed. */
export interface PendingAwait {
  readonly node: string
  /** Its line of a stack trace. */
  readonly frame: string
  /** When it began, in µs. */
  readonly since: Micros
  /** Whether the awaited promise was created outside this run. */
  readonly isExternal: boolean
}

/** Lists the pending awaits of a run's living nodes, oldest first and each line once per node. */
export function listPendingAwaits(run: RunState): PendingAwait[] {
  const found = new Map<string, PendingAwait>()
  for (const { owner, origin, since, isExternal } of run.awaits.values()) {
    const frame = owner.isAlive ? findUserFrame(origin) : undefined
    if (frame === undefined) continue
    const pending = { node: owner.name, frame, since, isExternal }
    if (isExternal || !found.has(identifyAwait(pending))) found.set(identifyAwait(pending), pending)
  }
  return [...found.values()]
}

/** Whether a run waits inside Node's or vitest's module loader, which needs real I/O. */
export function isWaitingForImport(run: RunState): boolean {
  return [...run.awaits.values()].some(({ origin }) =>
    /node:internal\/modules\/esm|[\\/]vite[\\/].*module-runner/.test(origin.stack ?? ''),
  )
}

/** Identifies an await across runs, by its node, file and line. */
export function identifyAwait({ node, frame }: PendingAwait): string {
  return `${node} ${/([^ (]+:\d+):\d+\)?$/.exec(frame)?.[1]}`
}
