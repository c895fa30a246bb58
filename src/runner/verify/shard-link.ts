import { once } from 'node:events'
import type { MessagePort } from 'node:worker_threads'
import type { Command, Invitation, Reply } from '../../verify/shards/exchange.ts'

/** The first thread's end of a line to another one, whose shard it leads. */
export class ShardLink {
  /** The other thread has loaded the scenario. */
  isReady = false
  private readonly port: MessagePort

  constructor(port: MessagePort) {
    this.port = port
    port.once('message', () => {
      this.isReady = true
    })
  }

  /** Waits until the other thread has loaded the scenario. */
  async ready(): Promise<void> {
    if (!this.isReady) await once(this.port, 'message')
  }

  invite(invitation: Invitation): void {
    this.port.postMessage(invitation)
  }

  /** Has its shard obey; what it sends away is gone here. */
  async obey(command: Command): Promise<Reply> {
    const reply = once(this.port, 'message')
    this.port.postMessage(command, buffersOf(command.take?.records))
    return ((await reply) as [Reply])[0]
  }
}

export function postReply(port: MessagePort, reply: Reply): void {
  const { gift, part } = reply
  port.postMessage(reply, buffersOf(gift?.records, part?.current, part?.next))
}

function buffersOf(...arrays: readonly (Int32Array | undefined)[]): ArrayBuffer[] {
  return arrays.flatMap((array) => (array === undefined ? [] : (array.buffer as ArrayBuffer)))
}
