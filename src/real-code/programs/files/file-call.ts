import type { Micros } from '../../../simulator/kernel/time.ts'
import type { LocalCalls, LocalTransfer } from '../../../simulator/simulation/calls/local-calls.ts'
import type { SimulatedEnvironment } from '../../../simulator/simulation/loop/simulated-environment.ts'
import { findLocalCalls, startLocalWork } from '../../shared/loop/local-work.ts'
import type { EmulatedProcess } from '../emulated-process.ts'
import type { IoKind, IoSteps } from './io-steps.ts'
import { getOpenFiles } from './open-files.ts'

function findDiskCalls({ host }: EmulatedProcess): LocalCalls | null {
  return (host.environment as SimulatedEnvironment).diskCalls ?? null
}

/** For disk errors, a descriptor stands for its path, so that each file gets its own trials. */
function getSubject(owner: EmulatedProcess, file: unknown): string {
  if (file instanceof URL) return file.pathname
  if (typeof file === 'string') return file
  if (typeof file !== 'number' || findDiskCalls(owner) === null) return ''
  return getOpenFiles().findPath(file) ?? ''
}

/** Reports a synchronous call, if the run lists or injects disk errors. */
export function startBlockingCall(
  owner: EmulatedProcess,
  name: string,
  file: unknown,
): LocalTransfer | undefined {
  const request = findDiskCalls(owner)?.request(owner.host.id, {
    name,
    subject: getSubject(owner, file),
    isBlocking: true,
  })
  request?.markDelivered()
  return request
}

/** Runs the next step of a call, under its disk error if it has one. */
export function runStep(
  steps: IoSteps,
  request: LocalTransfer | undefined,
): ReturnType<IoSteps['next']> {
  return request ? getOpenFiles().volume.runCall(request, () => steps.next()) : steps.next()
}

/**
 * Schedules the steps of one asynchronous `fs` call. Its thread can be slow before the call takes
 * effect, between opening a file and writing to it, and before it reports the result.
 */
export class FileCall {
  private readonly owner: EmulatedProcess
  private readonly calls: LocalCalls | null
  private readonly name: string
  private readonly subject: string
  private request: LocalTransfer | undefined

  /** @param file The call's first argument. */
  constructor(owner: EmulatedProcess, name: string, file: unknown) {
    this.owner = owner
    this.calls = findLocalCalls(owner.host) ?? findDiskCalls(owner)
    this.name = `fs.${name}`
    this.subject = getSubject(owner, file)
  }

  /** The request, once it is made, if the run lists or injects disk errors. */
  get diskRequest(): LocalTransfer | undefined {
    return findDiskCalls(this.owner) === null ? undefined : this.request
  }

  scheduleStep(step: IoKind | 'chunk', latency: Micros, run: () => void): void {
    const { owner, calls, name, subject } = this
    if (calls !== null && this.request === undefined) {
      this.request = calls.request(owner.host.id, { name, subject, expectsReply: true })
      this.deliver(this.request, latency, run)
    } else if (calls !== null && (step === 'write' || step === 'chunk')) {
      const part = step === 'write' ? 'data' : step
      const work = startLocalWork(owner.host, { name: `${name} ${part}`, subject }, run)
      if (work.delay > 0) owner.describer?.files.noteDelay()
      owner.scheduleRequest('disk', latency + work.delay, work.finish)
    } else owner.scheduleRequest('disk', latency, run)
  }

  /** Runs `report` at once, unless the reply is held. */
  finish(hasFailed: boolean, report: () => void): void {
    const reply = this.calls?.reply(this.request!, hasFailed)
    if (reply !== undefined && reply.delay > 0) this.deliver(reply, 0, report)
    else {
      reply?.markDelivered()
      report()
    }
  }

  private deliver(transfer: LocalTransfer, latency: Micros, run: () => void): void {
    if (transfer.delay > 0) this.owner.describer?.files.noteDelay()
    this.owner.scheduleRequest('disk', latency + transfer.delay, () => {
      transfer.markDelivered()
      run()
    })
  }
}
