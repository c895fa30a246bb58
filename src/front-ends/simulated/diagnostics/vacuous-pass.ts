import { terminationName } from '../../../real-code/inline/run/run-state.ts'
import type { Batch } from '../../../search/campaign/batch.ts'
import { describeReasons, formatSeedCount } from '../../../search/campaign/reason-text.ts'
import {
  type CampaignScope,
  type Decision,
  decideCampaign,
} from '../../../search/campaign/verdict.ts'
import { hasEffectiveFault } from '../../../search/systematic/call-coverage.ts'
import { isBetweenNodes } from '../../../search/systematic/call-sites.ts'
import { failsCalls } from '../../../simulator/faults/service-faults.ts'
import {
  type Diagnostic,
  formatDiagnostic,
  isErrorLevel,
} from '../../../simulator/kernel/diagnostics.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import type { InlineScenario } from '../inline-scenario.ts'
import type { SimulatedOptions } from '../simulated-options.ts'

/**
 * Lists the reasons why a test must not pass, although none of its runs has failed.
 * @param isOneInput Whether a fast-check property runs the test for each of many inputs.
 */
export function listProblemsOfPass(
  scenario: Scenario,
  batch: Batch,
  diagnostics: readonly Diagnostic[],
  isOneInput: boolean,
): string[] {
  // An error among the diagnostics follows when the test ends, unless this is one input of many.
  const decision = decideTest(scenario, batch, {
    extent: isOneInput ? 'part' : 'sample',
    diagnostics: isOneInput ? diagnostics : [],
    hasOnlyGaps: true,
  })
  return [
    ...describeReasons(scenario, batch, decision),
    ...decision.diagnostics.filter(isErrorLevel).map(formatDiagnostic),
  ]
}

/**
 * Describes the faults that had no effect in any run.
 * @param runs Those of the seeds.
 */
export function describeIdleInputs(
  inline: InlineScenario,
  options: SimulatedOptions,
  batch: Batch,
  runs: readonly Run[],
): Diagnostic[] {
  const { scenario } = inline
  const found: Diagnostic[] = []
  const add = (subject: string, ...lines: string[]) =>
    found.push({ code: 'not-exercised', case: 'idle-input', subject, message: lines.join('\n') })
  const idleDelays = inline.getObservations().idleFaults.describe(runs.length)
  if (idleDelays.length > 0) add('delayMessages', ...idleDelays)
  const hasTimedFaults = runs.some(({ plan }) =>
    selectVariant(scenario, plan).faults.some((source) => 'at' in source || 'generate' in source),
  )
  const hasFailedCall =
    (hasEffectiveFault(batch.callCoverage) && !lacksTraffic(scenario, batch)) ||
    runs.some(({ callFaults }) => callFaults?.length)
  // Generated operations vary the runs by themselves, so `races()` need not find anything to delay.
  const hasFake = Object.values(scenario.nodes).some(({ definition }) => definition.isFake)
  const allowsIdleRaces = options.operations !== undefined && !hasFake
  const source = scenario.faults
    .filter(failsCalls)
    .find(({ service }) => !(allowsIdleRaces && service.delaysManyCalls))
  const failingPrograms = batch.diagnostics?.filter(({ code }) => code === 'failing-program') ?? []
  if (source !== undefined && !hasFailedCall)
    add(
      source.name,
      `${source.name} found no call to fail. Make requests between nodes before the faults end, and check its options. Make an in-memory fake a node with sim.fake, and call async methods of its result (see docs/fakes.md). If the code has nothing to delay or fail, remove ${source.name}.`,
      ...[...inline.listFakeWarnings(), ...failingPrograms].map(
        ({ message }) => `Warning: ${message}`,
      ),
    )
  const meetsFault = ({ plan, endedAt }: Run) => plan.faults.some(({ at }) => at <= endedAt)
  if (hasTimedFaults && runs.length > 1 && !hasFailedCall && !runs.some(meetsFault))
    add(
      'faults',
      `The test finished before its first fault in all ${formatSeedCount(runs.length)}. Make faults more frequent, set healAt near the test's duration, or make the test longer.`,
    )
  return found
}

/** Every run exercises the property that the body ends, so it does not count as a check. */
export function decideTest(scenario: Scenario, batch: Batch, scope: CampaignScope): Decision {
  const holds = scenario.holds.filter(({ name }) => name !== terminationName)
  // `describeIdleInputs` has its own rule for the faults of calls.
  const mayLackFaults = scenario.faults.some(failsCalls)
  return decideCampaign({ ...scenario, holds }, batch, { mayLackFaults, ...scope })
}

/** A test with a fake or several nodes is about their calls, so delays of their own work do not count. */
function lacksTraffic({ nodes, faults }: Scenario, { callCoverage }: Batch): boolean {
  const sources = faults.filter(failsCalls)
  if (sources.length === 0 || !sources.every(({ service }) => service.delaysManyCalls)) return false
  const declared = Object.values(nodes).filter(({ definition }) => !definition.isDriver)
  const expectsTraffic = declared.length > 1 || declared.some(({ definition }) => definition.isFake)
  return (
    expectsTraffic && !callCoverage?.acceptedFaults && !callCoverage?.calls.some(isBetweenNodes)
  )
}
