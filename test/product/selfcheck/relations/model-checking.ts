// Relation 3: `verify` never passes what a run fails within its bounds, and its counterexamples
// replay. The bounds are the counts of one failing run, so they are often just enough.

import {
  explain,
  type Run,
  type Scenario,
  type Verification,
  type VerifyBounds,
  type VerifyOptions,
  verify,
} from 'lightcone'
import { protocols } from '../generator/protocols.ts'
import { mapValues } from '../generator/role.ts'
import { buildScenario, filterFeatures, type Specification } from '../generator/specification.ts'
import type { Alarms } from './alarm.ts'
import { checkReport } from './reports.ts'
import { fails, getPropertyName, listFailingRuns, runProperty } from './seeds.ts'

const statesMax = 2_000

/** A run need not meet these assumptions about liveness. */
const assumptionsBeyondRuns = ['redelivery', 'finite postponement']

/** None of these options hides a violation. */
export const searches = {
  breadthFirst: {},
  depthFirst: { order: 'depth' },
  sleepSets: { reductions: { sleep: true } },
  unreduced: { reductions: { symmetry: false, unheard: false, idle: false, sleep: false } },
  duplicating: { bounds: { network: 'duplicating', duplicates: 0 } },
  mayEnd: { bounds: { mayEnd: () => true } },
  fewStates: { bounds: { states: 5 } },
  shallow: { bounds: { depth: 2 } },
} satisfies Record<string, VerifyOptions>

export type SearchName = keyof typeof searches

export function measureBounds(
  { usesConnections }: Specification,
  scenario: Scenario,
  { plan }: Run,
): VerifyBounds {
  const { trace, stats } = runProperty(scenario, { plan, record: true })
  const events = [...trace!.events]
  const count = (kind: string, node?: string) =>
    events.filter((event) => event.kind === kind && (node === undefined || event.node === node))
      .length
  const drops = count('lost') + count('corrupted')
  const duplicates = Object.values(stats.messages).reduce((sum, it) => sum + it.duplicated, 0)
  return {
    crashes: count('crash', 'server'),
    drops,
    duplicates: duplicates + (stats.faults.replay ?? 0),
    states: statesMax,
    ...(usesConnections && { breaks: drops + (stats.messages.disconnected?.sent ?? 0) }),
    timeouts: mapValues(scenario.nodes, (_node, id) => count('timeout', id)),
  }
}

export function* checkVerify(original: Specification, search: SearchName): Alarms {
  const specification = filterFeatures(original, ({ isUnverifiable }) => !isUnverifiable)
  const scenario = buildScenario(specification, 'bug')
  const [run] = listFailingRuns(scenario).sort((a, b) => a.events - b.events)
  if (run === undefined) return
  const isRefused = search === 'duplicating' && specification.usesConnections
  const chosen: VerifyOptions = isRefused ? {} : searches[search]
  const bounds = { ...measureBounds(specification, scenario, run), ...chosen.bounds }
  const options = { ...chosen, bounds, seed: run.plan.seed }
  yield* checkSearch(specification, scenario, options)
  if (!protocols[specification.protocol].needsEndlessRun) return
  const { timeouts: _timeouts, ...endless } = bounds
  yield* checkSearch(specification, scenario, { ...options, bounds: endless })
}

function* checkSearch(
  specification: Specification,
  scenario: Scenario,
  options: VerifyOptions,
): Alarms {
  const property = getPropertyName(scenario)
  const result = verify(scenario, options)
  const passes =
    result.verdicts[property] === 'verified' || ['verified', 'shown'].includes(result.verdict)
  const isExcluded =
    scenario.holds[0]!.type === 'eventually' &&
    result.assumptions?.some((it) => assumptionsBeyondRuns.includes(it))
  if (passes && !isExcluded) yield { name: 'verify passes what a run fails', detail: options }
  yield* checkTraces(specification, scenario, result, options.bounds!)
  if (protocols[specification.protocol].needsTiming) return
  const { verdicts, violations } = verify(buildScenario(specification, 'fix'), options)
  if (verdicts[property] === 'violated')
    yield { name: 'verify fails the fix', detail: [options, violations[0]?.message] }
}

function* checkTraces(
  specification: Specification,
  scenario: Scenario,
  { violations, witnesses }: Verification,
  bounds: VerifyBounds,
): Alarms {
  if (witnesses.some(({ replays }) => !replays)) yield { name: 'a witness does not replay' }
  const counterexample = violations.find(({ property }) => property === getPropertyName(scenario))
  if (counterexample === undefined) return
  const { property, plan, steps, replays, cycle } = counterexample
  const limits = { crash: bounds.crashes!, drop: bounds.drops!, duplicate: bounds.duplicates! }
  for (const [type, limit] of Object.entries(limits))
    if (steps.filter((step) => step.type === type).length > limit)
      yield { name: 'a counterexample exceeds the bounds', detail: [type, bounds] }
  // A plan repeats a cycle only three times, after which the goal may still be reached.
  if (cycle !== undefined && !replays) return
  if (replays && fails(scenario, plan))
    yield* checkReport(specification, scenario, explain(scenario, plan, property))
  else yield { name: 'a counterexample does not replay', detail: bounds }
}
