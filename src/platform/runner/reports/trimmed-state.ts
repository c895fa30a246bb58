import { omission } from '../../../failures/recording/annotations.ts'
import { classify, isObject, setField } from '../../../simulator/data/kind.ts'
import { listNamedChildren } from '../../../simulator/trace/named-children.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'

const itemsMax = 50
const depthMax = 8
const stringLengthMax = 200
/** What a value costs besides its name and its text, in characters. */
const valueOverhead = 8

/**
 * Copies a state in about `budget` characters, outer levels first. A long collection keeps its last
 * items, which are usually the newest, in a map from their original indexes or keys.
 */
export function trimState(state: unknown, budget: number): unknown {
  let result: unknown
  let left = budget
  const queue = [{ value: state, depth: 0, store: (copy: unknown): unknown => (result = copy) }]
  for (const { value, depth, store } of queue) {
    const children = listNamedChildren(value)
    if (children === null) {
      store(trimLeaf(value))
      continue
    }
    // One collection must leave room for its siblings.
    let room = left / 2
    const kept: [string, unknown][] = []
    for (const [name, child] of [...children].slice(depth === 0 ? 0 : -itemsMax).reverse()) {
      const textLength = typeof child === 'string' ? Math.min(child.length, stringLengthMax) : 0
      const cost = valueOverhead + name.length + textLength
      if (cost > room || depth === depthMax) break
      room -= cost
      left -= cost
      kept.unshift([name, child])
    }
    const omitted = children.size - kept.length
    if (omitted > 0 && kept.length === 0) {
      store(omission)
      continue
    }
    const copy = omitted > 0 ? new Map([[omission, `${omitted} more`]]) : createEmptyLike(value)
    store(copy)
    for (const [name] of kept) setChild(copy, name, omission)
    for (const [name, child] of kept.reverse())
      queue.push({ value: child, depth: depth + 1, store: (part) => setChild(copy, name, part) })
  }
  return result
}

function createEmptyLike(value: unknown): object {
  if (value instanceof Map) return new Map()
  return Array.isArray(value) || value instanceof Set ? [] : {}
}

function setChild(parent: object, name: string, child: unknown): void {
  if (parent instanceof Map) parent.set(name, child)
  else setField(parent as Record<string, unknown>, name, child)
}

function trimLeaf(value: unknown): unknown {
  if (isObject(value)) return classify(value) === 'date' ? value : shortJson(value)
  const isLong = typeof value === 'string' && value.length > stringLengthMax
  return isLong ? value.slice(0, stringLengthMax) + omission : value
}
