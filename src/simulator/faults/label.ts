import type { PartitionShape } from '../network/partition.ts'
import type { DiskFaultKind } from '../storage/disk.ts'
import { isFaultAction } from './call-fault.ts'
import { getRuntimeKind } from './early-timers.ts'
import { type Fault, isPermanent, type Outage } from './fault.ts'
import { getActionTraits } from './message-actions.ts'
import { getKindAndName, type LocationKind } from './outage.ts'

/**
 * Returns a fault's kind as shown in reports: its type, refined by partition shape, disk or runtime
 * fault kind, or location kind.
 */
export function faultLabel(fault: Fault): string {
  if (isPermanent(fault)) return `permanent-${fault.type}`
  switch (fault.type) {
    case 'partition':
      return partitionLabel(fault.cut.shape)
    case 'disconnect':
      return `connection-${fault.how}`
    case 'database':
      return `database-${fault.fault}`
    case 'disk':
      return fault.fault
    case 'runtime':
      return getRuntimeKind(fault)
    // An outage hits a whole machine, rack or site (its `place`).
    case 'outage':
      return outageLabel(getKindAndName(fault.place)[0], fault.fault)
    case 'call':
      if (isFaultAction(fault.action)) return faultLabel(fault.action)
      return getActionTraits(fault.action).label
    default:
      return fault.type
  }
}

/** Names the count of the operations that a disk fault has affected. */
export function diskEffectLabel(kind: DiskFaultKind): string {
  return `${kind} took effect`
}

export function outageLabel(kind: LocationKind, fault: Outage['fault']): string {
  return `${kind}-${fault}`
}

export function partitionLabel(shape: PartitionShape['shape']): string {
  return shape === 'groups' ? 'partition' : `partition-${shape}`
}

/** Minimum cluster size for the fault kinds that need more than two nodes. */
export const nodesMinByKind: Readonly<Record<string, number>> = {
  'partition-bridge': 3,
  'partition-ring': 4,
}
