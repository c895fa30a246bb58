/**
 * Checks that `verify` agrees with a run, and with itself under other reductions and on two shards.
 */
import { deepStrictEqual, match, ok, strictEqual } from 'node:assert'
import { simulate, sometimes } from 'lightcone'
import type { Verification } from '../../../src/search/verify/verification.ts'
import { runSearch } from '../../../src/search/verify/verify.ts'
import { verifyWithShards } from '../../search/verify/shards/in-process.ts'
import { interpreter, nodeName } from './interpreter.ts'
import type { Goal, Protocol } from './protocol.ts'
import type { Observation } from './runs.ts'
import { createGoal, createPredicate, createScenario, selfMessagesAreReliable } from './scenario.ts'

/** Larger searches end undecided, so that no protocol takes long. */
const statesMax = 120

const noReductions = { symmetry: false, unheard: false, idle: false, sleep: false, layout: false }

const hasLivenessGoal = ({ goal }: Protocol) => goal.type.startsWith('eventually')

/** Bounds that are at least those drawn, and wide enough to contain the run. */
function createBounds(protocol: Protocol, { stats }: Observation['run']) {
  const { bounds, network, programs, nodes, faults } = protocol
  // `verify` refuses symmetry together with liveness.
  const isSymmetric = programs.length === 1 && !hasLivenessGoal(protocol)
  const { loss, partition, 'cut in flight': cut } = stats.dropped
  const duplicated = Object.values(stats.messages).reduce(
    (sum, counts) => sum + counts.duplicated,
    0,
  )
  const redelivers = network === 'set' || network === 'duplicating'
  return {
    network,
    crashes: Math.max(bounds.crashes, faults.filter(({ type }) => type === 'crash').length),
    drops: network === 'set' ? 0 : Math.max(bounds.drops, loss + partition + cut),
    duplicates: redelivers ? 0 : Math.max(bounds.duplicates, duplicated),
    symmetry: isSymmetric ? [Array.from({ length: nodes }, (_, index) => nodeName(index))] : [],
    states: statesMax,
  }
}

/** Runs a search, and collects every combination of the nodes' `seen` fields. */
function search(model, reductions: Protocol['reductions']) {
  const sights = new Set<string>()
  const visit = ({ nodes }) =>
    sights.add(
      Object.values(nodes)
        .map(({ state }) => state.seen)
        .join(),
    )
  return { ...runSearch(model, { reductions, visit }), sights }
}

/** Compares the verdict of each property in searches with `mayEnd`, `within` and `sometimes`. */
export function checkConditions(protocol: Protocol, plain: Observation): string[] {
  const { goal, conditions, reductions, network, faults } = protocol
  if (conditions === undefined) return []
  const { deadlocks, excluded, target } = conditions
  const avoids = (forbids: Goal['forbids']) => {
    const predicate = createPredicate({ ...goal, forbids }, plain.states)
    return (states: object) => predicate(Object.values(states))
  }
  const missesTarget = avoids(target)
  const model = createScenario(protocol, {
    // As an expected violation, the goal does not end the search.
    holds: [selfMessagesAreReliable(true)],
    violates: [createGoal(goal, plain.states)],
    reaches: [sometimes('target', interpreter, (states) => !missesTarget(states))],
    verify: {
      ...createBounds(protocol, plain.run),
      ...(deadlocks !== null && { mayEnd: avoids(deadlocks) }),
      ...(excluded !== null && { within: avoids(excluded) }),
    },
  })
  let full: Verification
  try {
    full = runSearch(model, { reductions: noReductions })
  } catch (error) {
    match(String(error), /verify\.within .* in the initial state/)
    return []
  }
  const others = [runSearch(model, { reductions }), runSearch(model, { order: 'depth' })]
  if (!hasLivenessGoal(protocol)) others.push(verifyWithShards(2, model, {}, reductions))
  // A set network may redeliver a message after the end of the run.
  const containsRun =
    excluded === null &&
    (network === 'unordered' || network === 'ordered') &&
    !faults.some(({ type }) => type === 'wipe')
  for (const { verdicts, witnesses } of [full, ...others]) {
    for (const [name, verdict] of Object.entries(verdicts))
      if (verdict !== 'undecided' && full.verdicts[name] !== 'undecided')
        strictEqual(verdict, full.verdicts[name], `searches disagree on ${name}`)
    ok(
      witnesses.every(({ replays }) => replays),
      'a witness does not replay',
    )
    if (containsRun && deadlocks === 'the end of the run')
      ok(verdicts.deadlock !== 'verified', 'a search misses the end of a run')
    if (containsRun && target === 'the end of the run')
      ok(verdicts.target !== 'violated', 'a search misses a state of a run')
  }
  return [
    `target ${full.verdicts.target}`,
    ...(deadlocks === null ? [] : [`deadlock ${full.verdicts.deadlock}`]),
    ...(excluded === null ? [] : ['constrained']),
  ]
}

