/**
 * The hook through which a tool changes what events do, as explanation does to find those that a
 * failure needs. Intercepted runs use subclasses of the node and its world, so others pay nothing.
 */
import type { AnyMessage, NodeId, Synced } from '../node/context.ts'
import { Host, type NumberedType } from '../node/host.ts'
import type { Order } from '../node/world.ts'
import { NodeWorld } from './node-world.ts'

/** An event that is about to run code of a node. */
export type InterceptedEvent =
  | { readonly type: 'deliver'; readonly from: NodeId; readonly name: string; readonly message: AnyMessage }
  | { readonly type: 'timeout'; readonly name: string }
  /** `message` is `null` for the work of a generator. */
  | { readonly type: 'worked'; readonly message: AnyMessage | null }
  | { readonly type: 'synced' }

/** A message as a node hands it to the world. */
export type Sending = Parameters<NodeWorld['send']>

export interface Interceptor {
  /** Called in place of the node's code, which `proceed` runs. A skipped message counts as unhandled. */
  handle(host: Host, event: InterceptedEvent, proceed: () => void): void
  /** Called for each message that a node sends; returns the message that is sent in its place. */
  send(...sending: Sending): AnyMessage
}

export class InterceptedWorld extends NodeWorld {
  readonly interceptor: Interceptor

  constructor(interceptor: Interceptor, ...parts: ConstructorParameters<typeof NodeWorld>) {
    super(...parts)
    this.interceptor = interceptor
  }

  override send(from: Host, to: number, name: string, message: AnyMessage, call: number): void {
    super.send(from, to, name, this.interceptor.send(from, to, name, message, call), call)
  }
}

/** A node of an {@link InterceptedWorld}. */
export class InterceptedHost extends Host {
  override deliver(from: number, type: NumberedType, message: AnyMessage, call: number): boolean {
    let isHandled = false
    this.intercept({ type: 'deliver', from: this.world.nodes[from]!, name: type.name, message }, () => {
      isHandled = super.deliver(from, type, message, call)
    })
    return isHandled
  }

  override timeout(id: number): void {
    this.intercept({ type: 'timeout', name: this.timers.name(id) }, () => super.timeout(id))
  }

  override worked(order: Order): void {
    this.intercept({ type: 'worked', message: order.message }, () => super.worked(order))
  }

  override synced(completion: string, synced: Synced): void {
    this.intercept({ type: 'synced' }, () => super.synced(completion, synced))
  }

  private intercept(event: InterceptedEvent, proceed: () => void): void {
    ;(this.world as InterceptedWorld).interceptor.handle(this, event, proceed)
  }
}
