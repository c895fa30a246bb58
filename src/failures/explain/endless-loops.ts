// A run that ends in an endless loop of promises takes about a second, and an explanation needs
// hundreds of runs. They therefore stop the loop early, and one more run confirms the result with
// the scenario's own limit. Nothing that is saved depends on the lower limit.

import { defaultContinuations } from '../../simulator/simulation/loop/real-code-loops.ts'
import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { computeSavedPrefixHashes } from '../replay/failure-record.ts'
import { createRunCache, RunCache } from '../shrink/run-cache.ts'
import { type ExplainOptions, type Explanation, explain } from './explain.ts'

/** The first one that the run's finite work does not reach is used. */
const lowerLimits = [2_000, 20_000, 200_000]

/** Like `explain`, but much faster if the plan's run ends in an endless loop. */
export function explainWithShortLoops(
  scenario: Scenario,
  plan: Plan,
  property: string,
  options: ExplainOptions,
): Explanation {
  const { cache = createRunCache(scenario, property) } = options
  const run = cache?.get(plan).run
  const limits = run?.hasEndlessLoop ? lowerLimits : []
  for (const continuations of limits) {
    if (continuations >= (scenario.continuations ?? defaultContinuations)) break
    const shortened = { ...scenario, continuations }
    const shortRuns = new RunCache(shortened, property)
    if (!failsAlike(shortRuns.get(plan).run, run!)) continue
    // A shrunk loop may be long but finite, and then reaches only the lower limit.
    for (const shrinking of [{}, withoutShrinking]) {
      const all = { ...options, ...shrinking, cache: shortRuns }
      const explanation = explain(shortened, plan, property, all)
      const confirmed = cache!.get(explanation.plan).run
      if (failsAlike(confirmed, run!))
        return {
          ...explanation,
          hash: confirmed.hash,
          trail: computeSavedPrefixHashes(confirmed.trace!.events),
        }
    }
    break
  }
  return explain(scenario, plan, property, { ...options, cache })
}

const withoutShrinking: ExplainOptions = { stop: () => true, stopSteering: () => true }

function failsAlike({ violations: [violation] }: Run, { violations: [original] }: Run): boolean {
  return Boolean(violation && original && identifyFailure(violation) === identifyFailure(original))
}
