import type { PartitionShape } from '../network/partition.ts'
import { isFaultAction } from './call-fault.ts'
import type { Fault } from './fault-types.ts'
import { affectsLinks } from './traits.ts'

/** What becomes of a ring that loses a node. To `close` it connects that node's neighbours. */
type BrokenRing = 'close' | 'drop'

/** A smaller ring is fully connected. */
const ringSizeMin = 4

/** Returns what a fault does to the nodes that remain; `null` if that is nothing. */
export function restrictFault(
  fault: Fault,
  removed: ReadonlySet<string>,
  brokenRing: BrokenRing = 'close',
): Fault | null {
  if (removed.size === 0) return fault
  const remains = (node: string | undefined) => node === undefined || !removed.has(node)
  if (affectsLinks(fault)) {
    const [from, to] = [fault.from?.filter(remains), fault.to?.filter(remains)]
    if (from?.length === 0 || to?.length === 0) return null
    return { ...fault, ...(from && { from }), ...(to && { to }) }
  }
  switch (fault.type) {
    case 'heal':
    case 'outage':
      return fault
    case 'partition': {
      const cut = restrictCut(fault.cut, remains, brokenRing)
      return cut && { ...fault, cut }
    }
    case 'disconnect':
    case 'replay':
    case 'alter':
    case 'forge':
      return remains(fault.from) && remains(fault.to) ? fault : null
    case 'call': {
      if (!remains(fault.from) || !remains(fault.to)) return null
      const action = isFaultAction(fault.action)
        ? restrictFault(fault.action, removed, brokenRing)
        : fault.action
      return action && { ...fault, action }
    }
    default:
      return remains(fault.node) ? fault : null
  }
}

function restrictCut(
  cut: PartitionShape,
  remains: (node: string) => boolean,
  brokenRing: BrokenRing,
): PartitionShape | null {
  const restrict = (groups: readonly (readonly string[])[]) =>
    groups.map((group) => group.filter(remains)).filter(({ length }) => length > 0)
  switch (cut.shape) {
    case 'groups': {
      const groups = restrict(cut.groups)
      return groups.length > 1 ? { ...cut, groups } : null
    }
    case 'oneWay': {
      const [from, to] = restrict([cut.from, cut.to])
      return from && to ? { ...cut, from, to } : null
    }
    case 'bridge': {
      const sides = restrict(cut.sides)
      return sides.length > 1 && remains(cut.bridge) ? { ...cut, sides } : null
    }
    case 'ring': {
      if (brokenRing === 'drop') return cut.ring.every(remains) ? cut : null
      const ring = cut.ring.filter(remains)
      return ring.length < ringSizeMin ? null : { ...cut, ring }
    }
    case 'isolate':
      return remains(cut.node) ? cut : null
  }
}
