import { createRecoveryProperty } from '../../../protocols/problems/recovery-property.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import { always } from '../../../simulator/properties/always.ts'
import { each } from '../../../simulator/properties/each.ts'
import { isHealthy } from '../../../simulator/properties/healthy-nodes.ts'
import {
  type ConfiguredNodeView,
  filterByKind,
  type Property,
} from '../../../simulator/properties/property.ts'
import {
  type CheckpointingReplica,
  checkpointingReplica,
  getRaftServer,
  type Lease,
  type Settings,
} from './replica.ts'

/**
 * No two replicas take a checkpoint at the same time. `isTaking` marks a checkpoint in progress,
 * and `executed` is the number of its lease.
 */
export const oneCheckpointAtATime = always(
  'one checkpoint at a time',
  checkpointingReplica,
  (_states, nodes) => {
    const busy = nodes.filter(({ state }) => state.isTaking)
    return (
      busy.length < 2 ||
      busy.map(({ id, state }) => `${id} takes one under lease ${state.executed}`).join(', and ')
    )
  },
)

const isLeader = (state: CheckpointingReplica) => getRaftServer(state).role.type === 'leader'

/** A replica that becomes the leader abandons its checkpoint, and begins none. */
export const leaderTakesNoCheckpoint = always(
  'the leader takes no checkpoint',
  checkpointingReplica,
  each((state, { id }) => !state.isTaking || !isLeader(state) || `${id} leads and takes one`),
)

type ReplicaView = ConfiguredNodeView<CheckpointingReplica, Settings>

/** A replica as of its previous change. */
interface ObservedReplica {
  /** The time of that change. The handler of the next one cannot have run earlier. */
  readonly at: Micros
  readonly checkpointed: number
  /** The lease of the checkpoint in progress, and the earliest time at which it can be complete. */
  readonly checkpoint: { readonly lease: number; readonly endsAt: Micros } | null
}

/**
 * A lease begins only when its predecessor has expired or its checkpoint is complete. Only its
 * holder uses it, in time to finish, and not again after finishing. Replicas consider a checkpoint
 * complete only when it is, and never forget that. It assumes that all clocks are exact.
 */
export const checkpointsFollowLeases: Property = {
  name: 'checkpoints follow the leases',
  type: 'always',
  kinds: [checkpointingReplica.kind],
  monitor() {
    /** Lease `n` is at index `n - 1`. */
    const leases: Lease[] = []
    /** The leases whose holders have completed a checkpoint. */
    const completed = new Set<number>()
    const replicas = new Map<string, ObservedReplica>()

    function checkNewLeases({ id, state }: ReplicaView): string | null {
      for (const lease of getRaftServer(state).replica.machine as Lease[]) {
        const known = leases[lease.number - 1]
        if (known !== undefined && known.since !== lease.since)
          return `${id} has a second lease with the number ${lease.number}`
        leases[lease.number - 1] = lease
        // A lease may be unknown, if it had expired by the time that it was applied.
        const last = leases[lease.number - 2]
        if (last !== undefined && lease.since < last.until && !completed.has(last.number))
          return `lease ${lease.number} begins before lease ${last.number} is over`
      }
      return null
    }

    function checkProgress({ id, state, options }: ReplicaView, now: Micros): string | null {
      const { isTaking, executed, checkpointed } = state
      const before = replicas.get(id) ?? { at: 0, checkpointed: 0, checkpoint: null }
      let { checkpoint } = before
      if (checkpoint !== null && (!isTaking || executed !== checkpoint.lease)) {
        if (checkpointed >= checkpoint.lease && now >= checkpoint.endsAt)
          completed.add(checkpoint.lease)
        checkpoint = null
      }
      if (isTaking && checkpoint === null) {
        checkpoint = { lease: executed, endsAt: before.at + options.takes }
        const lease = leases[executed - 1]
        if (lease?.holder !== id) return `${id} uses lease ${executed}, which it does not hold`
        if (completed.has(executed)) return `${id} uses lease ${executed} a second time`
        if (checkpoint.endsAt > lease.until) return `${id} cannot finish within lease ${executed}`
      }
      replicas.set(id, { at: now, checkpointed, checkpoint })
      if (checkpointed < before.checkpointed)
        return `${id} forgets that the checkpoint of lease ${before.checkpointed} is complete`
      if (checkpointed > 0 && !completed.has(checkpointed))
        return `${id} considers the checkpoint of lease ${checkpointed} complete, but it is not`
      return null
    }

    let checkCount = 0
    return {
      changed(node, now) {
        const replica = node as ReplicaView
        checkCount++
        return checkNewLeases(replica) ?? checkProgress(replica, now)
      },
      // The number of checks that could have failed.
      exercised: () => checkCount,
    }
  },
}

/** Liveness: after healing, every running follower completes a checkpoint and reports it. */
export const everyFollowerTakesACheckpoint: Property = {
  name: 'every follower takes a checkpoint',
  type: 'eventually',
  kinds: [checkpointingReplica.kind],
  monitor(nodes) {
    const replicas = filterByKind(nodes, checkpointingReplica)
    /** By replica, the lease of its latest checkpoint since healing. */
    const leases = new Map<string, number>()
    /** The replicas that have finished a checkpoint, and whose report has reached a leader. */
    const reported = new Set<string>()
    const finalCheck = createRecoveryProperty(this.name, () => () => {
      const idle = replicas
        .filter(isHealthy)
        .find(({ id, up, state }) => up && !isLeader(state) && !reported.has(id))
      return idle === undefined || `${idle.id} has completed and reported none`
    })
    const monitor = finalCheck.monitor(nodes)
    let isHealed = false
    return {
      ...monitor,
      isAttentive: () => isHealed,
      healed(now) {
        isHealed = true
        return monitor.healed!(now)
      },
      changed(node) {
        const { id, state } = node as ReplicaView
        if (isHealed && state.isTaking) leases.set(id, state.executed)
        if (isLeader(state))
          for (const [holder, lease] of leases)
            if (lease === state.checkpointed) reported.add(holder)
        return null
      },
    }
  },
}
