// Tests what a report says about a plan, on that plan, as `replay --without` would. An entry is
// necessary if the failure needs it to recur. The necessary faults are complete if the plan still fails
// without all the others at once, which it does not if two of those replace each other.

import { FaultModel } from '../../search/fault-model/fault-model.ts'
import { groupBy, sortBy } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { Pin } from '../../simulator/simulation/transport/pinned-network.ts'
import { listScriptEntries, type ScriptEntries } from '../plans/script.ts'
import { applyWhatIf } from '../plans/what-if.ts'
import { RemovalTests } from './removal-tests.ts'
import type { TrialRunner } from './trial-runner.ts'

/** Which entries of a plan (its faults, operations and fixed delays) a failure needs. */
export interface Necessity {
  /** Names such as `fault#2`. */
  readonly necessary: ReadonlySet<string>
  /** Faults, lost and late messages included, that can all be removed at once. */
  readonly unnecessary: readonly string[]
  /** Faults that can each be removed alone, but not together with `unnecessary`. */
  readonly replaceable: readonly string[]
  /** Whether the tests of faults were cut short. None then counts as replaceable. */
  readonly isStopped: boolean
  /** Whether there was time to test every fault, and none is replaceable. */
  readonly isComplete: boolean
}

/** A latency sampler maps a uniform 32-bit draw to a latency. */
const drawMax = 0xffff_ffff

/** Names the entries that are no faults, because they only fix a delay within its usual range. */
export function listTimingEntries(scenario: Scenario, plan: Plan): string[] {
  const { pin } = listScriptEntries(plan)
  const { links } = new FaultModel(scenario)
  const isUsual = ({ from, to, arrivals, damage, fails }: Pin) => {
    const behaviour = links.getBehaviour({ from, to }, [])
    return !damage && !fails && arrivals.length === 1 && arrivals[0]! <= behaviour.latency(drawMax)
  }
  return [
    ...listNames(plan, 'pin').filter((_, index) => isUsual(pin[index]!)),
    ...listNames(plan, 'timer'),
  ]
}

/** Names the faults of a plan, which include lost, late and duplicated messages. */
export function listFaultEntries(scenario: Scenario, plan: Plan): string[] {
  const timing = new Set(listTimingEntries(scenario, plan))
  return listNames(plan, 'condition', 'fault', 'pin').filter((name) => !timing.has(name))
}

/**
 * Finds the plan's entries (such as `fault#2`) without which the property holds, by removing each
 * in turn and rerunning.
 * @param isShortened A shortened run has many entries that fix its timing, which are not tested.
 */
export function findNecessaryEntries(
  scenario: Scenario,
  plan: Plan,
  isShortened: boolean,
  trials: TrialRunner,
  stop: () => boolean,
): Necessity {
  const names = listNames(plan, 'operation', 'condition', 'fault', 'pin', 'timer')
  // The failing run sets the event limit of the others, any of which may be a livelock.
  if (names.length > 0 && !stop()) trials.fails(plan)
  const timing = new Set(listTimingEntries(scenario, plan))
  const { pin } = listScriptEntries(plan)
  const run = pin.length > 1 && !stop() ? trials.run(plan, { recordSent: true }) : null
  const outcomes = listPinOutcomes(plan, run)
  const ordered = orderEntries(plan, outcomes)
  const faults = ordered.filter((name) => !timing.has(name))
  const lossesByLink = isShortened ? groupLosses(outcomes, timing) : []

  const tests = new RemovalTests((without) => failsWithout(scenario, plan, without, trials), stop)
  const { removable, unnecessary } = tests.classifyFaults(faults, lossesByLink)
  const isComplete = tests.necessary.size + unnecessary.length === faults.length
  const isStopped = !isComplete && stop()
  // Time may run out. Operations matter least.
  if (!isShortened) tests.removeEach(ordered.filter((name) => timing.has(name)))
  tests.removeEach(listNames(plan, 'operation'))

  // A stored plan may pin a message that is never sent, which is no fault.
  const unused = outcomes.filter(({ isUnused }) => isUnused).map(({ name }) => name)
  return {
    necessary: new Set(names.filter((name) => tests.necessary.has(name))),
    unnecessary: unnecessary.filter((name) => !unused.includes(name)),
    replaceable: isStopped ? [] : removable.filter((name) => !unnecessary.includes(name)),
    isStopped,
    isComplete,
  }
}

/** Whether a plan still fails without the named entries. */
export function failsWithout(
  scenario: Scenario,
  plan: Plan,
  without: readonly string[],
  trials: TrialRunner,
): boolean {
  return trials.fails(applyWhatIf(scenario, plan, { without, inject: [] }))
}

/** Names all entries but the operations, in the order in which they are tested. */
function orderEntries(plan: Plan, outcomes: readonly PinOutcome[]): string[] {
  return [
    ...listNames(plan, 'condition', 'fault'),
    // Among hundreds of pins, an early one is often needed only because it changes the rest of the run.
    ...sortBy(outcomes, ({ at }) => -at).map(({ name }) => name),
    ...listNames(plan, 'timer'),
  ]
}

/** Names the lost messages of each link. */
function groupLosses(outcomes: readonly PinOutcome[], timing: ReadonlySet<string>): string[][] {
  const losses = outcomes.filter(({ name, arrives }) => !arrives && !timing.has(name))
  return [...groupBy(losses, ({ link }) => link).values()].map((all) => all.map(({ name }) => name))
}

export function listNames(plan: Plan, ...kinds: (keyof ScriptEntries)[]): string[] {
  const entries = listScriptEntries(plan)
  return kinds.flatMap((kind) => entries[kind].map((_, index) => `${kind}#${index + 1}`))
}

interface PinOutcome {
  readonly name: string
  readonly link: string
  /** When it last acts in the run: the arrival of its message, or its loss. */
  readonly at: Micros
  readonly arrives: boolean
  readonly isUnused: boolean
}

function listPinOutcomes(plan: Plan, run: Run | null): PinOutcome[] {
  const identify = ({ from, to, nth, over }: Pin) => `${from} ${to} ${nth} ${over}`
  const sent = new Map(run?.sent?.map((each) => [identify(each), each]))
  return listScriptEntries(plan).pin.map((pin, index) => {
    const { at = 0, arrivals = [] } = sent.get(identify(pin)) ?? {}
    const delays = arrivals.filter((delay) => at + delay <= run!.endedAt)
    return {
      name: `pin#${index + 1}`,
      link: `${pin.from} ${pin.to}`,
      at: at + Math.max(0, ...delays),
      arrives: delays.length > 0,
      isUnused: run !== null && !sent.has(identify(pin)),
    }
  })
}
