import { type Field, findField } from '../../../simulator/trace/wire/http2.ts'

const NOT_MODIFIED = '304'

/**
 * Compares the body that a stream receives with its header `content-length` (RFC 9113, §8.1.1).
 * The `accept` methods return false if the message is malformed.
 */
export class BodyLength {
  /** The bytes yet to arrive: `undefined` before the headers, and `null` if any number may. */
  private remaining: number | null | undefined

  /** @param request The headers of the request, if this is its response. */
  constructor(request: readonly Field[] = []) {
    if (findField(request, ':method') === 'HEAD') this.remaining = null
  }

  get mayEnd(): boolean {
    return !this.remaining
  }

  /** Also takes trailers. */
  acceptHeaders(fields: readonly Field[], isLast: boolean): boolean {
    if (this.remaining === undefined) {
      const declared = findField(fields, 'content-length')
      if (declared !== undefined && !/^\d+$/.test(declared)) return false
      const isFree = declared === undefined || findField(fields, ':status') === NOT_MODIFIED
      this.remaining = isFree ? null : Number(declared)
    }
    return !isLast || this.mayEnd
  }

  acceptData(length: number): boolean {
    if (typeof this.remaining !== 'number') return true
    this.remaining -= length
    return this.remaining >= 0
  }
}
