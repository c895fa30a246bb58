// What the first process of a test and each further process (a job) send each other.

import type { PlannedRun } from '../../../search/runs/run-sequence.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { RepeatableTest } from '../vitest/vitest-state.ts'

export type RunRequest =
  /** Repeats the test's first run, before any other request. */
  | { readonly type: 'check'; readonly plan: Plan }
  | { readonly type: 'run'; readonly planned: PlannedRun }

export type MessageToJob =
  | { readonly type: 'start'; readonly test: RepeatableTest; readonly poolId: number }
  | { readonly type: 'requests'; readonly requests: readonly RunRequest[] }
  | { readonly type: 'rpc-reply'; readonly id: string; result?: unknown; error?: unknown }

/** Outcomes are encoded by `encodeOutcome`, and come in the order of their requests. */
export type MessageFromJob =
  | { readonly type: 'checked'; readonly outcome: Uint8Array }
  | { readonly type: 'outcomes'; readonly outcomes: readonly Uint8Array[] }
  | { readonly type: 'rpc'; readonly id: string; readonly method: string; readonly args: unknown[] }
  | { readonly type: 'quit'; readonly reason: string }

/** How long a process executes runs before it sends and receives messages. */
export const exchangeIntervalMs = 50

/** In a job, the end of this pipe means that the first process has ended. */
export const lifelineDescriptor = 4
/** In a job, the first process's stderr, for the notice of a slow run. Other output is discarded. */
export const noticeDescriptor = 5

/** A job's connection to the first process. */
export interface JobChannel {
  /** The requests that have arrived. */
  readonly requests: RunRequest[]
  /** Resolves once there is a request. */
  waitForRequest(): Promise<void>
  send(message: MessageFromJob): void
  /** Ends the job at once. */
  quit(reason: string): never
}

/** A global, because vitest may evaluate a second copy of this module for the test file. */
export const jobChannelKey = Symbol.for('lightcone.jobChannel')

/** Returns `undefined` in the first process. */
export function findJobChannel(): JobChannel | undefined {
  return Reflect.get(globalThis, jobChannelKey)
}

/** Returns the argument of `process.kill` for a job with the processes that its hooks have started. */
export function getProcessGroup(pid: number): number {
  return process.platform === 'win32' ? pid : -pid
}
