/**
 * Values as text. This is the tests' own definition of equality: it shares no code with `src/simulator/data`.
 */

/** The same text for values that differ only in order, in sharing and in `undefined` fields. */
export const renderContents = (value: unknown): string => render(value, null)

/** The same text only for values that no handler can tell apart. */
export const renderLayout = (value: unknown): string => render(value, [])

/** @param visited the objects seen so far, or `null` to ignore layout */
function render(value: unknown, visited: unknown[] | null): string {
  if (typeof value === 'string') return `'${value}'`
  if (typeof value === 'bigint') return `${value}n`
  if (typeof value !== 'object' || value === null) return String(value)
  if (visited?.includes(value)) return `#${visited.indexOf(value)}`
  visited?.push(value)
  if (ArrayBuffer.isView(value)) return `${value.constructor.name}(${value})`
  if (Array.isArray(value)) return `[${value.map((item) => render(item, visited))}]`
  const parts: string[] = []
  if (value instanceof Set) for (const item of value) parts.push(render(item, visited))
  else if (value instanceof Map)
    for (const [key, item] of value) parts.push(`${render(key, visited)}=>${render(item, visited)}`)
  else
    for (const [key, item] of Object.entries(value))
      if (visited !== null || item !== undefined) parts.push(`${key}:${render(item, visited)}`)
  const type = value instanceof Set ? 'Set' : value instanceof Map ? 'Map' : ''
  return `${type}{${visited === null ? parts.sort() : parts}}`
}
