/**
 * A hook that lets tools alter the effects of events, as `explain` does to find the events that a
 * violation depends on. Intercepted runs use subclasses of the node instance and its environment,
 * so other runs have no overhead.
 */
import type { AnyMessage, NodeId, Synced } from '../node/context.ts'
import { NodeInstance, type NumberedType } from '../node/instance/node-instance.ts'
import type { WorkItem } from '../node/node-environment.ts'
import type { NodeInput } from '../node/step.ts'
import { SimulatedEnvironment } from './loop/simulated-environment.ts'

/** An event that is about to run a node's code. */
export type InterceptedEvent = Readonly<
  | { type: 'deliver'; from: NodeId; name: string; message: AnyMessage }
  | { type: 'timeout'; name: string }
  /**
   * The completion of simulated CPU or disk work (`ctx.work`). Its message is `null` for a node
   * written as a generator function.
   */
  | { type: 'worked'; item: WorkItem }
  /** The completion of an fsync. */
  | { type: 'synced' }
>

/** The input of a handler, or a crash that leaves the node's disk. */
export type StepInput = NodeInput | { readonly type: 'crash' }

/** The sender, the recipient's index, the message's type name, the message and its request id. */
export type SendArguments = Parameters<SimulatedEnvironment['send']>

export interface Interceptor {
  /**
   * Called in place of the node's code, which `proceed` runs. A skipped message counts as
   * unhandled.
   */
  handle(instance: NodeInstance, event: InterceptedEvent, proceed: () => void): void
  /** Called for each message that a node sends; returns the message that is sent in its place. */
  send(...args: SendArguments): AnyMessage
  /**
   * Whether the running handler's outputs and messages are to be hidden from properties, fault
   * triggers and scripts.
   */
  isSuppressing?(): boolean
  /** @internal Like `handle`, for the start of a node. */
  boot?(instance: NodeInstance, proceed: () => void): void
  /** @internal Called just before a handler runs, with `ctx` ready for it, and before a crash. */
  beforeStep?(instance: NodeInstance, input: StepInput): void
  /** @internal Called from within a generator, when it begins to wait. */
  onWait?(instance: NodeInstance): void
}

export class InterceptedEnvironment extends SimulatedEnvironment {
  readonly interceptor: Interceptor

  constructor(
    interceptor: Interceptor,
    ...args: ConstructorParameters<typeof SimulatedEnvironment>
  ) {
    super(...args)
    this.interceptor = interceptor
  }

  onWait(instance: NodeInstance): void {
    this.interceptor.onWait?.(instance)
  }

  override send(
    from: NodeInstance,
    to: number,
    name: string,
    message: AnyMessage,
    call: number,
  ): void {
    super.send(from, to, name, this.interceptor.send(from, to, name, message, call), call)
  }
}

/** A node instance of an {@link InterceptedEnvironment}. */
export class InterceptedInstance extends NodeInstance {
  override boot(): void {
    if (this.interceptor.boot) this.interceptor.boot(this, () => super.boot())
    else super.boot()
  }

  override deliver(from: number, type: NumberedType, message: AnyMessage, call: number): boolean {
    let isHandled = false
    this.intercept(
      { type: 'deliver', from: this.environment.nodes[from]!, name: type.name, message },
      () => {
        isHandled = super.deliver(from, type, message, call)
      },
    )
    return isHandled
  }

  override fireTimer(id: number): void {
    this.intercept({ type: 'timeout', name: this.timers.getName(id) }, () => super.fireTimer(id))
  }

  override completeWork(item: WorkItem): void {
    this.intercept({ type: 'worked', item }, () => super.completeWork(item))
  }

  override completeFsync(completion: string, synced: Synced): void {
    this.intercept({ type: 'synced' }, () => super.completeFsync(completion, synced))
  }

  override crash(losesUnsynced = false): void {
    this.interceptor.beforeStep?.(this, { type: 'crash' })
    super.crash(losesUnsynced)
  }

  override kill(): void {
    this.interceptor.beforeStep?.(this, { type: 'crash' })
    super.kill()
  }

  protected override handle(input: NodeInput): void {
    this.interceptor.beforeStep?.(this, input)
    super.handle(input)
  }

  private get interceptor(): Interceptor {
    return (this.environment as InterceptedEnvironment).interceptor
  }

  private intercept(event: InterceptedEvent, proceed: () => void): void {
    this.interceptor.handle(this, event, proceed)
  }
}
