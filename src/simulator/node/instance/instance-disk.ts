import type { Micros } from '../../kernel/time.ts'
import { checkBytes, checkOffset } from '../argument-checks.ts'
import type { Disk } from '../context.ts'
import type { RunningNode } from '../node-environment.ts'

/** The implementation of `ctx.disk`, which adds the scenario's storage latencies. */
export class InstanceDisk implements Disk {
  private readonly instance: RunningNode

  constructor(instance: RunningNode) {
    this.instance = instance
  }

  append(file: string, bytes: Uint8Array): boolean {
    checkBytes(bytes)
    this.chargeLatency(this.instance.environment.storage.write)
    return this.instance.disk.append(file, bytes)
  }

  write(file: string, offset: number, bytes: Uint8Array): boolean {
    checkOffset(offset)
    checkBytes(bytes)
    this.chargeLatency(this.instance.environment.storage.write)
    return this.instance.disk.write(file, offset, bytes)
  }

  read(file: string): Uint8Array {
    this.chargeLatency(this.instance.environment.storage.read)
    return this.instance.disk.read(file)
  }

  fsync(file: string, completion: string): void {
    this.instance.environment.fsync(this.instance, file, completion)
  }

  /** Blocks the node, and records that its generator, if any, can no longer be replayed. */
  private chargeLatency(latency: Micros): void {
    this.instance.occupy(latency)
    this.instance.generator?.markDiskUsed()
  }
}