/** Returns labels for the outcomes, which the test uses to check that it is not vacuous. */
export function checkSearches(protocol: Protocol, plain: Observation): string[] {
  const { goal, reductions, network, faults } = protocol
  const isLiveness = hasLivenessGoal(protocol)
  const bounds = createBounds(protocol, plain.run)
  const model = createScenario(protocol, {
    holds: [createGoal(goal, plain.states), selfMessagesAreReliable(bounds.crashes > 0)],
    verify: bounds,
  })
  const full = search(model, noReductions)
  const reduced = search(model, reductions)
  // Liveness stays on one thread.
  const sharded = isLiveness ? null : verifyWithShards(2, model, {}, reductions)
  const searches = Object.entries(sharded === null ? { full, reduced } : { full, reduced, sharded })

  // `verify` has no wipes. Redelivery is fair, so there a liveness goal may hold that a run misses.
  const redelivers = network === 'set' || network === 'duplicating'
  const isWithinBounds = !faults.some(({ type }) => type === 'wipe') && !(isLiveness && redelivers)
  const violated = isWithinBounds ? simulate(model, { seed: protocol.seed }).violations : []
  for (const { property } of violated) strictEqual(property, 'goal')

  for (const [name, { verdict, violations }] of searches) {
    if (violated.length > 0)
      ok(verdict !== 'verified', `the ${name} search verifies what a run violates`)
    for (const { property, plan, replays } of violations) {
      strictEqual(property, 'goal', `the ${name} search violates ${property}`)
      const replayed = simulate(model, { plan }).violations.map((violation) => violation.property)
      strictEqual(
        replays,
        replayed.includes('goal'),
        `the ${name} search is wrong about its replay`,
      )
      // A run cannot go on redelivering for ever.
      if (!(isLiveness && redelivers))
        ok(replays, `the counterexample of the ${name} search does not replay`)
    }
    if (verdict !== 'undecided' && full.verdict !== 'undecided')
      strictEqual(
        verdict,
        full.verdict,
        `the ${name} search is ${verdict}, the full one ${full.verdict}`,
      )
  }
  if (full.verdict === 'verified') {
    if (!reduced.reductions.includes('symmetry')) deepStrictEqual(reduced.sights, full.sights)
    ok(reduced.states <= full.states, 'reductions add states')
    if (sharded !== null)
      deepStrictEqual([sharded.verdict, sharded.states], [reduced.verdict, reduced.states])
  }
  return [
    `${isLiveness ? 'liveness' : 'safety'} ${full.verdict}`,
    ...(violated.length > 0 && full.verdict === 'violated' ? ['found by a run and by verify'] : []),
    ...(full.verdict === 'verified' && reduced.states < full.states ? ['reduced'] : []),
    ...(reduced.repeated === undefined ? [] : ['repeated without a reduction']),
    ...(sharded === null ? [] : ['sharded']),
  ]
}
