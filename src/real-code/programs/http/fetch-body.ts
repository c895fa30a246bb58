// The body of a `Request` or `Response`. Text and bytes become a stream only if a program asks for one.

import type { ReadableStream } from 'node:stream/web'
import { inspect, MIMEType } from 'node:util'
import { fromKeys } from '../../../simulator/data/collections.ts'
import { toBuffer } from '../../shared/sockets/packets.ts'
import { consumers, getWebStreams, stream } from '../builtins/streams.ts'
import { type Coroutine, spawn } from '../loop/coroutines.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { Blob, getBlobBytes } from '../web/blob.ts'
import { encodeFormData, FormData, parseFormData } from '../web/form-data.ts'
import type { HeaderList } from './fetch-headers.ts'

export type Content = string | Buffer | AsyncIterable<unknown> | null

export const isBuffered = (content: Content): content is string | Buffer =>
  typeof content === 'string' || Buffer.isBuffer(content)

export const isStreamed = (source: unknown): source is AsyncIterable<unknown> =>
  typeof source === 'object' && source !== null && Symbol.asyncIterator in source

export const isWebStream = (source: unknown): source is ReadableStream =>
  isStreamed(source) && 'getReader' in source && source instanceof getWebStreams().ReadableStream

const isDisturbed = (source: object): boolean =>
  Boolean(Reflect.get(source, Symbol.for('nodejs.stream.disturbed')))

/** Returns the content of what a program has passed as a body, and the type that it implies. */
export function extractContent(source: unknown): { content: Content; type: string } {
  if (source === undefined || source === null) return { content: null, type: '' }
  if (source instanceof ArrayBuffer) return { content: Buffer.from(source.slice(0)), type: '' }
  if (ArrayBuffer.isView(source)) return { content: Buffer.from(toBuffer(source)), type: '' }
  if (isStreamed(source)) {
    const isRead = source instanceof stream.Readable ? source.readableDidRead : isDisturbed(source)
    if (isRead || Reflect.get(source, 'locked') === true)
      throw new TypeError('Response body object should not be disturbed or locked')
    return { content: source, type: '' }
  }
  if (source instanceof Blob) return { content: getBlobBytes(source), type: source.type }
  if (source instanceof FormData) {
    const { bytes, type } = encodeFormData(source)
    return { content: bytes, type }
  }
  const type =
    source instanceof URLSearchParams ? 'application/x-www-form-urlencoded' : 'text/plain'
  return { content: `${source}`, type: `${type};charset=UTF-8` }
}

/** Most chunks are plain `Uint8Array`s, which lack the methods of `Buffer`. */
function createStream(content: NonNullable<Content>, isReceived: boolean): ReadableStream {
  const { ReadableStream } = getWebStreams()
  const copy = (value: unknown) => new Uint8Array(toBuffer(value as string))
  if (isBuffered(content)) return ReadableStream.from(content.length > 0 ? [copy(content)] : [])
  // Node.js passes the bytes of a program's own iterable on as they are.
  const toChunk = isReceived
    ? copy
    : (value: unknown) => (value instanceof Uint8Array ? value : Buffer.from(value as string))
  const iterator = content[Symbol.asyncIterator]()
  const source = {
    pull: (controller: ReadableStreamDefaultController) =>
      TypedEmulatedPromise.resolve(iterator.next()).then(({ done, value }) =>
        done ? controller.close() : controller.enqueue(toChunk(value)),
      ),
    cancel: () => TypedEmulatedPromise.resolve(iterator.return?.()).then(() => {}),
  }
  return new ReadableStream(source as never, { highWaterMark: 0 })
}

/** Leaves the stream locked. */
function readStream(source: ReadableStream): Promise<Buffer> {
  return spawn(function* (): Coroutine<Buffer> {
    const reader = source.getReader()
    const chunks: Uint8Array[] = []
    for (;;) {
      const { done, value } = (yield reader.read()) as IteratorResult<unknown>
      if (done) return Buffer.concat(chunks)
      if (!(value instanceof Uint8Array)) throw new TypeError('Received non-Uint8Array chunk')
      chunks.push(value)
    }
  }) as unknown as Promise<Buffer>
}

