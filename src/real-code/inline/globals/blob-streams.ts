// Node's stream of a `Blob` waits for a real immediate after each chunk, which no wrapper can
// replace. A node gets a stream with all the bytes in one chunk instead, as a program does.

import { Blob } from 'node:buffer'
import { wrapFunctions } from '../node/wrappers.ts'

function createStream(blob: Blob): ReadableStream {
  return new ReadableStream({
    type: 'bytes',
    async pull(controller) {
      const bytes = await Blob.prototype.bytes.call(blob)
      if (bytes.length > 0) controller.enqueue(bytes)
      controller.close()
      controller.byobRequest?.respond(0)
    },
  })
}

export function wrapBlobStreams(): void {
  wrapFunctions(Blob.prototype, 'Blob.', {
    stream: (_node, _args, _callOriginal, blob: Blob) => createStream(blob),
    textStream: (_node, _args, _callOriginal, blob: Blob) =>
      createStream(blob).pipeThrough(new TextDecoderStream()),
  })
}
