// Finds the exchange that repeats in a run that makes no progress. A step recurs if its node keeps
// handling the same timer or the same type of message from the same peer, with the same kind of
// effects, until the run ends. One round is selected by following messages from a recurring step, so
// each printed message was really sent by the printed step before it.

import { groupBy, sortBy } from '../../../simulator/data/collections.ts'
import { joinPhrases } from '../../../simulator/data/format.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { formatPath, listStateChanges } from '../../../simulator/trace/state-changes.ts'
import type { Analysis } from '../analysis.ts'
import { getMessage } from '../effect-recorder.ts'
import { formatRoundedTime } from '../event-text.ts'
import { listEnclosingPaths } from '../read-tracker.ts'
import { createHeartbeatTest, createStuckTest, isRecurring } from '../timeline/anchors.ts'
import {
  getDeparture,
  hasEffect,
  isIdleTimer,
  isRouting,
  listChangedPaths,
  type Step,
} from '../timeline/steps.ts'
import { isMarked } from './departure-rows.ts'
import type { Row } from './row.ts'
import { createStepRow } from './step-rows.ts'

export interface Livelock {
  /** One round of the exchange. */
  readonly rows: readonly Row[]
  /** The steps of `rows`, and the repetitions that these count. */
  readonly shown: readonly Step[]
}

/** The repetitions of a step. */
interface Series {
  readonly steps: readonly Step[]
  /** The fields in which their messages differ. */
  readonly varying: readonly string[]
  /** Equal for the same step with another peer. */
  readonly key: string
}

const recurringKinds: ReadonlySet<string> = new Set(['deliver', 'lost', 'timeout', 'worked'])
const fieldsListedMax = 4

export function findLivelock(analysis: Analysis, rowsMax: number): Livelock {
  const { steps, outcomes } = analysis.graph
  const seriesByStep = findSeries(steps)
  const isStuck = createStuckTest(analysis.findings)
  const jobs = groupBy(
    steps.filter(({ event }) => event.kind === 'worked'),
    ({ event }) => event.cause,
  )
  const followed = new Set<Series>()
  const follow = (step: Step): Step[] => {
    const series = seriesByStep.get(step)
    if (series === undefined || followed.has(series)) return []
    followed.add(series)
    const deliveries = step.sends.flatMap((send) => outcomes.get(send) ?? [])
    return [step, ...followAll([...deliveries, ...(jobs.get(step.event.index) ?? [])])]
  }
  // The same exchange with another peer is omitted only as a whole, so that none has a gap. That
  // of a stuck node is the one to stay.
  const followAll = (starts: readonly Step[]): Step[] => {
    const keys = new Set<string>()
    const exchanges = sortBy(starts.map(follow), (exchange) => Number(!exchange.some(isStuck)))
    return exchanges.flatMap((exchange) => {
      const { size } = keys
      for (const step of exchange) keys.add(seriesByStep.get(step)!.key)
      return keys.size > size ? exchange : []
    })
  }
  const starts = steps.filter((step) => seriesByStep.has(step) && !isIdleTimer(step))
  const round = followAll(sortBy(starts, ({ event }) => Number(event.kind !== 'timeout')))
  const messages = round.filter(({ origin }) => origin !== undefined)
  const isIdle =
    messages.length > 0 && messages.every(createHeartbeatTest(steps, analysis.findings))
  if (isIdle) return { rows: [], shown: [] }
  const all = omitHealthyExchanges(round, analysis)
    .filter((step) => !isRouting(step))
    .map((step) => createStepRow([step], analysis, describeSeries(step, seriesByStep.get(step)!)))
  const rows = sortBy(all, (row) => (isMarked(row) ? -1 : Number(!row.steps.some(isStuck)))).slice(
    0,
    rowsMax,
  )
  return {
    rows,
    shown: rows.flatMap(({ steps: [step] }) => listRepetitions(step!, seriesByStep.get(step!)!)),
  }
}

/**
 * Omits the exchanges of a stuck node's healthy peers, unless they affect one of its own, as the renewal
 * of a lock does. Those of other nodes stay: a server may be retrying on behalf of the stuck node.
 */
