import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId, NodeKind } from '../../simulator/node/context.ts'
import * as is from '../../simulator/options/checks.ts'
import {
  type ClockInspector,
  type ClockReading,
  type ConfiguredNodeView,
  createMemoryProperty,
  filterByKind,
  type Property,
} from '../../simulator/properties/property.ts'

/**
 * Returns how long a lease holder may rely on its lease, in µs on its own clock, if the grantors
 * honour it for `duration` µs on theirs. Every clock drifts by at most `driftBound` parts per
 * million.
 */
export function computeSafeLeaseDuration(duration: Micros, driftBound: number): Micros {
  return Math.floor((duration * (1_000_000 - driftBound)) / (1_000_000 + driftBound))
}

const checkDriftBound = is.satisfying<number>(
  'whole millionths below a million (10,000 is 1%)',
  (value) => Number.isSafeInteger(value) && value >= 0 && value < 1_000_000,
)

/** @throws UsageError unless the option, such as `raft({ driftBound })`, is a valid clock drift. */
export function validateDriftBound(driftBound: unknown, option: string): void {
  checkDriftBound(driftBound, option)
}

/** How {@link createLeaseInvariant} reads a protocol whose leaders hold leases. */
interface LeaseReaders<State, Options, Epoch> {
  /** The term or ballot that a node leads; `null` if it does not lead or has no use for leases. */
  readonly getEpoch: (node: ConfiguredNodeView<State, Options>) => Epoch | null
  readonly compare: (a: Epoch, b: Epoch) => number
  /** Whether a leader would rely on its lease at the time that its clock shows. */
  readonly hasLease: (node: ConfiguredNodeView<State, Options>, clock: ClockReading) => boolean
  readonly getDriftBound: (options: Options) => number
}

/**
 * No leader relies on its lease once another has been elected in a later epoch. The holder's claim
 * is compared with what the other nodes have done, not with what they remember having granted. It
 * is vacuous once a clock has exceeded the drift bound, and for the model checker.
 */
export function createLeaseInvariant<State, Options, Epoch>(
  name: string,
  kind: NodeKind<State>,
  { getEpoch, compare, hasLease, getDriftBound }: LeaseReaders<State, Options, Epoch>,
): Property {
  type View = ConfiguredNodeView<State, Options> & ClockInspector
  return createMemoryProperty(name, [kind.kind], {
    memory: () => ({ latest: null as { readonly id: NodeId; readonly epoch: Epoch } | null }),
    observer(all) {
      const nodes = filterByKind(all, kind) as unknown as readonly View[]
      return (memory, _state, changed) => {
        const leader = changed as View
        if (leader.inspectClock === undefined) return true
        const epoch = getEpoch(leader)
        if (epoch === null || leader.inspectClock() === undefined) return true
        const order = memory.latest === null ? 1 : compare(epoch, memory.latest.epoch)
        if (order === 0) return true
        if (order > 0) memory.latest = { id: leader.id, epoch }
        const latest = memory.latest!
        const holder = nodes.find((node) => {
          const led = node.up ? getEpoch(node) : null
          const isDeposed = led !== null && compare(led, latest.epoch) < 0
          return isDeposed && hasLease(node, node.inspectClock!()!)
        })
        return (
          holder === undefined ||
          nodes.some((node) => node.inspectClock!()!.driftMax > getDriftBound(holder.options)) ||
          `${holder.id} still holds its lease, although ${latest.id} has been elected after it`
        )
      }
    },
  })
}
