import { sortBy } from '../../simulator/data/collections.ts'
import type { CallFaultKind } from '../../simulator/faults/service-faults.ts'
import { type RankedMode, serviceKinds } from '../../simulator/simulation/calls/service-kinds.ts'

const basicRankMax = 1.5

/** The ways in which each call is failed. A call without a reply gets them all at its request. */
export const failureModes: readonly RankedMode[] = sortBy(
  (Object.keys(serviceKinds) as CallFaultKind[]).flatMap((kind) =>
    serviceKinds[kind].modes.map(
      (mode): RankedMode => ({ kind, target: 'to', duration: 0, ...mode }),
    ),
  ),
  ({ rank }) => rank,
)

/** These are also tried in pairs, and at later calls of the same name. */
export const basicModes: readonly RankedMode[] = failureModes.filter(
  ({ rank, isLongOutage }) => rank <= basicRankMax && !isLongOutage,
)

export const lossModes: readonly RankedMode[] = failureModes.filter(({ kind }) => kind === 'drop')

const delayModes = failureModes.filter(({ kind }) => kind === 'delay')
const briefDelay = Math.min(...delayModes.map(({ duration }) => duration))

/** These let other calls overtake a request or a reply, within the usual timeouts. */
export const raceModes: readonly RankedMode[] = delayModes.filter(
  ({ duration }) => duration === briefDelay,
)

export const firstModes: readonly RankedMode[] = failureModes.filter(({ rank }) => rank === 1)