export class Body {
  /** Makes the body unreadable once it is aborted, even if all of the body has arrived. */
  signal: AbortSignal | undefined
  /** Whether it has come from the network. */
  isReceived = false
  private content: Content
  private webStream: ReadableStream | null
  private isTaken = false

  constructor(content: Content) {
    this.content = content
    this.webStream = isWebStream(content) ? content : null
  }

  get isNull(): boolean {
    return this.content === null
  }

  get isUsed(): boolean {
    return this.isTaken || (this.webStream !== null && isDisturbed(this.webStream))
  }

  get isUnusable(): boolean {
    return this.isUsed || this.webStream?.locked === true
  }

  get stream(): ReadableStream | null {
    if (this.content === null || this.webStream !== null) return this.webStream
    this.webStream = createStream(this.isTaken ? '' : this.content, this.isReceived)
    if (this.isTaken) this.webStream.getReader()
    return this.webStream
  }

  /** Returns the content, and marks the body as used. */
  take(): Content {
    if (this.isUnusable) throw new TypeError('Body is unusable: Body has already been read')
    this.isTaken = this.content !== null
    if (!isBuffered(this.content)) return this.webStream ?? this.content
    this.webStream?.getReader()
    return this.content
  }

  clone(): Body {
    if (this.isUnusable) throw new TypeError('Body has already been consumed.')
    if (this.content === null || isBuffered(this.content)) return new Body(this.content)
    const [retained, copy] = this.stream!.tee()
    this.webStream = retained
    return new Body(copy)
  }

  read<Value>(convert: (bytes: Buffer) => Value): Promise<Value> {
    return new TypedEmulatedPromise((resolve) => {
      if (this.content !== null) this.signal?.throwIfAborted()
      const content = this.take() ?? ''
      if (isBuffered(content)) resolve(convert(toBuffer(content)))
      else
        resolve(
          (isWebStream(content) ? readStream(content) : consumers.buffer(content)).then(convert),
        )
    })
  }
}

export interface Message {
  readonly headerList: HeaderList
  readonly body: Body
}

const decodeText = (bytes: Buffer) => bytes.toString().replace(/^\ufeff/, '')

const getContentType = ({ headerList }: Message) => headerList.headers.get('content-type') ?? ''

function normalizeMediaType(type: string): string {
  try {
    return String(new MIMEType(type))
  } catch {
    return ''
  }
}

const READERS: Record<string, (bytes: Buffer, message: Message) => unknown> = {
  arrayBuffer: (bytes) => new Uint8Array(bytes).buffer,
  blob: (bytes, message) =>
    new Blob([bytes], { type: normalizeMediaType(getContentType(message)) }),
  bytes: (bytes) => new Uint8Array(bytes),
  formData: (bytes, message) => parseFormData(bytes, getContentType(message)),
  json: (bytes) => JSON.parse(decodeText(bytes)),
  text: decodeText,
}

/**
 * Gives a class the members that `Request` and `Response` share, and makes all its members
 * enumerable. Frameworks subclass, wrap and copy these classes, so they have the shape of Node's:
 * no base class, and no fields.
 */
export function completeMessageClass<Instance>(
  { name, prototype }: { readonly name: string; readonly prototype: Instance & object },
  getMessage: (instance: Instance) => Message,
  inspectedFields: readonly string[],
): void {
  const members = {
    get headers(): Headers {
      return getMessage(this as Instance).headerList.headers
    },
    get body(): ReadableStream | null {
      return getMessage(this as Instance).body.stream
    },
    get bodyUsed(): boolean {
      return getMessage(this as Instance).body.isUsed
    },
  }
  Object.defineProperties(prototype, Object.getOwnPropertyDescriptors(members))
  for (const [method, convert] of Object.entries(READERS))
    Reflect.set(prototype, method, function (this: Instance) {
      const message = getMessage(this)
      return message.body.read((bytes) => convert(bytes, message))
    })
  for (const member of Object.getOwnPropertyNames(prototype))
    Object.defineProperty(prototype, member, { enumerable: member !== 'constructor' })
  Object.defineProperty(prototype, Symbol.toStringTag, { value: name, configurable: true })
  Reflect.set(prototype, inspect.custom, function (this: object, _: number, options: object) {
    const fields = fromKeys(inspectedFields, (field) => Reflect.get(this, field))
    return `${name} ${inspect(fields, options)}`
  })
}
