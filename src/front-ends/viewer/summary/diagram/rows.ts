import { type LabelStyle, measureText } from '../../diagram/paint/labels.ts'

/** An interval with a label, such as a fault or an operation. Lengths are in pixels. */
export interface Interval {
  readonly left: number
  readonly right: number
  /** Its possible labels, longest first. */
  readonly texts: readonly string[]
  readonly style: LabelStyle
  /** The room before the label, from `left`. */
  readonly indent: number
  /** Whether the bar has an end that the label must not cross. */
  readonly hasOutline: boolean
}

export interface PlacedInterval {
  readonly row: number
  readonly text: string
  readonly textLeft: number
  /** The extent of the bar and the label together. */
  readonly from: number
  readonly to: number
}

/** Between two intervals of a row, and between a bar and a label beside it. */
const gap = 8

/**
 * Stacks intervals in rows, so that each has room for its bar and its label. If that takes more than
 * `rowsMax` rows, all get shorter labels, as long as that saves rows. Then as many as have room get
 * a longer one again. None is left out.
 */
export function packRows<Item extends Interval>(
  items: readonly Item[],
  width: number,
  rowsMax: number,
): (Item & PlacedInterval)[] {
  const levels = Math.max(1, ...items.map(({ texts }) => texts.length))
  const packings = Array.from({ length: levels }, (_, level) => {
    const placed: (Item & PlacedInterval)[] = []
    for (const item of items) {
      const texts = item.texts.slice(Math.min(level, item.texts.length - 1))
      const fitting = texts.find((text) => listPositions(item, text, width).length > 0) ?? ''
      placed.push(findRoom(item, [fitting], placed, width, items.length)!)
    }
    return placed
  })
  const rows = Math.max(rowsMax, Math.min(...packings.map(countRows)))
  const placed = packings.find((packing) => countRows(packing) <= rows)!
  for (const [index, item] of items.entries()) {
    const longer = item.texts.slice(0, Math.max(0, item.texts.indexOf(placed[index]!.text)))
    placed[index] =
      findRoom(item, longer, placed.toSpliced(index, 1), width, rows) ?? placed[index]!
  }
  return placed
}

/** Places an interval in the first of `rows` rows that has room for one of its `texts`. */
export function findRoom<Item extends Interval>(
  item: Item,
  texts: readonly string[],
  placed: readonly PlacedInterval[],
  width: number,
  rows: number,
): (Item & PlacedInterval) | undefined {
  for (const text of texts) {
    const positions = listPositions(item, text, width)
    for (let row = 0; row < rows; row++) {
      const others = placed.filter((other) => other.row === row)
      const position = positions.find(({ from, to }) =>
        others.every((other) => other.to + gap <= from || to + gap <= other.from),
      )
      if (position !== undefined) return { ...item, ...position, text, row }
    }
  }
  return undefined
}

export function countRows(placed: readonly PlacedInterval[]): number {
  return Math.max(0, ...placed.map(({ row }) => row + 1))
}

/** A label lies inside its bar if it fits, and otherwise on either side. */
function listPositions(interval: Interval, text: string, width: number) {
  const { left, right, indent, style, hasOutline } = interval
  if (text === '') return [{ textLeft: left, from: left, to: right }]
  const length = measureText(text, style)
  const isInside = left + indent + length + gap / 2 <= right
  const after = hasOutline ? right + gap / 2 : left + indent
  return (isInside ? [left + indent] : [after, left - gap / 2 - length])
    .filter((textLeft) => textLeft >= 0 && textLeft + length <= width)
    .map((textLeft) => ({
      textLeft,
      from: Math.min(left, textLeft),
      to: Math.max(right, textLeft + length),
    }))
}
