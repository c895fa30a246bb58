// The first process's handle on one job. `job-main.ts` is the other side.

import { type ChildProcess, fork } from 'node:child_process'
import { resolveLibraryModule } from '../../../platform/package-paths.ts'
import { stderrDescriptor } from '../../../platform/progress/progress-log.ts'
import type { PlannedRun } from '../../../search/runs/run-sequence.ts'
import { getErrorMessage } from '../../../simulator/kernel/errors.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import { readRealTimeMs } from '../running-test.ts'
import { callVitest, type RepeatableTest } from '../vitest/vitest-state.ts'
import {
  getProcessGroup,
  type MessageFromJob,
  type MessageToJob,
  type RunRequest,
} from './job-messages.ts'
import { decodeOutcome, type RunOutcome } from './run-outcome.ts'

/** Bound before a test can replace it. */
const kill = process.kill.bind(process)

/** A job has requests for this many exchanges, so that it is not idle during a slow run here. */
const queuedExchanges = 4
const queueLengthMax = 256

/** A job that has requested no module for this long is doing something else. */
const moduleGapMs = 100

export interface JobListener {
  onOutcome(key: string, outcome: RunOutcome): void
  onCheck(outcome: RunOutcome): void
  onLoss(reason: string): void
}

export class Job {
  /** The keys of the runs that it has yet to return, in order. */
  readonly pending = new Set<string>()
  /** How many runs should be pending. */
  queueLength = queuedExchanges
  /** It is `loading` until it has repeated the first run, and `checking` while it does so again. */
  status: 'loading' | 'ready' | 'checking' | 'ended' = 'loading'
  private readonly child: ChildProcess
  private readonly listener: JobListener
  private openCalls = 0
  private repliedAtMs = -Infinity

  constructor(test: RepeatableTest, poolId: number, firstPlan: Plan, listener: JobListener) {
    this.listener = listener
    this.child = fork(resolveLibraryModule('front-ends/simulated/jobs/job-main'), {
      // A debugger would wait on a port that is taken, and a profiler would write files.
      execArgv: process.execArgv.filter((flag) => !/^--(?:inspect|prof)/.test(flag)),
      // The last two are `lifelineDescriptor` and `noticeDescriptor`.
      stdio: ['ignore', 'ignore', 'ignore', 'ipc', 'pipe', stderrDescriptor],
      serialization: 'advanced',
      detached: process.platform !== 'win32',
    })
    this.child
      .on('message', (message: MessageFromJob) => this.receive(message))
      .on('error', (error) => this.abandon(error.message))
      .on('exit', (code, signal) => this.abandon(`it ended with ${signal ?? `the code ${code}`}`))
    this.send({ type: 'start', test, poolId })
    this.check(firstPlan)
  }

  /** It requests its modules one by one, and each needs this process's event loop. */
  get isFetchingModules(): boolean {
    const isActive = this.openCalls > 0 || readRealTimeMs() - this.repliedAtMs < moduleGapMs
    return this.status === 'loading' && isActive
  }

  request(runs: readonly (readonly [key: string, planned: PlannedRun])[]): void {
    for (const [key] of runs) this.pending.add(key)
    const requests = runs.map(([, planned]): RunRequest => ({ type: 'run', planned }))
    if (requests.length > 0) this.send({ type: 'requests', requests })
  }

  check(firstPlan: Plan): void {
    if (this.status === 'ready') this.status = 'checking'
    this.send({ type: 'requests', requests: [{ type: 'check', plan: firstPlan }] })
  }

  abandon(reason: string): void {
    if (this.status !== 'ended') this.listener.onLoss(reason)
    this.stop()
  }

  /** Its database servers end with it, as they do with any process. */
  stop(): void {
    if (this.status === 'ended') return
    this.status = 'ended'
    this.pending.clear()
    try {
      if (this.child.pid !== undefined) kill(getProcessGroup(this.child.pid), 'SIGKILL')
    } catch {
      // It has already ended.
    }
  }

  private send(message: MessageToJob): void {
    try {
      // If the channel has closed, the job's last message or its exit gives the reason.
      this.child.send(message, () => {})
    } catch (error) {
      this.abandon(getErrorMessage(error))
    }
  }

  private receive(message: MessageFromJob): void {
    if (this.status === 'ended') return
    switch (message.type) {
      case 'checked':
        this.status = 'ready'
        this.listener.onCheck(decodeOutcome(message.outcome))
        break
      case 'outcomes':
        this.queueLength = Math.min(queueLengthMax, queuedExchanges * message.outcomes.length)
        for (const outcome of message.outcomes) {
          const [key] = this.pending
          this.pending.delete(key!)
          this.listener.onOutcome(key!, decodeOutcome(outcome))
        }
        break
      case 'rpc':
        this.forward(message.id, message.method, message.args)
        break
      case 'quit':
        this.abandon(message.reason)
        break
    }
  }

  private forward(id: string, method: string, args: unknown[]): void {
    const reply = (fields: { result: unknown } | { error: unknown }) => {
      this.openCalls--
      this.repliedAtMs = readRealTimeMs()
      this.send({ type: 'rpc-reply', id, ...fields })
    }
    this.openCalls++
    callVitest(method, args).then(
      (result) => reply({ result }),
      (error) => reply({ error }),
    )
  }
}
