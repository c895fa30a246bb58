// `Blob` and `File`. The native classes return native promises, which the simulator cannot
// schedule; these return the emulated `TypedEmulatedPromise`.

import { toBuffer } from '../../shared/sockets/packets.ts'
import { now } from '../builtins/clocks.ts'
import { toWeb } from '../builtins/streams.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'

export let getBlobBytes: (blob: Blob) => Buffer

function toPartBytes(part: unknown): Buffer {
  if (part instanceof Blob) return getBlobBytes(part)
  if (part instanceof ArrayBuffer) return Buffer.from(part)
  return toBuffer(ArrayBuffer.isView(part) ? part : String(part))
}

export class Blob {
  readonly #bytes: Buffer
  readonly #type: string

  static {
    getBlobBytes = (blob) => blob.#bytes
  }

  constructor(
    parts: Iterable<unknown> = [],
    { type = '', endings }: { readonly type?: string; readonly endings?: string } = {},
  ) {
    const convert = (part: unknown) =>
      endings === 'native' && typeof part === 'string' ? part.replaceAll('\r\n', '\n') : part
    this.#bytes = Buffer.concat([...parts].map(convert).map(toPartBytes))
    this.#type = /^[ -~]*$/.test(type) ? String(type).toLowerCase() : ''
  }

  get size(): number {
    return this.#bytes.length
  }

  get type(): string {
    return this.#type
  }

  get [Symbol.toStringTag](): string {
    return 'Blob'
  }

  slice(start?: number, end?: number, type = ''): Blob {
    return new Blob([this.#bytes.subarray(start, end)], { type })
  }

  bytes(): Promise<Uint8Array> {
    return TypedEmulatedPromise.resolve(new Uint8Array(this.#bytes))
  }

  arrayBuffer(): Promise<ArrayBufferLike> {
    return TypedEmulatedPromise.resolve(new Uint8Array(this.#bytes).buffer)
  }

  text(): Promise<string> {
    return TypedEmulatedPromise.resolve(this.#bytes.toString())
  }

  stream(): ReturnType<typeof toWeb> {
    return toWeb(this.size === 0 ? [] : [new Uint8Array(this.#bytes)])
  }
}

export class File extends Blob {
  readonly name: string
  readonly lastModified: number

  constructor(
    parts: Iterable<unknown>,
    name: string,
    options: { readonly type?: string; readonly lastModified?: number } = {},
  ) {
    super(parts, options)
    this.name = String(name)
    this.lastModified = options.lastModified ?? now()
  }

  override get [Symbol.toStringTag](): string {
    return 'File'
  }
}
