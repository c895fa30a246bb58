// Says which faults a failure needs. A plan also has entries that are no faults: they fix a delay
// within its usual range, or lose a message only to shorten the run.

import { groupBy } from '../../simulator/data/collections.ts'
import { joinPhrases } from '../../simulator/data/format.ts'
import { describeFault, describeTimedFault } from '../../simulator/faults/describe.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import { pluralize } from '../../simulator/kernel/number-format.ts'
import { formatTime } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { describeCondition, describePin, listScriptEntries } from '../plans/script.ts'
import type { Necessity } from '../trials/necessity.ts'
import type { Analysis } from './analysis.ts'
import type { Send } from './effect-recorder.ts'
import { formatCountRemark, formatRoundedTime, truncateLine } from './event-text.ts'
import { isFaultStep, isFaulty, isLost, type StepGraph } from './timeline/steps.ts'

interface PlannedFault {
  readonly name: string
  readonly text: string
  /** The one message that it affects. Those that never arrive are grouped. */
  readonly send?: Send | undefined
}

interface NeededFaults {
  readonly text: string
  /** The entries of the script that `text` names only by number; `null` if it omits a needed fault. */
  readonly referenced: readonly string[] | null
}

const faultsNamedMax = 12
const timingsNamedMax = 3

export function describeNeededFaults(
  scenario: Scenario,
  plan: Plan,
  analysis: Analysis,
  { isComplete, isStopped }: Pick<Necessity, 'isComplete' | 'isStopped'>,
): NeededFaults {
  const { graph } = analysis
  const { necessary, harmless } = analysis.findings
  const faults = listFaults(scenario, plan, analysis).filter(({ name }) => !harmless.has(name))
  const isRandom = !plan.network
  // A delay within its usual range is no fault, but the failure may need it all the same.
  const timings = [...necessary].filter((name) => harmless.has(name))
  const referenced = timings.length > timingsNamedMax ? [] : timings
  const entries = joinPhrases(referenced) || `${timings.length} messages and timers`
  const timing = timings.length > 0 ? ` It depends on the timing of ${entries}.` : ''
  if (faults.length === 0) {
    if (graph.steps.some(isFaultStep))
      return { text: `It needs no fault besides those that the code injects.${timing}`, referenced }
    const hasLosses = isRandom && graph.steps.some((step) => isFaulty(step, harmless))
    const besides = hasLosses ? " besides the network's timing and losses" : ''
    return { text: `It needs no fault${besides}.${timing}`, referenced }
  }
  const needed = faults.filter(({ name }) => necessary.has(name))
  const periods = findLossPeriods(graph)
  const groups = groupBy(needed, ({ name, send }) => (send && periods.get(send)) ?? name)
  const phrases = [...groups.values()].map((group) => describeGroup(group, graph))
  if (phrases.length === 0) {
    const text = isStopped
      ? 'Time ran out before any fault was shown to be necessary; a larger budget, as in `lightcone explain --budget 5m`, may find out.'
      : `No single fault or delay of the counterexample is necessary; they ${isComplete ? 'may only change the timing' : 'replace each other'}.`
    return { text, referenced: null }
  }
  const { length } = phrases.splice(faultsNamedMax)
  if (length > 0) phrases.push('and more')
  // Removing any fault changes the later draws of a random network, which may hide the failure.
  const caveat = isRandom ? ' A fault may matter only because it shifts random message delays.' : ''
  // Each was shown to be needed among the others. Another run may fail with fewer.
  const count = `${isComplete ? '' : 'at least '}${pluralize(groups.size, 'fault')}`
  const text = `This run needs ${count}: ${phrases.join('; ')}.${timing}${caveat}`
  return { text, referenced: length > 0 || !isComplete ? null : referenced }
}

/** The model checker lets a timer fire at any time, and its plans keep that. */
export function describeUnusualTimers({ graph }: Analysis): string {
  const unusual = graph.steps.flatMap(({ event, timersSet }) =>
    timersSet
      .filter(({ isOutOfRange }) => isOutOfRange)
      .map(({ label }) => `${label} at ${event.node}`),
  )
  const names = [...new Set(unusual)].join(', ')
  return (
    names && ` Some timers are earlier or later than they were set for: ${truncateLine(names)}.`
  )
}

/**
 * Maps each message that never arrives to the first of its period. A period ends when its link
 * delivers a later message of the type that it lost last, or loses next.
 */
function findLossPeriods(graph: StepGraph): Map<Send, Send> {
  const periods = new Map<Send, Send>()
  const all = graph.steps.flatMap(({ sends }) => sends).filter(({ to }) => to !== null)
  for (const sends of groupBy(all, ({ from, to }) => `${from} ${to}`).values()) {
    const delivered = new Set<string>()
    let last: Send | undefined
    for (const send of sends)
      if (isLost(send, graph) || !graph.outcomes.has(send)) {
        const hasRecovered = [last, send].some((each) => !each || delivered.has(each.message.type))
        periods.set(send, hasRecovered ? send : periods.get(last!)!)
        last = send
        delivered.clear()
      } else delivered.add(send.message.type)
  }
  return periods
}

/** Describes one fault, or the losses of one link in one period. */
function describeGroup(faults: readonly PlannedFault[], graph: StepGraph): string {
  if (faults.length === 1) return faults[0]!.text
  const losses = faults.map(({ send }) => send!).sort((a, b) => a.at - b.at)
  const [first, last] = [losses[0]!, losses.at(-1)!]
  const noun = losses.every((send) => isLost(send, graph)) ? 'losses' : 'undelivered messages'
  const types = [...new Set(losses.map(({ message }) => message.type))]
  const period = [...new Set([first.at, last.at].map(formatRoundedTime))].join(' to ')
  return `${losses.length} ${noun} on ${first.from} → ${first.to} (${types.join(', ')}; ${period})`
}

/** Describes a plan's faults and pins by what they did in the run. */
function listFaults(scenario: Scenario, plan: Plan, { graph }: Analysis): PlannedFault[] {
  const { condition, fault, pin } = listScriptEntries(plan)
  const findStep = (name: string) =>
    graph.steps.find(({ scriptEntries }) => scriptEntries.includes(name))
  const findDropped = (by: Fault) =>
    by.type === 'call' && by.action.type === 'drop'
      ? graph.steps.find(({ origin }) => origin?.hitBy === by)?.origin
      : undefined
  return [
    ...condition.map((source, index) => {
      const name = `condition#${index + 1}`
      const step = findStep(name)
      if (step === undefined) return { name, text: describeCondition(scenario, source) }
      const { at, detail } = step.fault ?? step.event
      return {
        name,
        text: `at ${formatTime(at)} ${describeFault(detail as Fault)}${formatCountRemark(detail as Fault)}`,
      }
    }),
    ...fault.map((timed, index) => ({
      name: `fault#${index + 1}`,
      text: describeTimedFault(timed) + formatCountRemark(timed.fault),
      send: findDropped(timed.fault),
    })),
    ...pin.map((entry, index) => {
      const name = `pin#${index + 1}`
      // A message that is still in flight is attributed to its sender, whose message is another.
      const step = findStep(name)
      const inFlight = step?.sends.filter(
        (send) => send.to === entry.to && !graph.outcomes.has(send),
      )
      const isCertain = new Set(inFlight?.map(({ message }) => message.type)).size === 1
      const held = isCertain ? inFlight![0] : undefined
      const send = step?.event.node === entry.to ? step.origin : held
      return { name, text: describePin(entry, send?.message.type), send }
    }),
  ]
}
