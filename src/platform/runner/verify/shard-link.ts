import { once } from 'node:events'
import type { MessagePort } from 'node:worker_threads'
import type {
  JoinRequest,
  ShardCommand,
  ShardReply,
} from '../../../search/verify/shards/protocol.ts'
import type { SharedMemory } from '../../../search/verify/shards/table.ts'

/**
 * The coordinator's connection to a worker thread that holds one shard of a model-checking search.
 */
export class ShardLink {
  /** True once the worker has loaded the scenario. */
  isReady = false
  private readonly port: MessagePort

  constructor(port: MessagePort) {
    this.port = port
    port.once('message', () => {
      this.isReady = true
    })
  }

  /** Resolves once the worker has loaded the scenario. */
  async ready(): Promise<void> {
    if (!this.isReady) await once(this.port, 'message')
  }

  sendJoinRequest(request: JoinRequest): void {
    this.port.postMessage(request)
  }

  /** Executes a command on the remote shard. The command's buffers are transferred, not copied. */
  async execute(command: ShardCommand): Promise<ShardReply> {
    const reply = once(this.port, 'message')
    this.port.postMessage(command, getTransferList(command.take?.records))
    return ((await reply) as [ShardReply])[0]
  }
}

/** Sends a shard's reply, transferring the buffers of its state batch and snapshot (`part`). */
export function postReply(port: MessagePort, reply: ShardReply): void {
  const { batch, part } = reply
  port.postMessage(reply, getTransferList(batch?.records, part?.current, part?.next))
}

function getTransferList(...arrays: readonly (Int32Array | undefined)[]): ArrayBuffer[] {
  return arrays.flatMap((array) => (array === undefined ? [] : (array.buffer as ArrayBuffer)))
}

/** The `SharedArrayBuffer` and `Atomics` implementation of shared memory. */
export const sharedMemory: SharedMemory = {
  ints: (length) => new Int32Array(new SharedArrayBuffer(length * Int32Array.BYTES_PER_ELEMENT)),
  add: Atomics.add,
  compareExchange: Atomics.compareExchange,
}
