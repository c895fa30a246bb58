// What a liveness check may assume beyond weak fairness. A verdict names what it needs.

import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import {
  redelivers,
  type VerifyBounds,
} from '../../../simulator/simulation/scenario/verify-bounds.ts'

const meanings = {
  redelivery:
    'a message in this network arrives again and again, even if it is sent only once; a real one may be lost, or arrive only too early',
  'timer expiry':
    'a message that is no longer sent does not postpone a timer for ever, although this network could deliver it for ever',
  'finite postponement':
    'a timer is postponed only as often as the bounds allow; the steps that they stop might postpone it for ever, so use run as well',
  'strong fairness':
    'a timer in verify.stronglyFair fires if it is set again and again, however often it is cancelled or postponed',
} as const

export type Assumption = keyof typeof meanings

/** Lists the assumptions that come with the bounds, the least realistic first. */
export function listAssumptions(bounds: VerifyBounds): Assumption[] {
  const assumptions: Assumption[] = redelivers(bounds) ? ['redelivery', 'timer expiry'] : []
  if (bounds.timeouts !== undefined || bounds.mayFire || bounds.within)
    assumptions.push('finite postponement')
  if (bounds.stronglyFair?.length) assumptions.push('strong fairness')
  return assumptions
}

/** Given that a goal holds under all `assumptions`, returns a minimal subset under which it does. */
export function minimizeAssumptions(
  assumptions: readonly Assumption[],
  holdsUnder: (subset: readonly Assumption[]) => boolean,
): readonly Assumption[] {
  let needed = assumptions
  for (const assumption of assumptions) {
    const others = needed.filter((other) => other !== assumption)
    if (holdsUnder(others)) needed = others
  }
  return needed
}

export function describeAssumption(
  assumption: Assumption,
  properties: readonly string[],
): Diagnostic {
  const names = properties.map((name) => `'${name}'`).join(', ')
  const message = `the verdict on ${names} assumes that ${meanings[assumption]}`
  return { code: 'assumed', subject: assumption, message }
}
