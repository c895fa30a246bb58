import { fingerprint } from '../../data/fingerprint.ts'
import { formatValue } from '../../data/format.ts'
import type { ReadOperation } from '../formats/drains.ts'
import type { History } from '../history.ts'
import type { Judgement } from '../judgement.ts'

/** The reads of one set, in the order of their invocations, by the numbers of their operations. */
type Reads = number[]

/** What became of one element; reads are told by their places among those of its set. */
interface Element {
  readonly value: unknown
  readonly reads: Reads
  /** The operation that first showed that it is there, by its return: its add, or a read. */
  known: { readonly by: number; readonly at: number } | undefined
  lastPresent: number
  lastAbsent: number
}

const NEVER = -1

/**
 * What was added stays (Jepsen's `set-full`): an element is lost if it is known to have been there, and is missing from the
 * latest reads. One that was missing only for a while is stale, which is wrong where the set has to be linearizable. Elements
 * that nobody added may have been there before.
 */
export function checkSetFull(
  history: History<ReadOperation, unknown>,
  { linearizable = false }: { readonly linearizable?: boolean } = {},
): Judgement {
  const readsBySet = new Map<string, Reads>()
  const readsOf = ({ key }: ReadOperation): Reads => {
    const set = fingerprint(key ?? null)
    const known = readsBySet.get(set) ?? []
    readsBySet.set(set, known)
    return known
  }
  const idOf = ({ key }: ReadOperation, value: unknown) => fingerprint([key ?? null, value])
  const elements = new Map<string, Element>()
  for (const [by, { input, outcome, returned }] of history.entries()) {
    if (input.f === 'read' && outcome === 'ok') readsOf(input).push(by)
    if (input.f !== 'add') continue
    const known = outcome === 'ok' ? { by, at: returned! } : undefined
    const { value } = input
    elements.set(idOf(input, value), {
      value,
      reads: readsOf(input),
      known,
      lastPresent: NEVER,
      lastAbsent: NEVER,
    })
  }
  const duplicated = new Set<unknown>()
  for (const [place, by] of [...readsBySet.values()].flatMap((reads) => [...reads.entries()])) {
    const { input, output, returned } = history[by]!
    const seen = new Set<string>()
    for (const value of Array.isArray(output) ? output : []) {
      const id = idOf(input, value)
      if (seen.has(id)) duplicated.add(value)
      seen.add(id)
      const element = elements.get(id)
      if (element === undefined) continue
      if (element.known === undefined || returned! < element.known.at) element.known = { by, at: returned! }
      if (element.lastPresent < place - 1) element.lastAbsent = place - 1
      element.lastPresent = place
    }
  }
  for (const element of elements.values())
    if (element.lastPresent < element.reads.length - 1) element.lastAbsent = element.reads.length - 1

  /** Whether a read missed it that was invoked once it was known. */
  const isMissed = ({ known, lastAbsent, reads }: Element) =>
    known !== undefined && lastAbsent !== NEVER && history[reads[lastAbsent]!]!.invoked > known.at
  const missed = [...elements.values()].filter(isMissed)
  const lost = missed.filter(({ lastPresent, lastAbsent }) => lastPresent < lastAbsent)
  const stale = missed.filter(({ lastPresent, lastAbsent }) => lastPresent > lastAbsent)
  const stable = [...elements.values()].filter(({ lastPresent, lastAbsent }) => lastPresent > lastAbsent)
  const details = {
    added: elements.size,
    stable: stable.length,
    lost: lost.map(({ value }) => value),
    stale: stale.map(({ value }) => value),
    duplicated: [...duplicated],
  }

  const named = (operation: number) => `operation ${operation} (process ${history[operation]!.process})`
  const told = ({ value, known, lastAbsent, reads }: Element) =>
    `${formatValue(value)} was there when ${named(known!.by)} returned, but ${named(reads[lastAbsent]!)}, invoked later, did not read it.`
  const complaints = [
    ...(lost.length > 0
      ? [`Lost for good: ${lost.length} of ${elements.size} elements.`, ...lost.slice(0, 3).map(told)]
      : []),
    ...(linearizable && stale.length > 0
      ? [`Missing for a while: ${stale.length} of ${elements.size} elements.`, ...stale.slice(0, 3).map(told)]
      : []),
    ...(duplicated.size > 0 ? [`Read twice at once: ${formatValue([...duplicated].slice(0, 3))}.`] : []),
  ]
  if (complaints.length > 0) return { verdict: 'invalid', explanation: complaints.join('\n'), details }
  if (stable.length === 0)
    return {
      verdict: 'unknown',
      explanation: 'No read showed anything that was added, so this history could not have shown a loss.',
      details,
    }
  const explanation = `No element was lost; ${stable.length} of ${elements.size} were read to the end${stale.length > 0 ? `, ${stale.length} of them with delay` : ''}.`
  return { verdict: 'valid', explanation, details }
}
