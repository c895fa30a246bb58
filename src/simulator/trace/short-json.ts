import { escapeControlCharacters, formatValue } from '../data/format.ts'
import { type Binary, binaryElements, builtInName, classify, isObject } from '../data/kind.ts'
import { fitPrintBudget } from './print-budget.ts'

/** The most elements of a typed array to print. */
const elementsMax = 256

/** Stands for a value in some data, and is printed as the given text. */
export class FormattedValue {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

/**
 * Formats a value compactly on one line, such as `{term: 3, entries: [2 items]}`, truncated to
 * `lengthMax` characters.
 */
export function shortJson(value: unknown, lengthMax = 100): string {
  const printed = fitPrintBudget(value)
  const text = escapeControlCharacters(formatCompact(printed))
  if (text.length <= lengthMax) return text
  const shorter = escapeControlCharacters(formatCompact(printed, 2))
  return shorter.length <= lengthMax ? shorter : `${shorter.slice(0, lengthMax - 1)}…`
}

/** Collections with more than `itemsMax` items are shown as a count. */
function formatCompact(
  value: unknown,
  itemsMax = Infinity,
  ancestors: readonly object[] = [],
): string {
  if (typeof value === 'string') return JSON.stringify(value)
  if (!isObject(value)) return formatValue(value)
  if (value instanceof FormattedValue) return value.text
  if (ancestors.includes(value)) return '(cycle)'
  const inside = [...ancestors, value]
  const write = (child: unknown) => formatCompact(child, itemsMax, inside)
  const formatItems = <Item>(items: readonly Item[], writeItem: (item: Item) => string) =>
    items.length > itemsMax ? `${items.length} items` : items.map(writeItem).join(', ')
  switch (classify(value)) {
    case 'array':
      return `[${formatItems(value as unknown[], write)}]`
    case 'set':
      return `Set {${formatItems([...(value as Set<unknown>)], write)}}`
    case 'map':
      return `Map {${formatItems([...(value as Map<unknown, unknown>)], (entry) => entry.map(write).join(' => '))}}`
    case 'record':
    case 'instance': {
      const fields = Object.entries(value).map(([key, child]) => `${key}: ${write(child)}`)
      return `{${fields.join(', ')}}`
    }
    case 'binary':
      return formatBinary(value as Binary)
    case 'date':
    case 'opaque':
      return formatValue(value)
  }
}

function formatBinary(value: Binary): string {
  if (value instanceof Uint8Array) return `<${value.length} bytes>`
  const elements = binaryElements(value)
  if (elements.length <= elementsMax) return formatValue(value)
  const first = Array.from({ length: elementsMax }, (_, index) => formatValue(elements[index]))
  // A byte array of another realm has the name that `formatValue` gives it.
  const name = builtInName(value).replace('Uint8Array', 'bytes')
  return `${name}[${first.join()},…${elements.length - elementsMax} more]`
}
