import { getOrCreate } from '../../simulator/data/collections.ts'
import { compareMoments, type Diagram, type DiagramMessage, type Moment } from './diagram.ts'

export interface Caption {
  readonly kind: 'message' | 'send' | 'note'
  readonly text: string
  readonly isFault: boolean
  readonly colour?: string | undefined
}

/** One moment at one node, which gets a horizontal strip of the diagram to itself. */
export interface Row extends Moment {
  readonly node: string | null
  readonly captions: Caption[]
  /** The numbers of the summary's steps that it shows. */
  readonly steps: number[]
  /** False if a message merely ends near the node, because it is lost or still in flight. */
  isObserved: boolean
}

/** A message with the indexes of the rows in which it starts and ends. */
export interface Route {
  readonly message: DiagramMessage
  readonly first: number
  readonly last: number
}

/** The time of the rows of messages that are in flight when the run ends. */
export const afterRun = Number.MAX_SAFE_INTEGER
/** A longer arrow is also labelled at its start, unless something else is. */
const shortArrowRowsMax = 3

/** Lists a row for each send, receipt, loss and note, in the order of the run. */
export function listRows({ messages, notes }: Diagram): { rows: Row[]; routes: Route[] } {
  const byMoment = new Map<string, Row>()
  const getRow = ({ event, at }: Moment, node: string | null) =>
    getOrCreate(byMoment, `${at} ${event} ${node}`, () => {
      return { event, at, node, captions: [], steps: [], isObserved: node !== null }
    })
  const addCaption = (row: Row, caption: Caption, step?: number) => {
    if (step !== undefined) row.steps.push(step)
    if (caption.text !== '') row.captions.push(caption)
  }
  const ends = messages.map((message, index) => {
    const { from, to, sent, ended, label, isLost, isFault, step, colour } = message
    const start = getRow(sent, from)
    const end = getRow(ended ?? { event: afterRun - messages.length + index, at: afterRun }, to)
    end.isObserved = ended !== null && !isLost
    const outcome = isLost ? 'lost: ' : ended === null ? 'in flight: ' : ''
    addCaption(
      end,
      { kind: 'message', text: outcome + label, isFault: isFault || isLost, colour },
      step,
    )
    return { message, start, end }
  })
  for (const { label, node, isFault, step, ...moment } of notes)
    addCaption(getRow(moment, node), { kind: 'note', text: label, isFault }, step)

  const rows = [...byMoment.values()].sort(compareMoments)
  const indexes = new Map(rows.map((row, index) => [row, index]))
  const routes = ends.map(({ message, start, end }) => {
    const [first, last] = [indexes.get(start)!, indexes.get(end)!]
    if (last - first > shortArrowRowsMax && start.captions.length === 0)
      addCaption(start, { kind: 'send', text: `sends ${message.label}`, isFault: message.isFault })
    return { message, first, last }
  })
  return { rows, routes }
}
