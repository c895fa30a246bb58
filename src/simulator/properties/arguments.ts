import { clone } from '../data/clone.ts'
import { equal } from '../data/equal.ts'
import { isObject } from '../data/kind.ts'
import { emitDiagnostic } from '../kernel/diagnostics.ts'
import * as is from '../options/checks.ts'
import { invalidValue } from '../options/messages.ts'
import { getKindFields, isKind, type Kinds } from './predicate.ts'
import type { Property } from './property.ts'

/**
 * Validates the arguments of a property constructor such as `always`, and returns the fields
 * of the property that follow from them.
 * @param kinds a node kind, or a record of node kinds
 * @param callbacks the arguments that must be functions, keyed by name
 */
export function validateProperty(
  constructorName: string,
  name: string,
  kinds: unknown,
  callbacks: Readonly<Record<string, unknown>> = {},
): Pick<Property, 'name' | 'kinds' | 'derivedKinds' | 'watchedView'> {
  is.name()(name, `the first argument of ${constructorName}(name, …)`)
  const call = `${constructorName}('${name}', …)`
  const kindList = is.isObject(kinds) ? Object.values(kinds) : []
  if (!isKind(kinds) && !(kindList.length > 0 && kindList.every(isKind)))
    throw invalidValue(
      `the second argument of ${call}`,
      'a kind of node, as defineNode returns it',
      kinds,
    )
  for (const [role, value] of Object.entries(callbacks))
    is.callback()(value, `the ${role} of ${call}`)
  return {
    name,
    ...getKindFields(kinds as Kinds),
    watchedView: (callbacks.predicate as Pick<Property, 'watchedView'> | undefined)?.watchedView,
  }
}

/** Comparing a large shared constant in every run would be slow. */
const comparedRunsMax = 8

/**
 * Wraps a property's `memory`, to report a primitive, which no observer can update, and a
 * memory, or a field of one, that keeps what an earlier run has put there.
 */
export function guardMemory<Memory>(name: string, memory: () => Memory): () => Memory {
  const warn = (predicate: string) =>
    emitDiagnostic({
      code: 'suspicious-code',
      case: 'broken-property',
      subject: `${name}/memory`,
      message: `'${name}' ${predicate}`,
    })
  let runCount = 0
  let firstContents: Map<unknown, unknown> | undefined
  return () => {
    const value = memory()
    if (value != null && Object(value) !== value)
      warn(
        'has a primitive as its memory, which cannot be updated. Use a field, as in () => ({ count: 0 }), or null for no memory.',
      )
    if (++runCount > comparedRunsMax) return value
    const fields = isObject(value) && value.constructor === Object ? Object.values(value) : []
    const objects = [value, ...fields].filter(isObject)
    firstContents ??= new Map(objects.map((object) => [object, clone(object)]))
    if (objects.some((object) => !equal(object, firstContents!.get(object) ?? object)))
      warn(
        'keeps its memory from an earlier run, which can hide a violation. Create it inside the function, as in () => new Set().',
      )
    return value
  }
}

/**
 * Wraps a view of a state, to record whether it ever has a value. One with a typo never has, nor
 * has one that reads a Map with `Object.keys` or `JSON.stringify`.
 * The view throws a UsageError if its first value is an iterator, or has lost a record's fields.
 */
export function watchView<State, View>(
  view: (state: State) => View,
): typeof view & { hasValue?: boolean } {
  is.callback()(view, 'the view of a property')
  let firstValue: unknown
  const watched: typeof view & { hasValue?: boolean } = (state) => {
    const value = view(state)
    if (!watched.hasValue) {
      is.ensure(
        typeof value !== 'string' || !value.includes('[object Object]'),
        'Expected the view of a property to tell records apart, got a string with [object Object]; return the data itself.',
      )
      is.ensure(
        !isObject(value) ||
          (value as { [Symbol.iterator]?(): unknown })[Symbol.iterator]?.() !== value,
        'Expected the view of a property to return data, got an iterator, which can be read only once; copy it, as in [...map.keys()].',
      )
      if (watched.hasValue === undefined) firstValue = value
      // `JSON.stringify` prints a Map or Set as `{}`, at any depth.
      const isConstant = typeof value === 'string' && value === firstValue && value.includes('{}')
      watched.hasValue = !(
        isConstant ||
        value === undefined ||
        value === '' ||
        (Array.isArray(value) && value.length === 0) ||
        equal(value, {})
      )
    }
    return value
  }
  return watched
}
