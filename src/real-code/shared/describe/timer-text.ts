/** The source text of a function that only makes one call, such as `() => this.flush()`. */
const singleCall =
  /^(?:async\s*)?(?:\(\)\s*=>|function\s*\(\))\s*\{?\s*(?:(?:void|await|return)\s+)?((?:[\w$#]+\.)*)([\w#]+)\([^()]*\);?\s*\}?$/

/** These say nothing about the purpose of a timer. */
const genericNames = /^(?:.?.?|res|resolve|reject|callback|call|apply|done)$/
const collectionPrototypes = [Array.prototype, Map.prototype, Set.prototype]

/**
 * Describes a timer that fires by its callback, as in `flush() after 5 ms` or `poll() every 1 s`.
 * If that has no name, it returns `setTimeout(5 ms) fires`.
 */
export function formatFiredTimer(
  kind: string,
  delay: string,
  callback: object | undefined,
): string {
  const name = callback === undefined || kind === 'setImmediate' ? '' : findCallbackName(callback)
  if (genericNames.test(name)) return `${kind}(${delay}) fires`
  return `${name}() ${kind === 'setInterval' ? 'every' : 'after'} ${delay}`
}

function findCallbackName(callback: object): string {
  // A getter would run the user's code.
  const name: unknown = Object.getOwnPropertyDescriptor(callback, 'name')?.value
  if (typeof name === 'string' && name !== '') return name.replace(/^(?:bound )+/, '')
  const source = Function.prototype.toString.call(callback).replace(/\s+/g, ' ')
  const [, receiver = '', callee = ''] = singleCall.exec(source) ?? []
  if (receiver === '' || receiver === 'this.') return callee
  const isBuiltIn =
    receiver.endsWith('console.') || collectionPrototypes.some((each) => callee in each)
  return isBuiltIn ? '' : callee
}
