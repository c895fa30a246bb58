import { groupBy, sortBy } from '../../simulator/data/collections.ts'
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
  // A mode's index decides the order of its calls, so the optional disk errors come last.
  ({ kind, rank }) => (kind === 'disk-error' ? Number.MAX_VALUE : rank),
)

/** These are also tried in pairs, and at later calls of the same name. */
export const basicModes: readonly RankedMode[] = failureModes.filter(
  ({ rank, isLongOutage }) => rank <= basicRankMax && !isLongOutage,
)

export const lossModes: readonly RankedMode[] = failureModes.filter(({ kind }) => kind === 'drop')

export const diskModes: readonly RankedMode[] = failureModes.filter(
  ({ kind }) => kind === 'disk-error',
)

const delayModes = failureModes.filter(({ kind }) => kind === 'delay')
const briefDelay = Math.min(...delayModes.map(({ duration }) => duration))

/** These let other calls overtake a request or a reply, within the usual timeouts. */
export const raceModes: readonly RankedMode[] = delayModes.filter(
  ({ duration }) => duration === briefDelay,
)

/** A recovery often reads what it has missed, and a late reply makes that read stale. */
export const recoveryModes: readonly RankedMode[] = [...new Set([...basicModes, ...raceModes])]

/** The caller is paused beyond a usual lease, and then continues as if no time had passed. */
export const frozenCallerModes: readonly RankedMode[] = failureModes.filter(
  ({ kind, phase, target, timersFirst }) =>
    kind === 'pause' && target === 'from' && (phase === 'request' || timersFirst),
)

export const firstModes: readonly RankedMode[] = failureModes.filter(({ rank }) => rank === 1)

const modesByKind = groupBy(failureModes, ({ kind }) => kind)

/** Code handles a status apart from a lost reply, which most other kinds resemble. */
const errorReplyRank = 0.25

/** At a later write, one mode stands for its kind, and has the rank of the kind's likeliest. */
export function getLaterWriteRank({ kind }: RankedMode): number {
  if (kind === 'error-reply') return errorReplyRank
  return modesByKind.get(kind)![0]!.rank
}

/**
 * The faults that follow a write's effect. A later write gets the first mode of each list that it
 * allows. There is a list for each kind, and two more for `kill`.
 * Brief delays and truncations are absent, because the caller may still learn the result.
 */
export const afterEffectModes: readonly (readonly RankedMode[])[] = [
  ...[...modesByKind.values()].map((modes) =>
    sortBy(
      modes.filter(
        (mode) => mode.phase === 'reply' && !mode.truncates && !raceModes.includes(mode),
      ),
      ({ losesUnsynced }) => Number(!losesUnsynced),
    ),
  ),
  // The caller forgets that it has sent the write.
  firstModes.filter(({ kind }) => kind === 'kill'),
  // The callee forgets a write that it has acknowledged.
  modesByKind.get('kill')!.filter(({ phase, before }) => phase === 'reply' && !before),
]

/**
 * These are repeated after the recovery from them: the basic modes, and each kind's likeliest for the
 * caller and for the callee. A delay or disk error needs no recovery.
 */
export const outageModes: readonly RankedMode[] = [
  ...groupBy(
    failureModes.filter(
      ({ kind, truncates }) => kind !== 'delay' && kind !== 'disk-error' && !truncates,
    ),
    ({ kind, target }) => `${kind} ${target}`,
  ).values(),
].flatMap((modes) => modes.filter((mode, index) => index === 0 || basicModes.includes(mode)))
