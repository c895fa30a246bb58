import type { ParsedInput } from '../../checkers/formats/drains.ts'
import { type History, nameOperation } from '../../checkers/history.ts'
import { getOrCreate } from '../../data/collections.ts'
import { fingerprint } from '../../data/fingerprint.ts'
import { formatValue } from '../../data/format.ts'
import type { HistoryVerdict } from '../history/history-property.ts'

/** The history indices of one set's reads, in invocation order. */
type Reads = number[]

/** The observations of one element. `lastPresent` and `lastAbsent` are indices into `reads`. */
interface Element {
  readonly value: unknown
  readonly reads: Reads
  /** The position of the first invocation of an add that did not fail. */
  addedAt: number
  /**
   * The earliest-returning operation that proves the element is present (its add, or a read), and
   * the position of its return. Both are `INITIALLY` for an initial element.
   */
  known: { readonly operationIndex: number; readonly returnPosition: number } | undefined
  lastPresent: number
  lastAbsent: number
}

const NEVER = -1
const INITIALLY = -1

/**
 * Jepsen's `set-full` checker. An element is lost if it was known to be present and is missing from
 * the final reads. It is stale if it was missing only temporarily, which is an error only for a
 * linearizable set. Unless `initial` lists the initial contents, an element that is read without an
 * add that could explain it makes the verdict unknown.
 */
export function checkSetFull(
  history: History<ParsedInput, unknown>,
  {
    linearizable = false,
    initial,
  }: { readonly linearizable?: boolean; readonly initial?: readonly unknown[] | undefined } = {},
): HistoryVerdict {
  const readsBySet = new Map<string, Reads>()
  const getReads = ({ key }: ParsedInput): Reads =>
    getOrCreate(readsBySet, fingerprint(key ?? null), () => [])
  const toElementId = ({ key }: ParsedInput, value: unknown) => fingerprint([key ?? null, value])
  const elements = new Map<string, Element>()
  const getElement = (input: ParsedInput, value: unknown) =>
    getOrCreate(elements, toElementId(input, value), () => ({
      value,
      reads: getReads(input),
      addedAt: Infinity,
      known: undefined,
      lastPresent: NEVER,
      lastAbsent: NEVER,
    }))
  for (const [operationIndex, { input, outcome, invoked, returned }] of history.entries()) {
    if (input.f === 'read' && outcome === 'ok') {
      getReads(input).push(operationIndex)
      for (const value of initial ?? []) {
        const element = getElement(input, value)
        element.addedAt = INITIALLY
        element.known = { operationIndex: INITIALLY, returnPosition: INITIALLY }
      }
    }
    if (input.f !== 'add') continue
    // A retry adds the value again; the earliest acknowledgement counts.
    const element = getElement(input, input.value)
    if (outcome !== 'failed') element.addedAt = Math.min(element.addedAt, invoked)
    if (outcome === 'ok' && returned! < (element.known?.returnPosition ?? Infinity))
      element.known = { operationIndex, returnPosition: returned! }
  }
  const duplicated = new Set<unknown>()
  const neverAdded = new Map<string, unknown>()
  for (const [readIndex, operationIndex] of [...readsBySet.values()].flatMap((reads) => [
    ...reads.entries(),
  ])) {
    const { input, output, returned } = history[operationIndex]!
    const seen = new Set<string>()
    for (const value of Array.isArray(output) ? output : []) {
      const id = toElementId(input, value)
      if (seen.has(id)) duplicated.add(value)
      seen.add(id)
      const element = elements.get(id)
      if (element === undefined || returned! < element.addedAt) neverAdded.set(id, value)
      if (element === undefined) continue
      if (element.known === undefined || returned! < element.known.returnPosition)
        element.known = { operationIndex, returnPosition: returned! }
      if (element.lastPresent < readIndex - 1) element.lastAbsent = readIndex - 1
      element.lastPresent = readIndex
    }
  }
  for (const element of elements.values())
    if (element.lastPresent < element.reads.length - 1)
      element.lastAbsent = element.reads.length - 1

  /** Whether a read invoked after the element was known to be present did not return it. */
  const isMissed = ({ known, lastAbsent, reads }: Element) =>
    known !== undefined &&
    lastAbsent !== NEVER &&
    history[reads[lastAbsent]!]!.invoked > known.returnPosition
  const missed = [...elements.values()].filter(isMissed)
  const lost = missed.filter(({ lastPresent, lastAbsent }) => lastPresent < lastAbsent)
  const stale = missed.filter(({ lastPresent, lastAbsent }) => lastPresent > lastAbsent)
  const stable = [...elements.values()].filter(
    ({ lastPresent, lastAbsent }) => lastPresent > lastAbsent,
  )
  const details = {
    added: elements.size,
    stable: stable.length,
    lost: lost.map(({ value }) => value),
    stale: stale.map(({ value }) => value),
    duplicated: [...duplicated],
  }

  const describeMiss = ({ value, known, lastAbsent, reads }: Element) =>
    `${formatValue(value)} was there ${known!.operationIndex === INITIALLY ? 'at the start' : `when ${nameOperation(history, known!.operationIndex)} returned`}, but ${nameOperation(history, reads[lastAbsent]!)}, invoked later, did not read it.`
  const errors: string[] = []
  const reportMisses = (heading: string, found: readonly Element[]) => {
    if (found.length > 0)
      errors.push(
        `${heading}: ${found.length} of ${elements.size} elements.`,
        ...found.slice(0, 3).map(describeMiss),
      )
  }
  reportMisses('Permanently lost', lost)
  if (linearizable) reportMisses('Missing for a while', stale)
  if (duplicated.size > 0)
    errors.push(`Duplicated within one read: ${formatValue([...duplicated].slice(0, 3))}.`)
  const neverAddedText = formatValue([...neverAdded.values()].slice(0, 3))
  if (neverAdded.size > 0 && initial !== undefined)
    errors.push(`Read, but not added by then: ${neverAddedText}.`)
  if (errors.length > 0) return { verdict: 'invalid', explanation: errors.join('\n'), details }
  if (neverAdded.size > 0)
    return {
      verdict: 'unknown',
      explanation: `Reads show elements that no one had added (${neverAddedText}), which is an error unless they are the initial elements. State those with --initial, which is nil for an empty set.`,
      details,
    }
  if (stable.length === 0)
    return {
      verdict: 'unknown',
      explanation:
        'No read showed anything that was added, so this history could not have shown a loss.',
      details,
    }
  const explanation = `No element was lost; ${stable.length} of ${elements.size} were read to the end${stale.length > 0 ? `, ${stale.length} of them with delay` : ''}.`
  return { verdict: 'valid', explanation, details }
}
