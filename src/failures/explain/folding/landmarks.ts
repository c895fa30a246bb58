// Finds the rows that are printed although an earlier row has their kind. Each is found by an exact
// test.

import type { Change } from '../../../simulator/data/change.ts'
import { groupBy } from '../../../simulator/data/collections.ts'
import type { Analysis } from '../analysis.ts'
import { findChangedCalls } from '../summary/baseline.ts'
import { listOwnSteps, type Row } from '../summary/row.ts'
import { isDuplicate, listChangedPaths, type Step, WriterIndex } from '../timeline/steps.ts'
import { findRacingStatements } from '../transactions.ts'
import { findEqualRequests, findExceptions } from './exceptions.ts'

/** How many of the calls that overtake a delayed one are printed, at each end of the delay. */
const overtakersAtEachEnd = 4

/** Whether a row reports a fault or its end, as opposed to a further effect of it. */
export function isFaultRow(row: Row): boolean {
  return row.kind === 'fault' || row.standsForFault === true
}

/** Whether a row is a fault, or is named by the violation. Such a row is never folded. */
export function isEssential(row: Row, { required }: Analysis): boolean {
  if (isFaultRow(row)) return true
  const steps = row.kind === 'operation' ? row.steps : listOwnSteps(row)
  // Operations that begin in one step end in different ones.
  const end = row.carries?.steps.slice(-1) ?? []
  return [...steps, ...end].some((step) => required.get(step)?.some((reason) => reason !== 'fault'))
}

/**
 * Returns sets of rows, each of which is printed if it still fits.
 * @param kinds The same rows, by kind.
 */
export function listLandmarks(
  rows: readonly Row[],
  kinds: readonly (readonly Row[])[],
  analysis: Analysis,
): Row[][] {
  const racing = findRacingStatements(analysis.calls)
  const changed = findChangedCalls(analysis)
  const lastExchange = analysis.findings.isLiveness ? new Set() : findLastExchange(rows, analysis)
  const isInLastExchange = (row: Row) => listOwnSteps(row).some((step) => lastExchange.has(step))
  const firstFault = rows.find(({ isFault }) => isFault)?.event ?? Infinity
  const firsts = kinds.map(([first]) => first!)
  const ends = new Set([...firsts, ...kinds.map((kind) => kind.at(-1)!)])
  return [
    ...[...ends].map((row) => listOverwritten(row, rows)),
    rows.filter(({ call }) => call !== undefined && racing.has(call)),
    kinds.flatMap((kind) => kind.findLast(isInLastExchange) ?? []),
    listPredecessors(
      firsts.filter(({ isFault }) => isFault),
      rows,
    ),
    ...firsts.map((row) => listOvertakers(row, rows)),
    kinds.flatMap((kind) => kind.find(({ call, event }) => call && event > firstFault) ?? []),
    listFirstOverlap(rows),
    ...findEqualRequests(rows),
    ...kinds.map((kind) => findExceptions(kind, changed)),
    ...kinds.map(listLastTransitions),
  ]
}

/** Returns the step of the last row, the one that sent its message, and so on. */
function findLastExchange(rows: readonly Row[], { graph, findings }: Analysis): Set<Step> {
  const exchange = new Set<Step>()
  let step = rows.findLast(({ steps }) => steps.length > 0)?.steps.at(-1)
  // What happens to come last before an assertion has not led to it.
  const isCheckedLater = findings.isLiveness || findings.offendingOperations.length > 0
  if (!isCheckedLater && step?.event.at !== graph.steps.at(-1)!.event.at) return exchange
  for (; step; step = step.sender) exchange.add(step)
  return exchange
}

/** Lists the reads and writes of a lost update. */
function listOverwritten({ call, overwrites }: Row, rows: readonly Row[]): Row[] {
  if (overwrites === undefined) return []
  const calls = [call, overwrites.write, ...overwrites.reads]
  return rows.filter((row) => calls.includes(row.call))
}

/** Lists the first copy of each message that a fault hit, and the last writes of what it changes. */
function listPredecessors(hit: readonly Row[], rows: readonly Row[]): Row[] {
  const hitSteps = new Set(hit.flatMap(listOwnSteps).filter(({ origin }) => origin))
  if (hitSteps.size === 0) return []
  const writers = new WriterIndex()
  const found = new Set<Step | undefined>()
  for (const step of rows.flatMap(listOwnSteps)) {
    if (hitSteps.has(step) && step.changes.length > 0) {
      if (isDuplicate(step)) found.add(step.firstDelivery)
      for (const path of listChangedPaths(step)) found.add(writers.find(step.event.node, path))
    }
    writers.add(step)
  }
  return rows.filter((row) => listOwnSteps(row).some((step) => found.has(step)))
}

/** Lists the first and the last distinct calls that a recipient runs while a delayed call is open. */
function listOvertakers({ call: delayed, isFault }: Row, rows: readonly Row[]): Row[] {
  const end = delayed?.reply?.deliveredIn
  if (!isFault || !end || delayed.isHandshake) return []
  const overtakers = rows.filter(
    ({ call, event }) =>
      call !== delayed && call?.to === delayed.to && delayed.request.sentIn! < event && event < end,
  )
  const distinct = [...groupBy(overtakers, ({ contents }) => contents).values()].map(([it]) => it!)
  return [...distinct.slice(0, overtakersAtEachEnd), ...distinct.slice(-overtakersAtEachEnd)]
}

/** Lists the first call on which its recipient still works when another arrives, and that other. */
function listFirstOverlap(rows: readonly Row[]): Row[] {
  const latest = new Map<string, Row>()
  for (const row of rows) {
    if (!row.call?.reply || row.isBackground) continue
    const previous = latest.get(row.call.to)
    if (previous && row.event < previous.call!.reply!.sentIn!) return [previous, row]
    latest.set(row.call.to, row)
  }
  return []
}

/** A change between two words is no counter, so this lists each node's last. */
function listLastTransitions(kind: readonly Row[]): Row[] {
  const isTransition = listOwnSteps(kind[0]!).some(({ changes }) => changes.some(isBetweenWords))
  return isTransition ? [...new Map(kind.map((row) => [row.node, row])).values()] : []
}

function isBetweenWords({ before, after }: Change): boolean {
  return [before, after].every(
    (value) => typeof value === 'boolean' || (typeof value === 'string' && !/\d/.test(value)),
  )
}
