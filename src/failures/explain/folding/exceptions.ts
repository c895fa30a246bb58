// Rows of one kind differ only in numbers and ids. This finds the few among them that break a rule
// which the others follow.

import { appendTo, groupBy } from '../../../simulator/data/collections.ts'
import type { DescribedCall } from '../described-calls.ts'
import type { Row } from '../summary/row.ts'

/** An exception is at most one row in so many. */
const rarity = 6
/** More rows than this are a rule of their own. */
const exceptionsMax = 6

/**
 * @param rows Of one kind, in the order of the run.
 * @param changedCalls Those that differ from the run without faults. If many do, a counter has
 *   shifted, which the first of them shows.
 */
export function findExceptions(
  rows: readonly Row[],
  changedCalls: ReadonlySet<DescribedCall>,
): Row[] {
  // One more poll than without faults is no exception.
  const distinct = groupBy(rows, ({ call }) => call && `${call.requestText} ${call.replyText}`)
  const changed = [...distinct.values()]
    .map(([first]) => first!)
    .filter(({ call }) => call !== undefined && changedCalls.has(call))
  const isRare = changed.length * rarity <= rows.length
  return [changed.slice(0, isRare ? exceptionsMax : 1), ...findTrendBreaks(rows)]
    .filter(({ length }) => length <= exceptionsMax)
    .flat()
}

/**
 * Finds equal requests among many from one line of code that differ, such as two charges of one
 * order. Their effects may differ, and so their kinds.
 */
export function findEqualRequests(rows: readonly Row[]): Row[][] {
  const calls = rows.filter(({ call }) => call !== undefined)
  const sites = groupBy(calls, ({ call, source }) => `${call!.to} ${call!.name} ${source}`)
  return [...sites.values()].flatMap((site) => {
    const groups = [...groupBy(site, ({ call }) => call!.requestText).values()]
    const equal = groups.filter(({ length }) => length > 1 && length <= exceptionsMax)
    return equal.length * rarity <= groups.length ? equal.slice(0, exceptionsMax / 2) : []
  })
}

/**
 * Compares each number of a row with that of the previous row on the same link. If nearly all go up,
 * go down or stay, this returns the rows in which they do not.
 */
function findTrendBreaks(rows: readonly Row[]): Row[][] {
  const latest = new Map<string, { row: Row; numbers: number[] }>()
  const moves = new Map<string, { rows: Row[]; direction: number }[]>()
  for (const row of rows) {
    const numbers = (row.contents.match(/(?<![\w.-])-?\d+(?:\.\d+)?(?![\w-])/g) ?? []).map(Number)
    const link = `${row.node} ${row.arrows[0]?.from} ${row.arrows[0]?.to}`
    const previous = latest.get(link)
    latest.set(link, { row, numbers })
    if (previous?.numbers.length !== numbers.length) continue
    for (const [index, number] of numbers.entries()) {
      const direction = Math.sign(number - previous.numbers[index]!)
      // That a number stays shows only beside its previous value.
      const shown = direction === 0 ? [previous.row, row] : [row]
      appendTo(moves, `${index} of ${numbers.length}`, { rows: shown, direction })
    }
  }
  return [...moves.values()].flatMap((all) => {
    const groups = [...groupBy(all, ({ direction }) => direction).values()]
    const usual = groups.find(({ length }) => (all.length - length) * rarity <= all.length)
    const others = groups.filter((group) => usual !== undefined && group !== usual)
    return others.map((group) => group.flatMap((move) => move.rows))
  })
}
