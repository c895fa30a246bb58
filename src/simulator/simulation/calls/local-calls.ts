// The calls that a process makes to its own machine: files, loopback, DNS, the thread pool and
// wake-ups for timers. No message carries them, so the runtime reports each one, and itself waits for
// as long as a fault holds it. Seeds choose no faults for them.

import { getOrCreate } from '../../data/collections.ts'
import type { Micros } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import type { DiskError } from '../../storage/disk.ts'
import type { Call, CallPart } from '../../trace/calls/call.ts'
import { maskIds } from '../../trace/calls/names.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { CallTracker } from './call-tracker.ts'

export interface LocalOperation
  extends Pick<Call, 'name' | 'subject' | 'isBlocking'>,
    Partial<Pick<Call, 'variant' | 'expectsReply' | 'isHandshake' | 'hasBody'>> {
  /** @defaultValue 'local' */
  readonly protocol?: 'local' | 'timer'
}

/** Further files of a folder count as repetitions, so that loading many takes few runs. */
const distinctFilesMax = 4

/** A request or reply in flight. */
export class LocalTransfer {
  readonly call: Call
  private readonly part: CallPart
  private readonly recorder: RunRecorder

  constructor(call: Call, part: CallPart, recorder: RunRecorder) {
    this.call = call
    this.part = part
    this.recorder = recorder
  }

  /** What faults add to its usual time, in µs. */
  get delay(): Micros {
    return this.part.heldFor ?? 0
  }

  /** How long after its headers faults let the body of a request arrive, in µs. */
  get bodyDelay(): Micros {
    return this.part.bodyHeldFor ?? 0
  }

  /** Notes that the call has reached a point at which this error can occur. */
  addPossibleError(error: DiskError): void {
    this.call.possibleErrors ??= new Set()
    this.call.possibleErrors.add(error)
  }

  get diskError(): DiskError | undefined {
    return this.part.diskError
  }

  markDelivered(): void {
    const { currentEntry } = this.recorder
    this.part.deliveredIn = currentEntry < 0 ? null : currentEntry
  }
}

export class LocalCalls {
  private readonly tracker: CallTracker
  private readonly recorder: RunRecorder
  private readonly filesByFolder = new Map<string, Set<string>>()

  constructor(tracker: CallTracker, recorder: RunRecorder) {
    this.tracker = tracker
    this.recorder = recorder
  }

  request(node: NodeId, operation: LocalOperation): LocalTransfer {
    const call = this.tracker.onLocalRequest(node, {
      protocol: 'local',
      expectsReply: false,
      variant: this.findVariant(operation),
      ...operation,
    })
    return new LocalTransfer(call, call.request, this.recorder)
  }

  reply({ call }: LocalTransfer, hasFailed: boolean): LocalTransfer {
    this.tracker.onLocalReply(call, hasFailed ? 'error' : 'ok')
    return new LocalTransfer(call, call.reply!, this.recorder)
  }

  private findVariant({ name, subject = '' }: LocalOperation): string {
    if (subject.includes('node_modules/')) return 'node_modules'
    const path = maskIds(subject)
    const folder = path.slice(0, path.lastIndexOf('/') + 1)
    const files = getOrCreate(this.filesByFolder, `${name} ${folder}`, () => new Set<string>())
    if (files.size < distinctFilesMax) files.add(path)
    return files.has(path) ? path : folder
  }
}
