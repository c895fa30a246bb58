export type Exports = Readonly<Record<string, unknown>>

/**
 * Creates the namespace object of a compiled ES module, with live bindings and sorted keys as the
 * specification requires.
 */
export function createNamespace(exports: Exports): Exports {
  const namespace = {}
  for (const name of Object.keys(exports).sort())
    Object.defineProperty(namespace, name, { enumerable: true, get: () => exports[name] })
  return Object.defineProperty(namespace, '__esModule', { value: true })
}

/**
 * Creates the namespace that an ES module sees when it imports CommonJS.
 * @param honoursEsModule whether `exports.default` is the default export if `__esModule` is set
 */
export function wrapCommonJs(exports: unknown, honoursEsModule: boolean): Exports {
  const exportsObject: Record<PropertyKey, unknown> = Object(exports)
  if (honoursEsModule && exportsObject.__esModule && 'default' in exportsObject)
    return exportsObject
  return new Proxy(
    {},
    {
      get: (_, name) =>
        name === 'default' ? exports : name === '__esModule' || exportsObject[name],
      has: (_, name) => name === 'default' || name in exportsObject,
      ownKeys: () => [...new Set([...Object.keys(exportsObject), 'default'])],
      getOwnPropertyDescriptor: (_, name) =>
        name === 'default' || name in exportsObject
          ? {
              get: () => (name === 'default' ? exports : exportsObject[name]),
              enumerable: true,
              configurable: true,
            }
          : undefined,
    },
  )
}
