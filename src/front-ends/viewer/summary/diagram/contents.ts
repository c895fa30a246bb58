// Chooses what the summary's diagram shows of a run, whatever its size on the screen: the messages of
// the steps, every fault, and how much of the axis each event gets.

import { formatRoundedTime } from '../../../../failures/explain/event-text.ts'
import type { DiagramFault } from '../../../../failures/explain/summary/diagram-data.ts'
import type { Arrow, SummaryStep } from '../../../../failures/explain/summary/row.ts'
import type { FailureSummary } from '../../../../failures/explain/summary/summary-text.ts'
import { sortBy } from '../../../../simulator/data/collections.ts'
import { joinPhrases } from '../../../../simulator/data/format.ts'
import { describeFault } from '../../../../simulator/faults/describe.ts'
import type { Fault } from '../../../../simulator/faults/fault.ts'
import { isRecovery } from '../../../../simulator/faults/recovery.ts'
import { extractName } from '../../diagram/message-names.ts'
import { Axis } from '../../model/axis.ts'
import type { Band } from '../../model/fault-bands.ts'
import type { DeliveryStatus, Flight } from '../../model/flights.ts'
import type { ShownOperation } from '../../model/operations.ts'
import type { ShownRun } from '../../model/shown-run.ts'
import { classifyStep } from '../../model/summary-steps.ts'

/** A message of a step. */
export interface StepFlight extends Flight {
  /** The index in the summary of the step that has it, or else sent it; −1 if there is none. */
  readonly step: number
  /** Without the payload; empty if it has no name. */
  readonly name: string
  /** What a sentence calls it, such as `the reply to charge()`. */
  readonly noun: string
  /** Whether a fault hit it. */
  readonly isHit: boolean
}

export interface ShownFault {
  /** The index of its step; −1 if the summary has none for it. */
  readonly step: number
  /** The index of its event. */
  readonly entry: number
  /** How long it lasts, if it does. */
  readonly band: Band | undefined
  readonly text: string
  /** A longer text, which says which fields a crash loses. */
  readonly detailedText?: string
  /** Whether it only ends other faults. */
  readonly isRecovery: boolean
}

export interface Contents {
  readonly run: ShownRun
  readonly steps: readonly SummaryStep[]
  readonly flights: readonly StepFlight[]
  readonly faults: readonly ShownFault[]
  /** The operations that the checker names, or that the report gives as evidence. */
  readonly evidence: ReadonlySet<ShownOperation>
  /** The index of the event at which the failure is detected. */
  readonly violation: number | undefined
  readonly axis: Axis
  /** The first and the last event that is drawn. */
  readonly range: readonly [first: number, last: number]
  /** The ids of the lanes that come first, so that the sides of a partition are together. */
  readonly firstLanes: readonly string[]
}

/** The room before an event on the axis. An important step needs it for its number. */
const rooms = { plain: 1, important: 2 }
/** The events that are not drawn get this much room together, per step that is. */
const routineShare = 0.1
/** More faults get shorter texts. */
const detailedFaultsMax = 2

export function selectContents(
  run: ShownRun,
  { steps, diagram }: Pick<FailureSummary, 'steps' | 'diagram'>,
): Contents {
  const { timeline, operations } = run
  const toFlight = createFlightConverter(run)
  const flights = [
    ...steps.flatMap(({ arrows }, step) => arrows.map((arrow) => toFlight(arrow, step))),
    ...(diagram?.messages ?? []).map(({ arrow, step }) => toFlight(arrow, step)),
  ].filter(({ from, to }) => from >= 0 && to >= 0)
  const faults = listFaults(run, steps, diagram?.faults ?? [], toFlight)
  const evidence = new Set(
    operations.filter(({ isCited }, index) => isCited || diagram?.evidence.includes(index)),
  )
  const [violation] = timeline.listEntries('violation')
  const focus = new Uint8Array(timeline.length)
  const plain = [
    ...steps.map(({ event }) => event),
    ...flights.flatMap(({ origin, end }) => [origin, end]),
    ...faults.flatMap(({ entry, band }) => [entry, band?.endEntry ?? -1]),
    ...[...evidence].flatMap(({ invoked, returned }) => [invoked, returned]),
    violation ?? -1,
  ].filter((entry) => entry >= 0)
  for (const entry of plain) focus[entry] = rooms.plain
  for (const step of steps) if (classifyStep(step) !== 'plain') focus[step.event] = rooms.important
  return {
    run,
    steps,
    flights,
    faults,
    evidence,
    violation,
    axis: new Axis(timeline, 'focus', { focus, routineShare }),
    range: [Math.min(...plain), Math.max(...plain)],
    firstLanes: groupSides(run),
  }
}

export function findNode({ recording }: ShownRun, id: string | null): number {
  return recording.nodes.findIndex((node) => node.id === id)
}

type FlightConverter = (arrow: Arrow, step: number) => StepFlight

