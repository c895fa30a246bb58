export type Exports = Readonly<Record<string, unknown>>

/**
 * Creates the namespace object of a compiled ES module, with live bindings and sorted keys as the
 * specification requires.
 */
export function createNamespace(exports: Exports): Exports {
  const namespace = {}
  for (const name of Object.keys(exports).sort())
    Object.defineProperty(namespace, name, { enumerable: true, get: findGetter(exports, name) })
  return Object.defineProperty(namespace, '__esModule', { value: true })
}

/**
 * Creates the namespace that an ES module sees when it imports CommonJS.
 * @param honoursEsModule whether `exports.default` is the default export if `__esModule` is set
 * @param wholeNames the exports whose value is `exports` itself
 */
export function wrapCommonJs(
  exports: unknown,
  honoursEsModule: boolean,
  wholeNames: readonly (string | symbol)[] = ['default'],
): Exports {
  const exportsObject: Record<PropertyKey, unknown> = Object(exports)
  if (honoursEsModule && exportsObject.__esModule && 'default' in exportsObject)
    return exportsObject
  return new Proxy(
    {},
    {
      get: (_, name) =>
        wholeNames.includes(name) ? exports : name === '__esModule' || exportsObject[name],
      has: (_, name) => wholeNames.includes(name) || name in exportsObject,
      ownKeys: () => [...new Set([...Object.keys(exportsObject), ...wholeNames])],
      getOwnPropertyDescriptor: (_, name) =>
        wholeNames.includes(name) || name in exportsObject
          ? {
              get: () => (wholeNames.includes(name) ? exports : exportsObject[name]),
              enumerable: true,
              configurable: true,
            }
          : undefined,
    },
  )
}

/** Gives an ES module's exports their live bindings. */
export function defineExports(exports: object, getters: readonly [string, () => unknown][]): void {
  for (const [name, get] of getters)
    Object.defineProperty(exports, name, { enumerable: true, configurable: true, get })
  Object.defineProperty(exports, '__esModule', { value: true })
}

/** `export * from`. */
export function exportAll(exports: object, from: Exports): void {
  for (const name of Object.keys(from))
    if (name !== 'default' && !Object.hasOwn(exports, name))
      Object.defineProperty(exports, name, { enumerable: true, get: findGetter(from, name) })
}

/** Reuses an export's getter, so that a read does not pass through every module that re-exports it. */
function findGetter(exports: Exports, name: string): () => unknown {
  return Object.getOwnPropertyDescriptor(exports, name)!.get ?? (() => exports[name])
}
