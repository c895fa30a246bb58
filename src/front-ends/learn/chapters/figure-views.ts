// The table, the history and the space-time diagram of a figure's run, as plain data.

import type { Diagram, DiagramMessage, Moment } from '../../../failures/diagram/diagram.ts'
import { createTraceDiagram } from '../../../failures/diagram/trace-diagram.ts'
import type { PlaySession } from '../../../failures/recording/play-session.ts'
import { boot } from '../../../failures/recording/recording.ts'
import { sortBy } from '../../../simulator/data/collections.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import { Simulation } from '../../../simulator/simulation/simulation.ts'
import { formatPinKey } from '../../../simulator/simulation/transport/pinned-network.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import { getEndedMessage, isSentBy } from '../../../simulator/trace/message-order.ts'
import { formatMessageLabel } from '../../../simulator/trace/message-text.ts'
import { getMessage } from '../../../simulator/trace/violation-text.ts'
import type { FigureColour, FigureOptions } from './figure-options.ts'

export interface FigureTable {
  readonly headings: readonly string[]
  readonly rows: readonly { id: string; up: boolean; cells: readonly string[] }[]
}

/** Operations as bars. The axis is in order but not to scale, so that a short gap is visible. */
export interface FigureHistory {
  /** The times at which an operation begins or ends, in ascending order. */
  readonly times: readonly Micros[]
  readonly bars: readonly {
    id: string
    label: string
    start: Micros
    end: Micros | null
    colour?: FigureColour | undefined
  }[]
}

/** A property, and the message of its violation if it has failed. */
export interface PropertyStatus {
  readonly name: string
  readonly failure: string | undefined
}

/** A figure without its code: what it shows at the end of each step. */
export interface RecordedFigure {
  readonly frames: readonly {
    readonly text: string
    readonly diagram: Diagram
    readonly table: FigureTable
    readonly history?: FigureHistory
    readonly properties: readonly PropertyStatus[]
  }[]
}

export function createTable({ columns = {} }: FigureOptions, { run }: PlaySession): FigureTable {
  const rows = run.listNodes().flatMap(({ id, up, state }) => {
    const values = Object.values(columns).map((getValue) => getValue(state, id))
    if (values.every((value) => value === undefined)) return []
    return [{ id, up, cells: values.map((value) => String(value ?? '')) }]
  })
  return { headings: Object.keys(columns), rows }
}

export function createHistory({ operations }: FigureOptions, { run }: PlaySession): FigureHistory {
  const all = run
    .listNodes()
    .flatMap(({ id, state }) =>
      (operations?.(state, id) ?? []).map((operation) => ({ ...operation, id })),
    )
  const bars = sortBy(all, ({ start }) => start).map(({ start, end, ...bar }) => ({
    ...bar,
    start: roundTime(start),
    end: end === null ? null : roundTime(end),
  }))
  const times = new Set(bars.flatMap(({ start, end }) => [start, end ?? start]))
  return { times: sortBy(times, (time) => time), bars }
}

/** Includes the violation that stands for an exception in a handler. */
export function listProperties({ properties, violations }: PlaySession): PropertyStatus[] {
  const failures = new Map(violations.map((found) => [found.property, getMessage(found)]))
  const names = new Set([...properties.map(({ name }) => name), ...failures.keys()])
  return [...names].map((name) => ({ name, failure: failures.get(name) }))
}

/** Draws the run so far. An event is labelled with its node's caption, if it changed that. */
export function createDiagram(options: FigureOptions, session: PlaySession): Diagram {
  const { events, captions, sends, cutSends } = rerunWithCaptions(options, session)
  const describe = (message: { readonly type: string }) => {
    const { label = formatMessageLabel(message), colour } = options.describeMessage?.(message) ?? {}
    return { label, colour: `var(--hue-${colour ?? 0})` }
  }
  const colours: string[] = []
  const diagram = createTraceDiagram(events, session.run.simulation.nodes, {
    findSend: ({ index }) => cutSends.get(index),
    describeMessage(message) {
      const { label, colour } = describe(message)
      colours.push(colour)
      return label
    },
    describeEvent: ({ index, kind }) =>
      kind === 'crash' ? undefined : (captions.get(index) ?? ''),
  })
  const ended = diagram.messages
    .map((message, index) => ({ ...message, colour: colours[index] }))
    .filter(({ from, to }) => from !== to)
  const inFlight = session.run
    .listFlights()
    .filter(({ status }) => status !== 'lost')
    .map(
      ({ sent }): DiagramMessage => ({
        ...describe(sent.message),
        from: sent.from,
        to: sent.to,
        sent: sends.get(formatPinKey(sent))!,
        ended: null,
        isLost: false,
        isReply: false,
        isFault: false,
      }),
    )
  return { ...diagram, messages: [...ended, ...inFlight], hasIdleLanes: true }
}

/** Hides the microsecond that each action takes. */
function roundTime(time: Micros): Micros {
  return time - (time % 50)
}

/** A live run has no journal, so its plan is run again, one step at a time. */
function rerunWithCaptions({ describeNode }: FigureOptions, session: PlaySession) {
  const plan = session.getPlan()
  const run = new Simulation(session.scenario, { plan, record: true, recordSent: true })
  const events: TraceEvent[] = []
  /** By the index of the event. */
  const captions = new Map<number, string | undefined>()
  /** By the key of the message. */
  const sends = new Map<string, Moment>()
  /** The send of each message that a partition cut in flight, by the index of its loss. */
  const cutSends = new Map<number, number | undefined>()
  const sendsByMessage = new Map<unknown, number>()
  const getCaption = (id: string) => describeNode?.(run.states[id], id).caption
  boot(run)
  const latest = new Map(run.nodes.map((id) => [id, getCaption(id)]))
  do {
    const start = events.length
    while (events.length < run.journal!.length) {
      const event = run.journal!.at(events.length)!
      events.push({ ...event, at: roundTime(event.at) })
    }
    const findEvent = (id: string) =>
      events.slice(start).find(({ node, kind }) => node === id && kind !== 'fault')?.index ?? start
    for (const id of run.nodes) {
      const caption = getCaption(id)
      if (caption !== latest.get(id)) captions.set(findEvent(id), caption)
      latest.set(id, caption)
    }
    for (const sent of run.components.recorder.sent!.all.splice(0)) {
      sends.set(formatPinKey(sent), { event: findEvent(sent.from), at: roundTime(sent.at) })
      sendsByMessage.set(sent.message, findEvent(sent.from))
    }
    for (const event of events.slice(start))
      if (event.kind === 'lost' && !isSentBy(event, events[event.cause ?? -1]))
        cutSends.set(event.index, sendsByMessage.get(getEndedMessage(event)))
  } while (run.step())
  return { events, captions, sends, cutSends }
}
