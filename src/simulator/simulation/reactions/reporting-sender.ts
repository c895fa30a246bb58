import type { AnyMessage, NodeId } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import type { Connections } from '../transport/connections.ts'
import type { MessageSender } from '../transport/message-sender.ts'
import type { EffectFeed } from './effect-feed.ts'

/**
 * Wraps the send path to also report each message to the feed, which passes it to properties, fault
 * triggers and scripts. Runs in which none reads messages do not use it.
 */
export class ReportingSender implements Pick<MessageSender, 'send'> {
  private readonly sender: Pick<MessageSender, 'send'>
  private readonly feed: EffectFeed
  private readonly connections: Connections
  private readonly nodes: readonly NodeId[]

  constructor(
    sender: Pick<MessageSender, 'send'>,
    feed: EffectFeed,
    connections: Connections,
    nodes: readonly NodeId[],
  ) {
    this.sender = sender
    this.feed = feed
    this.connections = connections
    this.nodes = nodes
  }

  /** `to` is a node index or a connection's address, and `call` the message's request id. */
  send(from: NodeInstance, to: number, typeName: string, message: AnyMessage, call: number): void {
    const { connections } = this
    // A connection's address is valid only until the message is sent.
    const recipient = connections.isAddress(to) ? connections.getRecipient(to) : to
    this.sender.send(from, to, typeName, message, call)
    // The feed holds the report until the handler has ended and its writes are durable.
    this.feed.holdSend(from, this.nodes[recipient]!, message, call)
  }
}
