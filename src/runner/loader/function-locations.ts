import { Session } from 'node:inspector'
import { fileURLToPath } from 'node:url'
import { WrittenPlaces } from './source-locations.ts'
import { findSourcePosition } from './stack-traces.ts'

/** Finds out where functions are written; V8 alone knows, and tells debuggers. */
export class SourceLines {
  private readonly session = new Session()
  private readonly scripts = new Map<string, string>()
  private readonly written = new WrittenPlaces()

  constructor() {
    this.session.connect()
    this.session.on('Debugger.scriptParsed', ({ params }) => {
      this.scripts.set(params.scriptId, params.url)
    })
    this.session.post('Debugger.enable')
  }

  /** `lock.ts:12`, seen from where the command runs; `null` when nothing is known. */
  of(handler: unknown): string | null {
    const world = globalThis as { lightconeHandler?: unknown }
    world.lightconeHandler = handler
    let place: string | null = null
    // Within one thread the answers come before `post` returns.
    this.session.post('Runtime.evaluate', { expression: 'lightconeHandler' }, (_error, found) => {
      const objectId = found?.result.objectId
      if (objectId === undefined) return
      this.session.post('Runtime.getProperties', { objectId, ownProperties: true }, (_failed, properties) => {
        const location = properties?.internalProperties?.find(({ name }) => name === '[[FunctionLocation]]')
        const found = location?.value?.value as Location | undefined
        const url = found && this.scripts.get(found.scriptId)
        if (!url) return
        const path = url.startsWith('file:') ? fileURLToPath(url) : url
        const { line, column } = findSourcePosition(path, {
          line: found.lineNumber + 1,
          column: found.columnNumber + 1,
        })
        place = this.written.of(path, line - 1, column - 1)
      })
    })
    delete world.lightconeHandler
    return place
  }

  close(): void {
    this.session.disconnect()
  }
}

interface Location {
  readonly scriptId: string
  /** From 0. */
  readonly lineNumber: number
  /** From 0. */
  readonly columnNumber: number
}
