// Relation 4 for the steps of a report, which are compared with a plain run of its plan. A step has
// its values only as text, so those are read in the notation of docs/report-notation.md.

import { isDeepStrictEqual } from 'node:util'
import { type Explanation, type Scenario, Simulation } from 'lightcone'
import type { Journal } from '../../../../src/simulator/trace/journal.ts'
import { type Fields, mapValues } from '../generator/role.ts'
import { PrivateFields } from '../generator/state-layouts.ts'
import type { Alarms } from './alarm.ts'
import { withOwnProperty } from './seeds.ts'

type PrintedStep = Explanation['overview']['steps'][number]

/** What one event of the simulator did to the fields of all nodes. */
interface Transition {
  readonly before: Readonly<Record<string, Fields>>
  readonly after: Readonly<Record<string, Fields>>
}

const scalar = String.raw`(\d+|true|false|"[^"]*")`
const field = String.raw`(\w+)"?\]?`
const changePattern = new RegExp(`${field}: ${scalar} → ${scalar}`, 'g')
const valuePattern = new RegExp(`${field}: ${scalar}`, 'g')

const handlerEvents = ['deliver', 'timeout', 'boot', 'crash', 'synced', 'worked']

/** Lists the leaves of a state as JSON, by their last keys, which are unique in these protocols. */
function listLeaves(value: unknown, key = ''): [string, string][] {
  if (value instanceof PrivateFields) return listLeaves(value.getFields())
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return [[key, JSON.stringify(value)]]
  if (key === 'parts') return listNestedStates(value).flatMap((state) => listLeaves(state))
  const entries = value instanceof Map ? [...value] : Object.entries(value)
  return entries.flatMap(([name, inner]) => listLeaves(inner, name))
}

/** Leaves out the keyed timers and the creation argument, which are stored beside each state. */
function listNestedStates(parts: object): unknown[] {
  return Object.values(parts)
    .flatMap((instances) => Object.values<{ state: unknown }>(instances))
    .map(({ state }) => state)
}

/** Returns the transitions by the index of their handler's entry in the journal. */
function recordTransitions(simulation: Simulation): Map<number, Transition> {
  const journal = simulation.journal!
  const takeSnapshot = () =>
    mapValues(simulation.states, (state) => Object.fromEntries(listLeaves(state)))
  const transitions = new Map<number, Transition>()
  let before = takeSnapshot()
  for (let hasMore = true; hasMore;) {
    const start = journal.length
    hasMore = simulation.step()
    const after = takeSnapshot()
    const handled = Array.from(
      { length: journal.length - start },
      (_, offset) => start + offset,
    ).filter((index) => handlerEvents.includes(journal.at(index)!.kind))
    // A node that resumes runs several handlers, between which its state cannot be read.
    if (handled.length === 1) transitions.set(handled[0]!, { before, after })
    before = after
  }
  return transitions
}

/** @param visibleFields The fields whose changes must be printed. */
export function* checkPrintedSteps(
  scenario: Scenario,
  report: Explanation,
  visibleFields: readonly string[],
): Alarms {
  const simulation = new Simulation(withOwnProperty(scenario), { plan: report.plan, record: true })
  const transitions = recordTransitions(simulation)
  const journal = simulation.journal!
  const { steps } = report.overview
  if (steps.some(({ at }, index) => at < (steps[index - 1]?.at ?? 0)))
    yield { name: 'the steps are out of order' }
  for (const step of steps.filter(({ kind }) => kind === 'step')) {
    yield* checkEvent(step, steps, journal)
    const transition = transitions.get(step.event)
    // A row for several steps sums up their changes.
    if (transition && countRepetitions(step) === 1)
      yield* checkValues(step, transition, journal, visibleFields)
  }
  const cause = [...journal].find(({ kind }) => kind === 'violation')?.cause ?? null
  const isShown = report.brief.steps.some(({ events }) => events.includes(cause!))
  if (scenario.holds[0]!.type === 'always' && cause !== null && !isShown)
    yield { name: 'the violating step is not printed' }
}

function countRepetitions({ text }: PrintedStep): number {
  return Number(/(\d+) (?:times|idle timeouts)/.exec(text)?.[1] ?? 1)
}

/** A row for the timeouts of several timers names its nodes only in its text. */
function isAtNode(step: PrintedStep, node: string | null): boolean {
  if (step.node !== null || !step.text.includes('idle timeouts')) return step.node === node
  return /\) at ([^,;]+)/.exec(step.text)?.[1] === node
}

function* checkEvent(step: PrintedStep, steps: readonly PrintedStep[], journal: Journal): Alarms {
  const detail = step.text
  const { at, node, peer, kind, cause } = journal.at(step.event)!
  if (at !== step.at || !isAtNode(step, node))
    yield { name: 'a printed step is not in the run', detail }
  const similar = [...journal].slice(step.event).filter((event) => event.kind === kind)
  if (similar.length < countRepetitions(step))
    yield { name: 'a step repeats less often than printed', detail }
  const [arrow] = step.arrows
  if (arrow === undefined) return
  if (arrow.from !== peer || arrow.to !== node || arrow.isLost !== (kind === 'lost'))
    yield { name: 'an arrow is not the message of its step', detail }
  const sender = steps[Number(/sent in step (\d+)/.exec(detail)?.[1]) - 1]
  const isSingle = sender && countRepetitions(sender) === 1 && sender.arrows.length <= 1
  // The cause of a replayed message is the attacker's fault, and not its sending.
  const isReplayed = cause !== null && journal.at(cause)!.kind === 'fault'
  if (isSingle && kind === 'deliver' && !isReplayed && sender.event !== cause)
    yield { name: 'a message was sent in another step', detail }
}

function* checkValues(
  { node, event, text }: PrintedStep,
  transition: Transition,
  journal: Journal,
  visibleFields: readonly string[],
): Alarms {
  const before = transition.before[node!] ?? {}
  const after = transition.after[node!] ?? {}
  const detail = { text, before, after }
  const [effects = '', given = ''] = text.split(/\bgiven /)
  if (effects.includes('changes nothing') && !isDeepStrictEqual(before, after))
    yield { name: 'a step that changes its state is said to change nothing', detail }
  for (const [, name = '', from, to] of effects.matchAll(changePattern))
    if (before[name] !== from || after[name] !== to)
      yield { name: 'a printed change is wrong', detail }
  for (const [, name = '', value] of given.matchAll(valuePattern))
    if (name in before && before[name] !== value) yield { name: 'a given value is wrong', detail }
  if (journal.at(event)!.kind === 'boot') return
  if (visibleFields.some((name) => before[name] !== after[name] && !effects.includes(name)))
    yield { name: 'a change is not printed', detail }
}
