import * as fc from 'fast-check'

/** A small set chosen to collide, so that two generated values are often equal or nearly so. */
const primitive = fc.constantFrom<unknown>(
  ...[undefined, null, true, 0, -0, 1, 0.5, Number.NaN, Infinity, -Infinity, 1n, 2n ** 70n],
  ...['', '1', 'null', 'n1', '$lightcone'],
)
const key = fc.constantFrom('a', 'b', '1', '__proto__', 'constructor', '$lightcone', 'value')
const bytes = fc.array(fc.nat(1), { maxLength: 2 })
const shortArray = { maxLength: 3 }

/** Any plain data value, without shared references. */
export const data: fc.Arbitrary<unknown> = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    primitive,
    fc.oneof(
      bytes.map((list) => Uint8Array.from(list)),
      bytes.map((list) => BigInt64Array.from(list, BigInt)),
      bytes.map((list) => Uint8Array.from(list).buffer),
      bytes.map((list) => new DataView(Uint8Array.from([9, ...list]).buffer, 1)),
      fc.constantFrom(0, -0, Number.NaN, Infinity).map((number) => Float64Array.of(number)),
      fc.nat(1).map((time) => new Date(time)),
    ),
    fc.array(tie('value'), shortArray),
    fc
      .tuple(fc.nat(2), tie('value'))
      .map(([index, value]) => Object.assign(new Array(3), { [index]: value })),
    fc.array(tie('value'), shortArray).map((members) => new Set(members)),
    fc.array(fc.tuple(tie('value'), tie('value')), shortArray).map((entries) => new Map(entries)),
    fc.array(fc.tuple(key, tie('value')), shortArray).map((entries) => Object.fromEntries(entries)),
  ),
})).value

/** A record of data in which some objects are reachable twice, or contain themselves. */
export const graph = fc.tuple(data, data, fc.boolean()).map(([one, other, isCyclic]) => {
  const shared: Record<string, unknown> = { one }
  const root = { list: [shared], byName: new Map([['shared', shared]]), other }
  if (isCyclic) shared.owners = new Set([root])
  return root
})

/** The same contents with every record, map and set in the opposite order. */
export function reverse(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(reverse)
  if (value instanceof Set) return new Set([...value].map(reverse).reverse())
  if (value instanceof Map) return new Map(reverse([...value].reverse()) as [unknown, unknown][])
  if (
    value === null ||
    typeof value !== 'object' ||
    Object.getPrototypeOf(value) !== Object.prototype
  )
    return value
  return Object.fromEntries(reverse(Object.entries(value).reverse()) as [string, unknown][])
}

/** Every object reachable from a value. */
export function reachable(value: unknown): Set<object> {
  const found = new Set<object>()
  const visit = (part: unknown) => {
    if (typeof part !== 'object' || part === null || found.has(part)) return
    found.add(part)
    if (ArrayBuffer.isView(part)) visit(part.buffer)
    else
      for (const inner of part instanceof Map
        ? [...part].flat()
        : part instanceof Set
          ? part
          : Object.values(part))
        visit(inner)
  }
  visit(value)
  return found
}
