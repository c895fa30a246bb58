import type { Micros } from '../kernel/time.ts'
import type { Disk } from './context.ts'
import type { RunningNode } from './world.ts'

/** A node's files as its handlers reach them: what they do takes the scenario's time. */
export class HostDisk implements Disk {
  private readonly host: RunningNode

  constructor(host: RunningNode) {
    this.host = host
  }

  append(file: string, bytes: Uint8Array): boolean {
    this.use(this.host.world.storage.write)
    return this.host.disk.append(file, bytes)
  }

  write(file: string, offset: number, bytes: Uint8Array): boolean {
    this.use(this.host.world.storage.write)
    return this.host.disk.write(file, offset, bytes)
  }

  read(file: string): Uint8Array {
    this.use(this.host.world.storage.read)
    return this.host.disk.read(file)
  }

  fsync(file: string, completion: string): void {
    this.host.world.fsync(this.host, file, completion)
  }

  private use(latency: Micros): void {
    this.host.occupy(latency)
    this.host.program?.usesDisk()
  }
}