function omitHealthyExchanges(round: Step[], { findings, nodes }: Analysis): Step[] {
  const { propertyReads } = findings
  const stuck = round.filter(createStuckTest(findings))
  if (propertyReads.stuckNodes.length === 0 || stuck.length === 0) return round
  const listChain = (step: Step | undefined): Step[] =>
    step && round.includes(step) ? [...listChain(step.sender), step] : []
  const isRelevant = (chain: readonly Step[]) =>
    getDeparture(chain.at(-1)!) !== undefined ||
    stuck.some((step) => chain.includes(step) || mayAffect(chain.at(-1)!, step))
  const chains = round.map(listChain)
  const relevant = new Set(chains.filter(isRelevant).flat())
  const involved = new Set([...relevant].map(({ event }) => event.node))
  const getKind = (node: string | null) => nodes.find(({ id }) => id === node)?.definition
  const stuckKinds = propertyReads.stuckNodes.map(getKind)
  const isHealthy = ({ event: { node } }: Step) =>
    !involved.has(node) && stuckKinds.includes(getKind(node))
  const healthy = chains.filter((chain) => chain.some(isHealthy)).flat()
  return round.filter((step) => relevant.has(step) || !healthy.includes(step))
}

/** Whether a step changes a timer at another step's node, or a field that the other may read. */
function mayAffect(step: Step, { event, reads }: Step): boolean {
  if (step.event.node !== event.node) return false
  if (reads === undefined || step.timersSet.length + step.timersCancelled.length > 0) return true
  const overlaps = (a: string, b: string) =>
    listEnclosingPaths(a).includes(b) || listEnclosingPaths(b).includes(a)
  return listChangedPaths(step).some((path) =>
    [...reads.keys()].some((read) => overlaps(path, read)),
  )
}

/** Returns the repetitions of each step in the second half of the time after the last fault. */
function findSeries(steps: readonly Step[]): Map<Step, Series> {
  const end = steps.at(-1)!.event.at
  const lastFault = steps.findLast(({ event }) =>
    ['fault', 'fault-end', 'boot'].includes(event.kind),
  )
  const start = ((lastFault?.event.at ?? 0) + end) / 2
  const groups = groupBy(
    steps.filter(({ event }) => event.at >= start && recurringKinds.has(event.kind)),
    ({ event, shape }) => `${event.peer} ${event.node} ${shape}`,
  )
  const recurring = [...groups.values()]
    .filter((series) => isRecurring(series, end))
    .map(createSeries)
  return new Map(recurring.flatMap((series) => series.steps.map((step) => [step, series] as const)))
}

function createSeries(steps: readonly Step[]): Series {
  const [first = {}, ...others] = steps.map(({ event }) => getMessage(event) ?? {})
  const paths = others.flatMap((other) => listStateChanges(first, other).map(({ path }) => path))
  const constant = Object.entries(first).filter(([name]) => !paths.some(([key]) => key === name))
  const [step] = steps as [Step]
  // Peers may be ignored for different reasons.
  const reasons = hasEffect(step) ? [] : [...(step.reads?.values() ?? [])].map(({ text }) => text)
  const departs = getDeparture(step) !== undefined
  return {
    steps,
    varying: [...new Set(paths.map(formatPath))],
    key: `${step.shape} ${shortJson([constant, reasons, departs], Infinity)}`,
  }
}

function listRepetitions(first: Step, { steps }: Series): Step[] {
  return steps.slice(steps.indexOf(first))
}

/** Says how often a step repeats, and whether its message or its recipients vary. */
function describeSeries(step: Step, series: Series): string[] {
  const { steps, varying } = series
  const count = `${listRepetitions(step, series).length} times, until ${formatRoundedTime(steps.at(-1)!.event.at)}`
  const names = varying.length > fieldsListedMax ? ['contents'] : [...varying]
  if (new Set(steps.map(({ sends }) => sends.map(({ to }) => to).join())).size > 1)
    names.push('recipients')
  return [names.length === 0 ? count : `${count}, with varying ${joinPhrases(names)}`]
}
