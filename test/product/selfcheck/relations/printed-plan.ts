// Relation 4 for the plan of a report: it fails, the scenario allows it, and it needs what it says.

import {
  type Explanation,
  formatTime,
  ms,
  type Pin,
  type Plan,
  type Run,
  type Scenario,
} from 'lightcone'
import { mayCause } from '../generator/faults.ts'
import type { Specification } from '../generator/specification.ts'
import type { Alarms } from './alarm.ts'
import { fails, runProperty } from './seeds.ts'

/** No generated link is slower without a fault or a limit on its bandwidth. */
const latencyMax = ms(5)

const listPins = (plan: Plan) => plan.network?.pins ?? plan.pins ?? []

const isDisturbed = ({ arrivals, damage }: Pin) =>
  arrivals.length !== 1 || arrivals[0]! > latencyMax || damage !== undefined

/** Removes entries by their names in the report, such as `fault#2`. */
function removeEntries(plan: Plan, names: readonly string[]): Plan {
  const filter = <Entry>(kind: string, entries: readonly Entry[]) =>
    entries.filter((_, index) => !names.includes(`${kind}#${index + 1}`))
  const pins = filter('pin', listPins(plan))
  return {
    ...plan,
    faults: filter('fault', plan.faults),
    conditions: filter('condition', plan.conditions),
    timers: filter('timer', plan.timers ?? []),
    ...(plan.network ? { network: { ...plan.network, pins } } : { pins }),
  }
}

function listFaultEntries(plan: Plan): string[] {
  return [
    ...plan.faults.map((_, index) => `fault#${index + 1}`),
    ...plan.conditions.map((_, index) => `condition#${index + 1}`),
    ...listPins(plan).flatMap((pin, index) => (isDisturbed(pin) ? `pin#${index + 1}` : [])),
  ]
}

export function* checkPrintedPlan(scenario: Scenario, report: Explanation): Alarms {
  const { violation, necessary, after } = report
  const plan: Plan = JSON.parse(JSON.stringify(report.plan))
  const run = runProperty(scenario, { plan })
  if (run.violations[0]?.property !== violation.property) {
    yield { name: 'the printed plan does not fail' }
    return
  }
  if (run.hash !== report.hash || run.violations[0].at !== violation.at)
    yield { name: 'the printed plan gives another run' }
  if (after.faults !== plan.faults.length + plan.conditions.length)
    yield { name: 'the printed size is not that of the plan' }
  const entries = listFaultEntries(plan)
  const needed = entries.filter((name) => necessary.includes(name))
  for (const entry of necessary.filter((name) => !name.startsWith('operation')))
    if (fails(scenario, removeEntries(plan, [entry])))
      yield { name: 'the plan fails without a needed entry', detail: entry }
  // Only the sentence says whether the needed faults are all that the run needs.
  const sentence = report.summary[2]!.replace('may only change the timing', 'needs no fault')
  const [, count] = /needs (no|\d+) fault/.exec(sentence) ?? []
  if (count === undefined) return
  // Several losses may count as one fault.
  const countMin = needed.filter((name) => !name.startsWith('pin')).length
  const printed = count === 'no' ? 0 : Number(count)
  const countMax = necessary.filter((name) => /^(fault|condition|pin)/.test(name)).length
  if (printed < countMin || printed > countMax)
    yield { name: 'the report miscounts the needed faults' }
  const unneeded = entries.filter((name) => !necessary.includes(name))
  if (!fails(scenario, removeEntries(plan, unneeded)))
    yield { name: 'the plan needs more faults than the report says', detail: unneeded }
}

/** Checks some facts of each numbered line of the plan: its single nodes, and its main times. */
export function* checkScript({ plan, scriptLines }: Explanation): Alarms {
  const entries = {
    fault: plan.faults
      .toSorted((a, b) => a.at - b.at)
      .map(({ at, fault }) => [at > 0 && formatTime(at), 'node' in fault && fault.node]),
    pin: listPins(plan).map((pin) =>
      pin.fails ? [pin.to] : [pin.from, pin.to, `#${pin.nth}`, ...pin.arrivals.map(formatTime)],
    ),
    timer: (plan.timers ?? []).map(({ node, timer, after }) => [node, timer, formatTime(after)]),
  }
  for (const [kind, all] of Object.entries(entries))
    for (const [index, facts] of all.entries()) {
      const line = scriptLines.find(({ name }) => name === `${kind}#${index + 1}`)
      const words = facts.filter((fact) => typeof fact === 'string')
      const inOrder = new RegExp(words.map((word) => ` ${word.replace('.', '\\.')}\\b`).join('.*'))
      if (line === undefined || !inOrder.test(line.text))
        yield { name: 'a line of the plan misstates its entry', detail: [line, facts] }
    }
}

/** Shrinking may use only what the scenario allows. */
export function* checkAllowedPlan(
  { faults }: Specification,
  scenario: Scenario,
  { plan }: Explanation,
): Alarms {
  const run = runProperty(scenario, { plan, recordSent: true })
  const pins = listPins(plan).filter(({ over }) => over === undefined)
  const mayLose = mayCause(faults, 'loss') || mayCause(faults, 'crash')
  const mayDelay = mayCause(faults, 'delay') || Boolean(scenario.network.bandwidth)
  const mayDuplicate = mayCause(faults, 'duplicate')
  const departures = {
    'a loss': !mayLose && pins.some(({ arrivals }) => arrivals.length === 0),
    'a duplicate': !mayDuplicate && pins.some(({ arrivals }) => arrivals.length > 1),
    'a delay': !mayDelay && pins.some(({ arrivals }) => arrivals[0]! > latencyMax),
    'a reordering':
      scenario.network.order === 'fifo' && !mayCause(faults, 'delay') && isReordered(run),
    'a fault after healAt': plan.faults.some(({ at }) => at > (scenario.healAt ?? Infinity)),
  }
  for (const [departure, occurs] of Object.entries(departures))
    if (occurs) yield { name: `shrinking adds ${departure} that the scenario does not allow` }
}

function isReordered({ sent = [] }: Run): boolean {
  const latestArrivals = new Map<string, number>()
  return sent.some(({ from, to, at, arrivals: [delay] }) => {
    if (delay === undefined) return false
    const previous = latestArrivals.get(`${from} ${to}`) ?? 0
    latestArrivals.set(`${from} ${to}`, at + delay)
    return at + delay < previous
  })
}
