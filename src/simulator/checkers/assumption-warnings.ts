// Apart from the checkers that warn, so that a campaign does not have to load them.

import { getOrCreate, groupBy } from '../data/collections.ts'
import { equal } from '../data/equal.ts'
import { formatValue } from '../data/format.ts'
import type { History } from './history.ts'
import { listOriginals } from './parts/part-properties.ts'
import { lintPredicate } from './predicate-lint.ts'
import type { Property } from './property.ts'

type Assumption =
  | 'predicate'
  | 'initial values'
  | 'writes'
  | 'fields'
  | 'memory'
  | 'sessions'
  | 'checkable'
  | 'samples'
  | 'exercised'
  | 'message types'
  | 'immutable states'

/**
 * Each assumption's warning, in a list that is emptied once it is printed. The key is a property's
 * `monitor`, which a renamed copy of the property shares.
 */
const assumptionWarnings = new WeakMap<object, Partial<Record<Assumption, string[]>>>()

/** Maps the `monitor` of a variant's property to that of the scenario with default parameters. */
const defaultMonitors = new WeakMap<object, object>()

const getKey = (monitor: object) => defaultMonitors.get(monitor) ?? monitor

/** Makes a property of a scenario's variant warn through the one that reports list. */
export function shareAssumptions(variant: Property, listed: Property): void {
  const targets = listOriginals(listed)
  for (const [index, { monitor }] of listOriginals(variant).entries())
    defaultMonitors.set(monitor, getKey((targets[index] ?? targets[0]!).monitor))
}

/** Joins the warnings of several threads, and keeps one of each property and kind. */
export function mergeWarnings(warnings: readonly string[]): string[] {
  // What follows these words is an example, which differs between threads.
  const byKind = groupBy(
    warnings,
    (warning) =>
      warning.split(/because the output |\. Otherwise: |a lost update: |no transaction wrote/)[0],
  )
  return [...byKind.values()].map(([first]) => first!)
}

/** Records the first warning of each kind. `predicate` continues a sentence after the name. */
export function warnOfAssumption(
  { name, monitor }: Property,
  kind: Assumption,
  predicate: string,
): void {
  getOrCreate(assumptionWarnings, getKey(monitor), () => ({}))[kind] ??= [
    `Warning: '${name}' ${predicate}`,
  ]
}

/**
 * Warns if an output does not repeat a value that its operation wrote or sent. Checkers read writes
 * from the output, as Jepsen's do, and a correct client may rely on that.
 */
export function warnOfAlteredWrites(property: Property, history: History): void {
  for (const { input, output, outcome } of history as History<{ value?: string[] }, string[]>)
    input.value?.forEach?.((step, index) => {
      const { 0: f, 1: key, 2: value } = step
      const isEcho = (echo?: string) =>
        equal([f, key, value], [echo?.[0], echo?.[1], f === 'send' ? echo?.[2]?.[1] : echo?.[2]])
      if (
        outcome === 'ok' &&
        output !== undefined &&
        /^(w|append|send)$/.test(f!) &&
        // `null` is a placeholder for a value that the server chooses.
        value != null &&
        !isEcho(output?.[index]) &&
        !output?.some?.(isEcho)
      )
        warnOfAssumption(
          property,
          'writes',
          `may miss a lost write, because the output ${formatValue(output)} omits or alters the step ${formatValue(step)}. Return every step, as ['w', key, value] or ['send', log, [offset, value]].`,
        )
    })
}

/** Returns a warning, once, for each assumption of these properties and each mistake in their predicates. */
export function takeAssumptionWarnings(properties: readonly Property[]): string[] {
  return properties
    .flatMap(listOriginals)
    .flatMap(({ name, monitor, predicates = [] }) => {
      const warnings = getOrCreate(assumptionWarnings, getKey(monitor), () => ({}))
      warnings.predicate ??= predicates
        .flatMap((predicate) => lintPredicate(predicate) ?? [])
        .map((mistake) => `Warning: '${name}' ${mistake}`)
      return Object.values(warnings)
    })
    .flatMap((warnings) => warnings.splice(0))
}

/** Forgets the assumptions of these properties, so that they warn again. */
export function resetAssumptions(properties: readonly Property[]): void {
  for (const { monitor } of properties.flatMap(listOriginals))
    assumptionWarnings.delete(getKey(monitor))
}
