import { currentProcess, unsupported } from '../emulated-process.ts'
import { type AnyFunction, toCallbackArgs, withOptionalCallback } from './callbacks.ts'
import { stream } from './streams.ts'

type SyncCodec = (bytes: Buffer, options?: object) => Buffer

/**
 * Native zlib streams use the real thread pool. This one buffers its input and emits all output at
 * the end.
 */
function createCodecStream(codec: SyncCodec, options?: object): object {
  const chunks: Buffer[] = []
  const transform = new stream.Transform({
    transform(chunk, _encoding, done) {
      chunks.push(chunk)
      done()
    },
    flush: (done) =>
      done(...(toCallbackArgs(() => codec(Buffer.concat(chunks), options)) as [Error | null])),
  })
  return Object.assign(transform, {
    close: () => transform.destroy(),
    flush: unsupported(
      'flush() of a stream of zlib',
      'compress each message by itself, or turn compression off',
    ),
  })
}

/** Builds the synchronous, callback and stream forms of each `node:zlib` codec. */
export function createZlib(realZlib: Record<string, unknown>): object {
  const exports: Record<string, AnyFunction> = {}
  for (const name of Object.keys(realZlib).filter((key) => `${key}Sync` in realZlib)) {
    const codec: SyncCodec = (bytes, options) => {
      if (/^(gzip|deflate)|Compress/.test(name))
        currentProcess().warnVersionDependent('compressed bytes')
      return (realZlib[`${name}Sync`] as SyncCodec)(bytes, options)
    }
    exports[`${name}Sync`] = codec
    exports[name] = withOptionalCallback(codec)
    exports[`create${name[0]!.toUpperCase()}${name.slice(1)}`] = (options?: object) =>
      createCodecStream(codec, options)
  }
  return exports
}
