import { type Runtime, Session } from 'node:inspector'
import { toFilePath } from '../../corpus/caller.ts'
import { applySourceMap, type ParsedScript } from './script-positions.ts'
import { createLocationFormatter } from './source-locations.ts'
import { findSourcePosition } from './stack-traces.ts'

export interface SourceLocator {
  /**
   * Returns a location such as `lock.ts:12`, relative to the working directory, or `null` if it is
   * unknown. A `depth` above 0 locates the one function in its closure instead, that many times over.
   */
  readonly locate: (handler: unknown, depth?: number) => string | null
  readonly close: () => void
}

/** Finds the source location of a function. V8 exposes it only through the inspector. */
export function createSourceLocator(): SourceLocator {
  const session = new Session()
  const scripts = new Map<string, ParsedScript>()
  const formatLocation = createLocationFormatter()

  session.connect()
  session.on('Debugger.scriptParsed', ({ params }) => {
    scripts.set(params.scriptId, params)
  })
  session.post('Debugger.enable')

  // In a same-thread session, the callbacks run before `post` returns.
  function getProperties(objectId: string | undefined): Partial<Runtime.GetPropertiesReturnType> {
    let result = {}
    if (objectId !== undefined)
      session.post('Runtime.getProperties', { objectId, ownProperties: true }, (_error, found) => {
        result = found ?? {}
      })
    return result
  }

  function getInternal(
    objectId: string | undefined,
    name: string,
  ): Runtime.RemoteObject | undefined {
    return getProperties(objectId).internalProperties?.find((each) => each.name === name)?.value
  }

  function findWrapped(objectId: string | undefined): string | undefined {
    const [closure] = getProperties(getInternal(objectId, '[[Scopes]]')?.objectId).result ?? []
    const variables = getProperties(closure?.value?.objectId).result ?? []
    const functions = variables.filter(({ value }) => value?.type === 'function')
    return functions.length === 1 ? functions[0]!.value!.objectId : undefined
  }

  function locate(handler: unknown, depth = 0): string | null {
    const globals = globalThis as { lightconeHandler?: unknown }
    globals.lightconeHandler = handler
    let objectId: string | undefined
    session.post('Runtime.evaluate', { expression: 'lightconeHandler' }, (_error, found) => {
      objectId = found?.result.objectId
    })
    delete globals.lightconeHandler
    for (let level = 0; level < depth; level++) objectId = findWrapped(objectId)
    const found = getInternal(objectId, '[[FunctionLocation]]')?.value as Location | undefined
    const script = scripts.get(found?.scriptId ?? '')
    if (!found || !script?.url) return null
    const path = toFilePath(script.url)
    const generated = { line: found.lineNumber + 1, column: found.columnNumber + 1 }
    const { line, column } =
      applySourceMap(script, generated) ?? findSourcePosition(path, generated)
    return formatLocation(path, line - 1, column - 1)
  }

  function close(): void {
    session.disconnect()
  }

  return { locate, close }
}

interface Location {
  readonly scriptId: string
  /** Zero-based. */
  readonly lineNumber: number
  /** Zero-based. */
  readonly columnNumber: number
}
