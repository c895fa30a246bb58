// Shrinks the lists of `fc.commands` that are inside another arbitrary, such as a tuple or a record.
//
// fast-check shrinks such a list by what the latest run executed, which a saved path of shrinks
// could not repeat, and it never removes the last command. So each list is replaced in a copy of
// the context, and the wanted result is picked from the shrinks of the whole arbitrary. Everything
// around the list, such as a `.map` or a `.filter`, thus still applies.

import { type CommandWrapper, isCommand } from '../../../real-code/inline/generated/commands.ts'
import { mapValues } from '../../../simulator/data/collections.ts'
import { classify, isObject } from '../../../simulator/data/kind.ts'
import { listObjects } from '../../testing/fast-check/long-lists.ts'
import type { Arbitrary, Sample } from '../../testing/fast-check/sampling.ts'

/** The context of a value of `fc.commands`. */
interface ListContext {
  readonly shrunkOnce: boolean
  readonly items: readonly { readonly value_: CommandWrapper; readonly context: unknown }[]
}

/** Returns `undefined` if the enclosing arbitraries do not allow the result. */
type LazyShrink = () => Sample<unknown> | undefined

/** Lists the commands of `fc.commands` in generated operations, at any depth. */
export function listCommands(operations: readonly unknown[]): CommandWrapper[] {
  return listObjects(operations).filter(isCommand)
}

/** Lists what remains of a list without each of its chunks, from the largest and the last. */
export function* listRemovals<Item>(items: readonly Item[]): Generator<Item[]> {
  for (let size = items.length; size > 0; size >>= 1)
    for (let end = items.length; end >= size; end -= size) yield items.toSpliced(end - size, size)
}

/** Removes commands, and then shrinks single ones. Saved failures depend on this order. */
export function* listCommandShrinks(
  arbitrary: Arbitrary<unknown>,
  sample: Sample<unknown>,
): Generator<LazyShrink> {
  const lists = findLists(sample.context)
  /** Lists the shrinks that take one list from `items` to `length` commands. */
  function* shrinkList(index: number, items: ListContext['items'], length: number) {
    const replacement = { shrunkOnce: false, items: items.map(markAsExecuted) }
    const context = mapLists(sample.context, (list) => (list === lists[index] ? replacement : list))
    for (const smaller of arbitrary.shrink(sample.value, context)) {
      const found = findLists(smaller.context)
      const isOfList = found.length === lists.length && !found.includes(replacement)
      if (isOfList && found[index]!.items.length === length) yield { smaller, list: found[index]! }
    }
  }
  for (const [index, { items }] of lists.entries())
    for (const rest of listRemovals(items))
      yield () => {
        // Every shrink removes something, so it gets a first command to remove.
        for (const { smaller, list } of shrinkList(index, [items[0]!, ...rest], rest.length))
          if (list.items.every(({ context }, at) => context === rest[at]!.context)) return smaller
        return undefined
      }
  for (const [index, { items }] of lists.entries())
    for (const { smaller } of shrinkList(index, items, items.length)) yield () => smaller
}

function markAsExecuted({ value_, context }: ListContext['items'][0]): ListContext['items'][0] {
  return { value_: Object.assign(value_.clone(), { hasRan: true }), context }
}

function findLists(context: unknown): ListContext[] {
  const lists: ListContext[] = []
  mapLists(context, (list) => {
    lists.push(list)
    return list
  })
  return lists
}

/** Copies the arrays and records of a context, with other lists of commands. */
function mapLists(
  context: unknown,
  replace: (list: ListContext) => ListContext,
  ancestors: readonly unknown[] = [],
): unknown {
  if (!isObject(context) || ancestors.includes(context)) return context
  if (isListContext(context)) return replace(context)
  const mapChild = (child: unknown) => mapLists(child, replace, [...ancestors, context])
  if (Array.isArray(context)) return context.map(mapChild)
  if (classify(context) !== 'record') return context
  // `.map` and `.chain` keep a generated value beside its context.
  const { originalValue: _, ...contexts } = context as Record<string, unknown>
  return { ...context, ...mapValues(contexts, mapChild) }
}

function isListContext(context: object): context is ListContext {
  const { items } = context as { items?: unknown }
  return (
    'shrunkOnce' in context && Array.isArray(items) && items.every((it) => isCommand(it?.value_))
  )
}
