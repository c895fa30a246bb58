import type { MatcherState } from 'vitest'
import { differenceOf } from '../../../failures/diff.ts'
import { findOtherRegion, type Region, withRegion } from '../../../platform/corpus/region/region.ts'
import { parseToken } from '../../../platform/corpus/token.ts'
import { CredentialFilter } from '../../../platform/credentials/credential-filter.ts'
import { runQuietly } from '../../../platform/runner/campaign/quiet-runs.ts'
import { ValueHash } from '../../../simulator/data/value-hash.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { traceProperty } from '../../../simulator/properties/trace-property.ts'
import {
  type Plan,
  planOf,
  type RandomSource,
  type Seed,
} from '../../../simulator/simulation/scenario/plan.ts'
import { isScenario, type Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import { Simulation, type SimulationOptions } from '../../../simulator/simulation/simulation.ts'
import { resolveProperty, withOnlyProperty } from '../property-under-test.ts'
import { type Expectation, type MatcherResult, toMatcherResult } from './expectation.ts'
import { getReplayOptions, getScenario, isRun } from './received.ts'

/**
 * A run to repeat: a scenario with a seed, a plan (a run's inputs) or a token (a failure encoded as
 * a string).
 */
export type Replayable = { readonly scenario: Scenario } & (
  | { readonly seed: Seed | RandomSource }
  | { readonly plan: Plan }
  | { readonly token: string }
)

/** The simulation modes that must all give the same trace hash. */
const modes: Readonly<Record<string, SimulationOptions>> = {
  plain: {},
  // Node states are exposed as frozen snapshots.
  immutable: { states: 'immutable' },
  recorded: { record: true },
}

/**
 * `expect(run).toReplayIdentically()` and `expect({ scenario, seed }).toReplayIdentically()`: the
 * trace hash is the same in all modes.
 */
export function toReplayIdentically(this: MatcherState, received: unknown): MatcherResult {
  const { result } = runQuietly(() => {
    const reference = getReferenceRun(received)
    const { isMet, text } = withRegion(reference.region, () => compareModes(this, reference))
    return { isMet, text: () => withRegion(reference.region, text) }
  })
  return toMatcherResult(this, toReplayIdentically, result)
}

function compareModes({ isNot }: MatcherState, reference: ReferenceRun): Expectation {
  const { scenario, options, hash, source } = reference
  const hashes = Object.entries(modes).map(
    ([mode, modeOptions]) =>
      [mode, simulate(scenario, { ...options, ...modeOptions }).hash] as const,
  )
  const mismatches = hashes.filter(([, other]) => other !== hash)
  const contentsHash = hashContents(scenario, options)
  if (mismatches.length === 0 && hashContents(scenario, options) !== contentsHash)
    return {
      isMet: isNot,
      text: () =>
        'Expected the same run again, but its messages, outputs, history or final states differ. Does a variable outlive a run?',
    }
  return {
    isMet: isNot ? mismatches.length > 0 : mismatches.length === 0,
    text: () =>
      mismatches.length === 0
        ? `Expected a run other than the one with hash ${hash}, but it is identical in plain, immutable and recorded mode.`
        : [
            `Expected the same run again, with the hash ${hash} of ${source}, got:`,
            ...hashes.map(
              ([mode, other]) => `  ${other} ${mode}${other === hash ? '' : ', which differs'}`,
            ),
            describeDivergence(scenario, options),
          ].join('\n'),
  }
}

/** The plain hash covers no contents, and the deep hash only messages and final states. */
function hashContents(scenario: Scenario, options: SimulationOptions): number {
  let outputs: unknown[] = []
  const collector = traceProperty('replayed outputs', {
    // The check of isolation may repeat the run.
    memory: () => (outputs = []),
    onOutput: (_, output) => outputs.push(output) > 0,
  })
  // The properties may depend on the plan's parameters, and a violation ends the run.
  const variant = selectVariant(scenario, options.plan!)
  const { hash, history } = simulate(
    { ...variant, holds: [...variant.holds, collector] },
    { ...options, deepHash: 'exact' },
  )
  return new ValueHash(true).hash([hash, history, outputs])
}

interface ReferenceRun {
  readonly scenario: Scenario
  readonly options: SimulationOptions
  readonly hash: string
  /** Where the hash comes from, for the failure message. */
  readonly source: string
  readonly region?: Region | undefined
}

function getReferenceRun(received: unknown): ReferenceRun {
  if (isRun(received)) {
    const scenario = getScenario(received)
    return {
      scenario,
      options: getReplayOptions(received, scenario),
      hash: received.hash,
      source: 'the run',
    }
  }
  const { scenario, seed, plan, token } = (received ?? {}) as { readonly [field: string]: unknown }
  if (!isScenario(scenario))
    throw new UsageError(
      'Expected a run, or { scenario, seed }, as in expect({ scenario, seed: 1 }).toReplayIdentically().',
    )
  if (typeof token === 'string') {
    const saved = parseToken(token)
    const checked = withOnlyProperty(scenario, resolveProperty(scenario, saved.property))
    const options = { plan: saved.plan }
    return {
      scenario: checked,
      options,
      hash: saved.hash,
      region: findOtherRegion(saved),
      source: `the token (lightcone ${saved.engine})`,
    }
  }
  const options = { plan: plan === undefined ? planOf(scenario, seed as Seed) : (plan as Plan) }
  return { scenario, options, hash: simulate(scenario, options).hash, source: 'the first run' }
}

/**
 * Finds the first divergence between two fresh runs. A saved run has only a hash, so it cannot be
 * compared event by event.
 */
function describeDivergence(scenario: Scenario, options: SimulationOptions): string {
  const record = (modeOptions: SimulationOptions) => {
    const simulation = new Simulation(scenario, { ...options, ...modeOptions, record: true })
    // Not `simulate()`, which would build the trace from a second run instead of this one.
    simulation.runUntil(scenario.until)
    return simulation.finish().trace!
  }
  const first = record({})
  for (const repeat of [record({}), record({ states: 'immutable' })]) {
    const difference = differenceOf(first, repeat)
    if (difference) return new CredentialFilter(scenario).hideInReport(difference.message)
  }
  return 'Two fresh runs are identical: the code or lightcone has changed since, or the difference is not visible in any event.'
}
