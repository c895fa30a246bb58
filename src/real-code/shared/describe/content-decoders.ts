import { brotliDecompressSync, constants, unzipSync } from 'node:zlib'
import { contentDecoders } from '../../../simulator/trace/wire/http.ts'

/** A larger body is shown as it was sent. */
const maxOutputLength = 4 * 1024 * 1024

/** Lets reports show compressed bodies, including those that a fault has cut. */
export function installContentDecoders(): void {
  const install = (encoding: string, decode: typeof unzipSync, finishFlush: number) =>
    contentDecoders.set(encoding, (bytes) => {
      try {
        const input = Buffer.from(bytes, 'latin1')
        return decode(input, { finishFlush, maxOutputLength }).toString('latin1') || bytes
      } catch {
        return bytes
      }
    })
  for (const encoding of ['gzip', 'deflate']) install(encoding, unzipSync, constants.Z_SYNC_FLUSH)
  install('br', brotliDecompressSync, constants.BROTLI_OPERATION_FLUSH)
}
