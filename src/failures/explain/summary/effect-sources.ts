// The effects of real code end with their source lines: `writes a.json (store.js:12 in put#3)`.
// A report that is read from its start needs each line only once.

import { listOwnSteps, type Row } from './row.ts'

/** Matches the line, the async call, and the line of a package. */
const effectSource = / \(([^\s()]+:\d+)(?: in ([^\s(),]+))?(, via [^()]+)?\)/g

/**
 * Leaves out the line of an effect if the previous effect with its verb has the same. An async call
 * is named where it changes within a step, and only if the head of a step names it too.
 * @param texts The head and the details of each row.
 */
export function omitRepeatedSources(
  texts: readonly (readonly string[])[],
  rows: readonly Row[],
): string[][] {
  const verbs = new Map<string, string>()
  for (const { description } of rows.flatMap(listOwnSteps))
    for (const effect of description?.localEffects ?? []) {
      const [, line] = [...effect.matchAll(effectSource)].at(-1) ?? []
      if (line !== undefined) verbs.set(line, effect.split(/\W/, 1)[0]!)
    }
  const calls = texts.map(([head = '']) => /^\S+ \[(.+?)\]/.exec(head)?.[1])
  const latestLines = new Map<string, string>()
  return texts.map(([head = '', ...details], index) => {
    let latestCall = calls[index]
    const shorten = (source: string, line: string, call: string | undefined) => {
      const verb = verbs.get(line)
      if (verb === undefined) return source
      const isRepeated = latestLines.get(verb) === line
      const isLinked = call !== undefined && call !== latestCall && calls.includes(call)
      latestLines.set(verb, line)
      latestCall = call
      if (!isRepeated) return isLinked ? source : source.replace(` in ${call}`, '')
      return isLinked ? ` (in ${call})` : ''
    }
    return [head, ...details.map((detail) => detail.replace(effectSource, shorten))]
  })
}