function createFlightConverter(run: ShownRun): FlightConverter {
  const recorded = new Map(run.flights.map((flight) => [flight.end, flight]))
  return (arrow, step) => {
    const { sent, ended, isHit = false } = arrow
    const flight = ended === null ? undefined : recorded.get(ended.event)
    return {
      step,
      ...nameArrow(arrow),
      isHit,
      sent: -1,
      from: findNode(run, arrow.from),
      to: findNode(run, arrow.to),
      sentAt: sent.at,
      due: ended?.at ?? run.timeline.end,
      endedAt: ended?.at ?? run.timeline.end,
      origin: sent.event,
      end: ended?.event ?? -1,
      status: getStatus(arrow, flight),
      duplicated: flight?.duplicated ?? false,
      message: flight?.message ?? { type: '' },
    }
  }
}

/** A bare result, such as `4`, could be read as the number of a step, or as a request. */
function nameArrow({ label, replyTo }: Arrow): Pick<StepFlight, 'name' | 'noun'> {
  const name = extractName(label)
  if (replyTo === undefined) return { name, noun: name || 'a message' }
  const request = extractName(replyTo)
  return {
    name: name === '' || name === 'undefined' ? '' : `→ ${name}`,
    noun: request === '' ? 'a reply' : `the reply to ${request}`,
  }
}

function getStatus({ isLost, ended }: Arrow, recorded: Flight | undefined): DeliveryStatus {
  if (isLost) return 'lost'
  return ended === null ? 'flying' : (recorded?.status ?? 'delivered')
}

/** Lists the faults that the explanation knows, and those that it omits from a large run. */
function listFaults(
  run: ShownRun,
  steps: readonly SummaryStep[],
  known: readonly DiagramFault[],
  toFlight: FlightConverter,
): ShownFault[] {
  const { timeline, bands } = run
  // A crash or a restart has an event of its own, after that of the fault which causes it.
  const isSameFault = (fault: number, entry: number) =>
    fault === entry ||
    (timeline.entryCauses[entry] === fault && ['crash', 'boot'].includes(timeline.kind(entry)))
  const others = timeline.listEntries('fault').flatMap((event): DiagramFault | [] => {
    const fault = timeline.detail(event) as Fault
    // The fault of a call is known, unless it only starts another.
    if (fault.type === 'call' || known.some((each) => isSameFault(event, each.event))) return []
    return { event, step: -1, subject: describeFault(fault), isRecovery: isRecovery(fault) }
  })
  const all = sortBy([...known, ...others], ({ event }) => event)
  const isDetailed = all.filter((fault) => !fault.isRecovery).length <= detailedFaultsMax
  return all.flatMap(({ event, step, subject, isRecovery = false }): ShownFault | [] => {
    const own = steps[step]
    const isOwnStep = own?.event === event
    // The end of a bar says the same. Only a step that has no lane needs a row.
    if (isRecovery && !(isOwnStep && own.kind === 'fault')) return []
    const crash = isOwnStep && timeline.kind(event) === 'crash' ? own.clauses?.[0] : undefined
    const isOfMessage = typeof subject !== 'string'
    return {
      step,
      // A blocking call has failed before the event of its fault.
      entry: own?.kind === 'fault' && own.repetition === undefined ? own.event : event,
      band: bands.findLast(
        ({ startEntry }) => !isOfMessage && startEntry > 0 && isSameFault(event, startEntry),
      ),
      text: isOfMessage
        ? describeCopies(subject, toFlight)
        : (crash ?? subject).replaceAll('`', ''),
      ...(isDetailed && crash && { detailedText: `${own!.node} ${own!.label}` }),
      isRecovery,
    }
  })
}

function describeCopies(copies: readonly Arrow[], toFlight: FlightConverter): string {
  const first = toFlight(copies[0]!, -1)
  const recipients = [...new Set(copies.map(({ to }) => to))]
  const outcome =
    describeOutcome(first) + formatTimes(copies.length > recipients.length ? copies.length : 1)
  return `${first.noun} from ${copies[0]!.from} to ${joinPhrases(recipients)} ${outcome}`
}

export function formatTimes(count: number): string {
  return count > 1 ? ` (${count} times)` : ''
}

/** Says what a fault did to a message. */
export function describeOutcome({ status, duplicated, sentAt, endedAt }: StepFlight): string {
  switch (status) {
    case 'lost':
    case 'damaged':
      return `is ${status}`
    case 'flying':
      return 'has not arrived'
    case 'late':
    case 'delivered':
      return duplicated ? 'is duplicated' : `takes ${formatRoundedTime(endedAt - sentAt)}`
    default:
      return status satisfies never
  }
}

function groupSides({ bands, recording }: ShownRun): string[] {
  const sides = bands.find(({ kind }) => kind === 'cut')?.sides
  if (sides === undefined) return []
  const servers = [...recording.nodes.keys()].filter(
    (node) => sides.has(node) && !recording.nodes[node]!.client,
  )
  const findFirstOfSide = (node: number) =>
    servers.find((other) => sides.get(other) === sides.get(node))!
  return sortBy(servers, findFirstOfSide).map((node) => recording.nodes[node]!.id)
}
