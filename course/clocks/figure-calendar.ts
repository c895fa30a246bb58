/** The chapter's example: three people each have a copy of a meeting's day, and edit it. */
import {
  always,
  type Context,
  constant,
  defineNode,
  type Micros,
  ms,
  type NodeId,
  scenario,
  seconds,
} from 'lightcone'
import { type Figure, figure } from 'lightcone/course'
import { delay, fire, onDemand } from '../figure-script.ts'

const people = {
  ann: { name: 'Ann', day: 'Mon', colour: 'red' },
  bob: { name: 'Bob', day: 'Tue', colour: 'blue' },
  cat: { name: 'Cat', day: 'Wed', colour: 'green' },
} as const

type Person = keyof typeof people

interface Edit<Time> {
  type: 'edit'
  author: Person
  time: Time
  /** Only the properties read `id` and `past`, which lists the edits that happened before. */
  id: string
  past: string[]
}

interface Calendar<Time> {
  time: Time
  shown: Edit<Time>[]
  received: Edit<Time>[]
}

type States<Time> = Record<Person, Calendar<Time>>

/** A way to decide which of two edits is the later. */
export interface Ordering<Time> {
  readonly initial: Time
  readonly onEdit: (time: Time, ctx: Context<Edit<Time>>) => Time
  readonly onReceive: (time: Time, received: Time, self: NodeId) => Time
  readonly isObsolete: (edit: Edit<Time>, other: Edit<Time>) => boolean
  /** Without it, figures show no timestamps. */
  readonly format?: (time: Time) => string
  readonly offsets?: Record<NodeId, { offset: Micros }>
}

export const correctionsWin = 'a correction beats what it corrects'
export const nothingIsLost = 'no edit is discarded unseen'

/** Ann edits, and her message to Cat is slow. It ends when Bob has her edit. */
export const slowEdit = [fire('ann', 'edit'), delay('ann', 'cat', ms(22)), ms(14)]
/** Ann and Cat edit, and their messages are still in flight. */
export const concurrentEdits = [fire('cat', 'edit'), ms(3), fire('ann', 'edit'), ms(4)]

function formatDays({ shown }: Calendar<unknown>): string {
  return shown
    .map(({ author }) => people[author].day)
    .sort()
    .join(' or ')
}

/** Claims the days that Ann, Bob and Cat show and, if given, their clocks. */
export function show(days: string[], times?: unknown[]): (states: States<unknown>) => boolean {
  return ({ ann, bob, cat }) =>
    [ann, bob, cat].every(
      (state, index) =>
        formatDays(state) === days[index] && (!times || `${state.time}` === `${times[index]}`),
    )
}

function defineCalendar<Time>({ initial, onEdit, onReceive, isObsolete }: Ordering<Time>) {
  function apply(state: Calendar<Time>, edit: Edit<Time>): void {
    if (state.received.some(({ id }) => id === edit.id)) return
    state.received.push(edit)
    state.shown = state.shown.filter((other) => !isObsolete(other, edit))
    if (!state.shown.some((other) => isObsolete(edit, other))) state.shown.push(edit)
  }
  return defineNode<Calendar<Time>, Edit<Time>>('calendar', {
    initial: () => ({ time: initial, shown: [], received: [] }),
    persistent: ['time', 'shown', 'received'],
    boot: (_state, ctx) => ctx.after(onDemand, 'edit'),
    on: {
      edit(state, edit, ctx) {
        state.time = onReceive(state.time, edit.time, ctx.self)
        apply(state, edit)
      },
    },
    timeout: {
      edit(state, ctx) {
        state.time = onEdit(state.time, ctx)
        const edit: Edit<Time> = {
          type: 'edit',
          author: ctx.self as Person,
          time: state.time,
          id: `${ctx.self} ${state.received.length + 1}`,
          past: [...new Set(state.received.flatMap(({ id, past }) => [...past, id]))],
        }
        apply(state, edit)
        ctx.broadcast(edit)
        ctx.after(onDemand, 'edit')
      },
    },
  })
}

export function createCalendarFigure<Time>(
  ordering: Ordering<Time>,
  properties: readonly string[],
  steps: Parameters<typeof figure<States<Time>>>[0]['steps'],
): Figure {
  const calendar = defineCalendar(ordering)
  const isCorrected = ({ received }: Calendar<Time>, { id }: Edit<Time>) =>
    received.some(({ past }) => past.includes(id))
  const holds = [
    always(correctionsWin, calendar, (_states, nodes) => {
      const stale = nodes.find(({ state }) => state.shown.some((edit) => isCorrected(state, edit)))
      return !stale || `${stale.id} has the correction, but shows ${formatDays(stale.state)}`
    }),
    always(nothingIsLost, calendar, (states) => {
      const [lost] = states.flatMap((state) =>
        state.received.filter(
          (edit) => !isCorrected(state, edit) && !state.shown.some(({ id }) => id === edit.id),
        ),
      )
      return !lost || `${people[lost.author].day} lost to an edit whose author had not seen it`
    }),
  ]
  const { format, offsets = {} } = ordering
  return figure<States<Time>, Edit<Time>>({
    scenario: scenario({
      title: 'Three copies of a calendar',
      nodes: { ann: calendar(), bob: calendar(), cat: calendar() },
      network: { latency: constant(ms(10)) },
      clocks: offsets,
      until: seconds(1),
      holds: holds.filter(({ name }) => properties.includes(name)),
    }),
    steps,
    diagram: true,
    layout: [['bob'], ['ann', 'cat']],
    describeNode(state) {
      const [first, second] = state.shown
      // A wall clock is no part of the state.
      const caption =
        format && !ordering.offsets ? format(state.time) : first && `shows ${formatDays(state)}`
      if (!first) return { caption }
      return { caption, colour: second ? 'purple' : people[first.author].colour, isFilled: true }
    },
    describeMessage: ({ author, time }) => ({
      label: `${people[author].day} ${format?.(time) ?? ''}`.trim(),
      colour: people[author].colour,
    }),
    ...(format && {
      columns: {
        shows: formatDays,
        timestamp: ({ shown }) =>
          shown
            .toSorted((a, b) => (a.author < b.author ? -1 : 1))
            .map(({ time }) => format(time))
            .join(' or '),
      },
    }),
    offers: () =>
      Object.entries(people).map(([id, { name }]) => ({
        label: `${name} edits`,
        action: fire(id, 'edit'),
      })),
  })
}

/** Last write wins, and the authors' names break ties. */
export function hasLowerTimestamp(edit: Edit<number>, other: Edit<number>): boolean {
  return edit.time === other.time ? edit.author <= other.author : edit.time < other.time
}
