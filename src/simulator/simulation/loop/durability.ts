import type { NodeInstance } from '../../node/instance/node-instance.ts'
import type { Snapshot } from '../../storage/snapshot.ts'
import { needsWrite } from '../../storage/snapshot-comparison.ts'
import type { Departures } from '../transport/departures.ts'
import { type EventList, entryKinds } from './event-list.ts'

/**
 * Makes a handler's writes to persistent fields durable before its messages leave. `departures`
 * holds those messages meanwhile, in its outbox.
 */
export class Durability {
  private readonly eventList: EventList
  private readonly departures: Departures

  constructor(eventList: EventList, departures: Departures) {
    this.eventList = eventList
    this.departures = departures
  }

  /**
   * Persists a node's fields after a handler. Returns `durable` if that is already done, `pending`
   * if the write takes time, or `failed` if the disk rejects it and the node must stop.
   */
  persist(instance: NodeInstance): 'durable' | 'pending' | 'failed' {
    const snapshot = instance.snapshotPersistent()
    let isDurableNow = true
    // The completion of an earlier write would replace the snapshot, so another must follow it.
    if (
      instance.pendingWriteCount === 0 &&
      (snapshot === instance.durableSnapshot || !needsWrite(snapshot, instance.durableSnapshot!))
    )
      instance.durableSnapshot = snapshot
    else {
      const { faults } = instance.disk
      if (faults.has('fsync-fails') || faults.has('full')) {
        instance.environment.recordDiskFault(faults.has('full') ? 'full' : 'fsync-fails')
        this.departures.discardOutbox(instance)
        return 'failed'
      }
      const { persist: writeLatency } = instance.environment.storage
      // A lying fsync reports success without making the write durable.
      if (faults.has('fsync-lies')) instance.environment.recordDiskFault('fsync-lies')
      else if (writeLatency === 0) instance.durableSnapshot = snapshot
      else {
        // The node stays busy until the write completes.
        instance.occupy(writeLatency)
        instance.pendingWriteCount++
        instance.pendingSnapshot = snapshot
        this.eventList.schedule(
          instance.busyUntil,
          entryKinds.durable,
          instance.index,
          snapshot,
          instance.incarnation,
        )
        isDurableNow = false
      }
    }
    this.departures.releaseOutbox(instance)
    return isDurableNow ? 'durable' : 'pending'
  }

  /** Called when a pending write completes. */
  complete(instance: NodeInstance, snapshot: unknown): void {
    instance.durableSnapshot = snapshot as Snapshot
    instance.pendingWriteCount--
  }
}
