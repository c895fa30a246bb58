// Explains a search that ran out of room, by naming the part of the state that took most values.

import { getOrCreate, groupBy, sortBy } from '../../../simulator/data/collections.ts'
import { stateFingerprint } from '../../../simulator/data/fingerprint.ts'
import { escapeControlCharacters } from '../../../simulator/data/format.ts'
import { classify, type Fields, isObject } from '../../../simulator/data/kind.ts'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { formatCount } from '../../../simulator/kernel/number-format.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { redelivers } from '../../../simulator/simulation/scenario/verify-bounds.ts'
import type { LocalState } from '../states/nodes/local-state.ts'
import type { TransitionSystem } from '../states/transition-system.ts'
import { adviseOnRetries } from './retries.ts'

interface Candidate {
  readonly subject: string
  /** The number of distinct values. */
  readonly count: number
  readonly message: string
}

/** The most node states, and the most messages, that are examined. */
const valuesMax = 100_000

/** Returns a note on the field with the most distinct values, unless none has changed. */
export function describeWidestField(system: TransitionSystem, scenario: Scenario): Diagnostic[] {
  const { ids, locals, envelopes } = system.local
  const byNode = groupBy(locals.values.slice(0, valuesMax), ({ node }) => node)
  const messages = envelopes.values.slice(0, valuesMax).map(({ message }) => message)
  const candidates = [
    ...[...byNode].flatMap(([node, states]) => listNodeCandidates(system, ids[node]!, states)),
    ...[...groupBy(messages, ({ type }) => type)].flatMap(([type, all]) =>
      findWidestField(type, all, 'the message field '),
    ),
    findLongestQueue(system, scenario),
  ]
  // The sort is stable, and the order of the tables depends on the number of threads.
  const byMessage = candidates.sort((a, b) => (a.message < b.message ? -1 : 1))
  const [{ subject, count, message }] = sortBy(byMessage, (each) => -each.count) as [Candidate]
  return count > 1 ? [{ code: 'many-values', subject, message }] : []
}

function listNodeCandidates(
  { local }: TransitionSystem,
  id: string,
  locals: readonly LocalState[],
): Candidate[] {
  const states = locals.map(({ state }) => state)
  const fields = findWidestField(id, states, '')
  const { run, loops } = local.getSpec(locals[0]!.node).definition
  if (run === null) return fields
  if (local.rules.isSet && local.envelopes.values.some(({ to }) => local.ids[to] === id)) {
    const message = `the inputs of ${id} have the most values (${formatCount(locals.length)}): this network delivers a message to a generator again and again; use network: 'unordered' with duplicates`
    return [...fields, { subject: id, count: locals.length, message }]
  }
  // A counter in the state makes the inputs differ too, and is then the better explanation.
  const count = new Set(locals.map(({ calls }) => calls)).size
  const generator = loops
    ? {
        count,
        message: `the call ids of ${id} have the most values (${formatCount(count)}): an id is not used again after a timeout, with duplicates, or if the receiver is a generator, reads ctx.caller or replies twice; bound the rounds, or use send and receive`,
      }
    : {
        count: locals.length > 4 * countDistinct(states) ? locals.length : 0,
        message: `the inputs of ${id} have the most values (${formatCount(locals.length)}): the state of run is all that it has received; write it as a loop, which forgets each round`,
      }
  return [...fields, { subject: id, ...generator }]
}

/** Descends into records as long as one of their fields has at least half of their values. */
function findWidestField(path: string, values: readonly unknown[], prefix: string): Candidate[] {
  const valuesByKey = new Map<string, unknown[]>()
  for (const value of values)
    if (isObject(value) && classify(value) === 'record')
      for (const [key, part] of Object.entries(value as Fields))
        getOrCreate(valuesByKey, key, () => []).push(part)
  return [...valuesByKey].flatMap(([key, parts]) => {
    const subject = `${path}.${escapeControlCharacters(key)}`
    const count = countDistinct(parts)
    const inner = findWidestField(subject, parts, prefix).filter((each) => 2 * each.count > count)
    const message = `${prefix}${subject} has the most values (${formatCount(count)}); if it grows for ever, bound it with verify.within, or leave it out if it is only a statistic`
    // A message usually copies a node's field, which wins a tie.
    return inner.length > 0 ? inner : { subject, count: prefix === '' ? count : count - 1, message }
  })
}

/** It names no node, because each thread knows only its own queues. */
function findLongestQueue({ configurations }: TransitionSystem, scenario: Scenario): Candidate {
  let longest = 0
  for (let id = 0; id < configurations.size; id++)
    if (configurations.messageCount(id) > configurations.messageCount(longest)) longest = id
  const alternative = redelivers(scenario.verify!) ? '' : `, or ${adviseOnRetries(scenario)}`
  return {
    subject: 'network',
    count: configurations.messageCount(longest) - 1,
    message: `the messages in flight have the most values, as they pile up; bound timeouts${alternative}`,
  }
}

function countDistinct(values: readonly unknown[]): number {
  return new Set(values.map((value) => stateFingerprint([value], () => 'a field'))).size
}
