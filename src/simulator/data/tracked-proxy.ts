const originals = new WeakMap<object, object>()

/**
 * Creates a proxy and records its target, so that cloning maps the proxy and the target to one
 * copy.
 */
export function createTrackedProxy<Value extends object>(
  value: Value,
  handler: ProxyHandler<Value>,
): Value {
  const proxy = new Proxy(value, handler)
  originals.set(proxy, value)
  return proxy
}

/** Returns the target of a tracked proxy, or the value itself if it is not one. */
export function unwrapProxy(value: object): object {
  return originals.get(value) ?? value
}
