// The headers of a `Request` or `Response`. They stay plain pairs until a program asks for them,
// because creating a native `Headers` costs more than simulating a request.

import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import { token } from '../../shared/http/token.ts'
import { share } from '../realm/patches.ts'

export type HeaderPair = [name: string, value: string]
export type HeadersInit = ConstructorParameters<typeof Headers>[0]

/** A valid value that has no white space to trim. */
const NORMALIZED_VALUE = /^(?![\t ])[\t -\xff]*(?<![\t ])$/

let cachedHeadersClass: typeof Headers | undefined

/** Returns the native `Headers` class, which is deterministic but slow to load. */
export function getNativeHeaders(): typeof Headers {
  // All processes use this class; `share` tracks a program's changes so that they can be reverted.
  cachedHeadersClass ??= withoutDeterminismGuard(() => share(Headers))
  return cachedHeadersClass
}

/** The native class decides on anything unusual, and throws its own errors. */
function toPairs(init: HeadersInit): HeaderPair[] {
  if (init === undefined) return []
  if (Object(init) !== init) return [...new (getNativeHeaders())(init)]
  const entries: unknown[] = Symbol.iterator in init ? [...init] : Object.entries(init)
  return entries.map((entry) => {
    if (!Array.isArray(entry) || entry.length !== 2)
      return [...new (getNativeHeaders())([entry as HeaderPair])][0]!
    const [name, value] = [`${entry[0]}`, `${entry[1]}`]
    if (token.test(name) && NORMALIZED_VALUE.test(value)) return [name, value]
    return [name, new (getNativeHeaders())([[name, value]]).get(name)!]
  })
}

function refuseChange(): never {
  throw new TypeError('immutable')
}

export class HeaderList {
  private contents: Headers | HeaderPair[]
  private readonly isImmutable: boolean

  /** Takes pairs that are known to be valid. */
  constructor(pairs: HeaderPair[], isImmutable = false) {
    this.contents = pairs
    this.isImmutable = isImmutable
  }

  /** @throws TypeError if a name or value is invalid. */
  static parse(init: HeadersInit): HeaderList {
    return new HeaderList(toPairs(init))
  }

  get pairs(): Iterable<HeaderPair> {
    return this.contents
  }

  get headers(): Headers {
    if (!Array.isArray(this.contents)) return this.contents
    const headers = new (getNativeHeaders())(this.contents)
    // Node.js has no public way to create immutable headers.
    if (this.isImmutable)
      for (const name of ['append', 'delete', 'set'])
        Object.defineProperty(headers, name, { value: refuseChange, writable: true })
    this.contents = headers
    return headers
  }

  /** Adds a content type unless there is one. It must precede any use of `headers`. */
  addContentType(type: string): void {
    const pairs = this.contents as HeaderPair[]
    if (type !== '' && !pairs.some(([name]) => name.toLowerCase() === 'content-type'))
      pairs.push(['content-type', type])
  }

  clone(): HeaderList {
    return new HeaderList([...this.headers], this.isImmutable)
  }
}
