// The web streams that convert text and compress. Each is a pair of a writable and a readable side.

import type * as WebStreams from 'node:stream/web'
import { getWebStreams } from '../builtins/streams.ts'
import { createCodecStream } from '../builtins/zlib.ts'
import { toWebPair } from './stream-adapters.ts'

class StreamPair {
  readonly readable: WebStreams.ReadableStream
  readonly writable: WebStreams.WritableStream

  constructor({ readable, writable }: WebStreams.ReadableWritablePair) {
    this.readable = readable
    this.writable = writable
  }
}

/** Creates a stream that emits each result that is not empty. */
function createConverter<Input>(
  convert: (chunk: Input) => ArrayLike<unknown>,
  finish: () => ArrayLike<unknown>,
): WebStreams.TransformStream {
  const emit = (
    output: ArrayLike<unknown>,
    target: WebStreams.TransformStreamDefaultController,
  ) => {
    if (output.length > 0) target.enqueue(output)
  }
  return new (getWebStreams().TransformStream)({
    transform: (chunk, controller) => emit(convert(chunk), controller),
    flush: (controller) => emit(finish(), controller),
  })
}

class TextDecoderStream extends StreamPair {
  constructor(...args: ConstructorParameters<typeof TextDecoder>) {
    const decoder = new TextDecoder(...args)
    super(
      createConverter(
        (chunk: Uint8Array) => decoder.decode(chunk, { stream: true }),
        () => decoder.decode(),
      ),
    )
    const { encoding, fatal, ignoreBOM } = decoder
    Object.assign(this, { encoding, fatal, ignoreBOM })
  }
}

class TextEncoderStream extends StreamPair {
  readonly encoding = 'utf-8'

  constructor() {
    const encoder = new TextEncoder()
    // The first half of a surrogate pair waits for the next chunk.
    let pendingSurrogate = ''
    const convert = (chunk: unknown) => {
      const text = pendingSurrogate + String(chunk)
      pendingSurrogate = /[\uD800-\uDBFF]$/.test(text) ? text.slice(-1) : ''
      return encoder.encode(text.slice(0, text.length - pendingSurrogate.length))
    }
    super(createConverter(convert, () => encoder.encode(pendingSurrogate)))
  }
}

function createCodecPair(classByFormat: Record<string, string>, format: string) {
  if (!Object.hasOwn(classByFormat, format))
    throw new TypeError(`The argument 'format' is invalid. Received '${format}'`)
  return toWebPair(createCodecStream(classByFormat[format]!))
}

class CompressionStream extends StreamPair {
  constructor(format: string) {
    super(
      createCodecPair(
        { gzip: 'Gzip', deflate: 'Deflate', 'deflate-raw': 'DeflateRaw', brotli: 'BrotliCompress' },
        format,
      ),
    )
  }
}

class DecompressionStream extends StreamPair {
  constructor(format: string) {
    super(
      createCodecPair(
        {
          gzip: 'Gunzip',
          deflate: 'Inflate',
          'deflate-raw': 'InflateRaw',
          brotli: 'BrotliDecompress',
        },
        format,
      ),
    )
  }
}

export const transformStreams = {
  TextDecoderStream,
  TextEncoderStream,
  CompressionStream,
  DecompressionStream,
}
