import type { AnyMessage, Connection, Disk, NodeId } from '../../../../simulator/node/context.ts'
import type { UnstartedWaits } from '../../../../simulator/node/generator/unstarted-waits.ts'
import { WaitContext } from '../../../../simulator/node/generator/waits.ts'
import type { DrawResult } from '../nodes/draws.ts'
import { RecordingContext } from '../nodes/recording-context.ts'
import type { ContextResult } from './input-log.ts'

/**
 * The context of a generator node (a coroutine instead of handlers) under model checking. While
 * earlier inputs are replayed, it has no connections or files, and returns the results that they
 * gave originally.
 */
export class GeneratorContext extends RecordingContext implements WaitContext {
  /** The number of requests that the node has sent, in all its incarnations. */
  calls = 0
  /** The results since the node last booted or began a round. */
  results: ContextResult[] = []
  /** The results that remain to be replayed; `null` outside a replay. */
  replayed: Iterator<ContextResult> | null = null
  /** Tracks the waits that were created but not yet started, to detect a missing `yield*`. */
  unstartedWaits!: UnstartedWaits

  protected override readonly randomDelayCall = 'yield* ctx.sleep([min, max])'

  // A class has only one base class, so the blocking operations are borrowed.
  readonly sleep = WaitContext.prototype.sleep
  readonly call = WaitContext.prototype.call
  readonly gather = WaitContext.prototype.gather
  readonly receive = WaitContext.prototype.receive
  readonly fsync = WaitContext.prototype.fsync

  /** One object for all steps, because a generator may keep it in a variable. */
  private readonly replayableDisk: Disk = {
    append: (file, bytes) => this.replayed !== null || super.disk.append(file, bytes),
    write: (file, offset, bytes) => this.replayed !== null || super.disk.write(file, offset, bytes),
    read: (file) => this.record(() => super.disk.read(file)).slice(),
    fsync: (file, completion) => {
      if (this.replayed === null) super.disk.fsync(file, completion)
    },
  }

  override get disk(): Disk {
    return this.replayableDisk
  }

  override choose(call: string, count: number, describe: (index: number) => DrawResult): number {
    return this.record(() => super.choose(call, count, describe))
  }

  override connect(to: NodeId): Connection {
    return this.record(() => super.connect(to))
  }

  /** Sends a message. `call` is a request's id, its negation for the reply, or 0. */
  protected override post(to: NodeId, message: AnyMessage, call: number): void {
    if (this.replayed === null) super.post(to, message, call)
    else this.effects.sent.push({ to, message })
  }

  startWait(waitId: number): void {
    this.unstartedWaits.start(waitId)
  }

  sendRequest(to: NodeId, message: AnyMessage): number {
    // As in a run, no two requests have the same id, even from different nodes.
    const call = this.calls++ * this.nodes.length + this.nodes.indexOf(this.self) + 1
    this.post(to, message, call)
    return call
  }

  trackWait(operationIndex: number): number {
    return this.unstartedWaits.create(operationIndex)
  }

  private record<Result extends ContextResult>(compute: () => Result): Result {
    const result = this.replayed === null ? compute() : (this.replayed.next().value as Result)
    this.results.push(result)
    return result
  }
}
