import type { MatcherState } from 'vitest'
import { runQuietly } from '../../../platform/runner/campaign/quiet-runs.ts'
import {
  type Batch,
  batchFromRun,
  emptyBatch,
  mergeBatches,
} from '../../../search/campaign/batch.ts'
import { listFaultKinds } from '../../../search/fault-model/possible-faults.ts'
import { sortBy } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { editDistance } from '../../../simulator/kernel/nearest.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { isScenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { findCounterpart } from '../../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import { findScenario, type Run } from '../../../simulator/simulation/simulation.ts'
import { warnIfNotRebuilt } from '../property-under-test.ts'
import { type MatcherResult, toMatcherResult } from './expectation.ts'
import { getReplayOptions, isInlineTest, isRun } from './received.ts'

/**
 * Counts by name of injected fault kinds, exercised properties (evaluated where they could have
 * failed) and `ctx.note` labels.
 */
type Tally = ReadonlyMap<string, number>

const parseOptions = is.settings({ seeds: is.integer({ default: 100 }) })

/**
 * `expect(run).toHaveExercised('leader crashed with uncommitted entries')`. Also accepts a batch
 * (the aggregated results of many runs) or a scenario.
 */
export function toHaveExercised(
  this: MatcherState,
  received: unknown,
  target: Property | string,
  options: { readonly seeds?: number } = {},
): MatcherResult {
  const subject =
    Object(target).type === 'sometimes' ? withGoal(received, target as Property) : received
  const { seeds } = parseOptions(options, 'toHaveExercised()')
  const tally = runQuietly(() => countExercised(subject, seeds)).result
  const name = typeof target === 'string' ? target : target.name
  const times = tally.get(name)
  if (times === undefined)
    throw new UsageError(
      `Expected a property, a sometimes or a kind of fault that could have been exercised, got '${name}'. ${suggestNames(name, tally)}`,
    )
  return toMatcherResult(this, toHaveExercised, {
    isMet: this.isNot ? times === 0 : times > 0,
    text: () =>
      this.isNot
        ? `Expected '${name}' not to have been exercised, but it was, ${times === 1 ? 'once' : `${times} times`}.`
        : [
            `Expected '${name}' to have been exercised, but it never was. Exercised:`,
            ...formatExercised(tally),
          ].join('\n'),
  })
}

/** A declared goal of the same name may have another predicate, so a run is repeated with this one. */
function withGoal(received: unknown, given: Property): unknown {
  const scenario = isRun(received) ? findScenario(received) : received
  if (!isScenario(scenario)) return received
  warnIfNotRebuilt(scenario, given)
  if (!isRun(received)) return { ...scenario, reaches: [given] }
  const goal = findCounterpart(scenario, given)
  return scenario.reaches.includes(goal) || isInlineTest(scenario)
    ? received
    : simulate({ ...scenario, reaches: [goal] }, getReplayOptions(received, scenario))
}

function countExercised(received: unknown, seeds: number): Tally {
  if (isRun(received)) return countInRun(received)
  if (isScenario(received)) {
    let batch = emptyBatch(received)
    for (let seed = 1; seed <= seeds; seed++)
      batch = mergeBatches(batch, batchFromRun(received, simulate(received, { seed })))
    return countInBatch(batch)
  }
  const { properties, faults } = (received ?? {}) as Partial<Batch>
  if (typeof properties === 'object' && typeof faults === 'object')
    return countInBatch({ properties, faults })
  throw new UsageError(
    'Expected a run, a batch of runs or a scenario, as in expect(simulate(scenario, { seed: 1 })).toHaveExercised(…).',
  )
}

function countInRun(run: Run): Tally {
  const scenario = findScenario(run)
  return new Map([
    ...(scenario ? listFaultKinds(scenario) : []).map((kind) => [kind, 0] as const),
    ...Object.entries(run.stats.notes),
    ...Object.entries(run.stats.faults),
    ...run.properties.map(({ name, exercised }) => [name, exercised] as const),
  ])
}

function countInBatch({ properties, faults }: Pick<Batch, 'properties' | 'faults'>): Tally {
  return new Map([
    ...Object.entries(faults),
    ...Object.entries(properties).map(([name, { exercised }]) => [name, exercised] as const),
  ])
}

function formatExercised(tally: Tally): string[] {
  const lines = [...tally]
    .filter(([, times]) => times > 0)
    .map(([name, times]) => `  ${name} (${times})`)
  return lines.length === 0 ? ['  nothing'] : lines
}

/** A sentence that lists the most similar names, and then all of them. */
function suggestNames(name: string, tally: Tally): string {
  const distance = (other: string) => editDistance(name.toLowerCase(), other.toLowerCase())
  const names = sortBy(tally.keys(), distance)
  return `The nearest: ${names
    .slice(0, 3)
    .map((other) => `'${other}'`)
    .join(', ')}; in all: ${[...tally.keys()].join(', ')}.`
}
