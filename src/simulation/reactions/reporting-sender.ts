import type { AnyMessage, NodeId } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import type { Connections } from '../transport/connections.ts'
import type { MessageSender } from '../transport/message-sender.ts'
import type { EffectFeed } from './effect-feed.ts'

/** Wraps the send path in runs that read sent messages, so that other runs pay nothing. */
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

  send(from: NodeInstance, to: number, name: string, message: AnyMessage, call: number): void {
    const { connections } = this
    // A connection's address is valid only until the message is sent.
    const recipient = connections.isAddress(to) ? connections.getRecipient(to) : to
    this.sender.send(from, to, name, message, call)
    this.feed.holdSend(from, this.nodes[recipient]!, message, call)
  }
}
