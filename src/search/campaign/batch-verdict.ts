// Compares the results of a batch with what its scenario declares. `verdict.ts` decides what follows.

import { groupBy } from '../../simulator/data/collections.ts'
import { failsCalls } from '../../simulator/faults/service-faults.ts'
import type { DistributionVerdict } from '../../simulator/properties/property.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import {
  type CallbackKind,
  getCallbackKind,
} from '../../simulator/simulation/recording/callback-uses.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { drawParameters, selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { hasEffectiveFault } from '../systematic/call-coverage.ts'
import type { Batch } from './batch.ts'
import { describeCoverageGaps } from './coverage-gaps.ts'

/** How a batch compares with what its scenario declares. */
interface BatchVerdict {
  /** Required properties that were violated. */
  readonly violated: readonly string[]
  /** Expected violations that no seed produced. */
  readonly notShown: readonly string[]
  /** Properties that some run must satisfy (`scenario.reaches`), but none did. */
  readonly notReached: readonly string[]
  /** Properties that were never evaluated, fault kinds never injected, and, if none was, idle conditions. */
  readonly notExercised: readonly string[]
  /** Warnings about gaps in fault coverage. Empty unless every declared outcome occurred. */
  readonly coverageGaps: readonly string[]
  /** Results of the statistical properties over all seeds. */
  readonly statisticalVerdicts: Readonly<Record<string, DistributionVerdict>>
  /** Statistical properties with too little data for a decision. */
  readonly open: readonly string[]
}

export function evaluateBatch(scenario: Scenario, batch: Batch): BatchVerdict {
  const statisticalVerdicts = checkStatisticalProperties(scenario, batch)
  const undecidedNames = Object.keys(statisticalVerdicts).filter(
    (name) => statisticalVerdicts[name]!.answer === 'undecided',
  )
  const holds = scenario.holds.map(({ name }) => name)
  const violates = scenario.violates.map(({ name }) => name)
  const violated = [
    ...new Set([
      ...holds.filter(
        (name) =>
          batch.properties[name]?.violated || statisticalVerdicts[name]?.answer === 'violated',
      ),
      // Such as a handler that throws, which no scenario has to list.
      ...batch.failures.map(({ property }) => property),
    ]),
  ]
  const shown = new Set(batch.shown.map(({ property }) => property))
  const notShown = violates.filter((name) =>
    statisticalVerdicts[name] ? statisticalVerdicts[name].answer === 'holds' : !shown.has(name),
  )
  const notReached = scenario.reaches
    .filter(({ name }) => !batch.properties[name]?.exercised)
    .map(({ name }) => name)
  const notEvaluated = [...holds, ...violates].filter(
    (name) => name !== noCrash.name && !batch.properties[name]?.exercised,
  )
  // A generator's restart only ends another fault, and a program survives a full disk without one.
  const expectsRestart = scenario.faults.some((it) => 'fault' in it && it.fault.type === 'restart')
  const notInjected = Object.keys(batch.faults).filter(
    (kind) => !batch.faults[kind] && (kind !== 'restart' || expectsRestart),
  )
  const meetsExpectations =
    violated.length +
      notShown.length +
      notReached.length +
      undecidedNames.length +
      batch.undecided ===
    0
  return {
    violated,
    notShown,
    notReached,
    notExercised: [
      ...notEvaluated,
      ...notInjected.map((kind) => `fault ${kind}`),
      ...(hasIdleServiceFaults(scenario, batch) ? ['serviceFaults()'] : []),
      // A condition may be idle beside other faults because the protocol is correct.
      ...(hasInjectedFault(batch) ? [] : listIdleCallbacks(batch, ['trigger', 'condition'])),
    ],
    coverageGaps: meetsExpectations
      ? describeCoverageGaps(scenario, batch.perils).map(({ message }) => message)
      : [],
    statisticalVerdicts,
    open: undecidedNames,
  }
}

/** Names the triggers, conditions, views and programs' states that were idle in every run. */
export function listIdleCallbacks(
  batch: Batch,
  kinds: readonly CallbackKind[] = ['trigger', 'condition', 'view', 'state'],
): string[] {
  const uses = batch.callbackUses ?? {}
  return Object.keys(uses).filter((name) => {
    const kind = getCallbackKind(name)
    // A trigger may fire, and yet return only faults that have no effect.
    return kinds.includes(kind) && (!uses[name] || (kind === 'trigger' && !hasInjectedFault(batch)))
  })
}

function hasIdleServiceFaults({ faults }: Scenario, { callCoverage, failed }: Batch): boolean {
  return (
    faults.some(failsCalls) &&
    failed === 0 &&
    Boolean(callCoverage) &&
    !hasEffectiveFault(callCoverage)
  )
}

export function hasInjectedFault({ faults }: Batch): boolean {
  return Object.values(faults).some((count) => count > 0)
}

function checkStatisticalProperties(
  scenario: Scenario,
  batch: Batch,
): Record<string, DistributionVerdict> {
  const statisticalVerdicts: Record<string, DistributionVerdict> = {}
  const getValues = (runs: readonly { value: number }[]) => runs.map(({ value }) => value)
  // Only statistical properties have `judge`, which evaluates the values of all runs together.
  for (const { name, judge } of [...scenario.holds, ...scenario.violates]) {
    if (judge === undefined) continue
    const { unit = '', runs = [] } = batch.properties[name]?.measured ?? {}
    // In a swarm, the bound may depend on the parameters that a seed draws.
    const getJudge = (seed: string) => {
      const variant = selectVariant(scenario, { parameters: drawParameters(scenario, seed) })
      const properties = [...variant.holds, ...variant.violates]
      return properties.find((property) => property.name === name)?.judge ?? judge
    }
    // The sentence for a fixed sample identifies the statistic and its bound.
    const groups = scenario.swarm
      ? [...groupBy(runs, ({ seed }) => getJudge(seed)([0], unit).sentence).values()]
      : []
    const verdicts =
      groups.length === 0
        ? [judge(getValues(runs), unit)]
        : groups.map((group) => getJudge(group[0]!.seed)(getValues(group), unit))
    statisticalVerdicts[name] =
      verdicts.find(({ answer }) => answer === 'violated') ??
      verdicts.find(({ answer }) => answer === 'undecided') ??
      verdicts[0]!
  }
  return statisticalVerdicts
}
