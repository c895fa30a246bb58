import node from 'node:buffer'

function ZeroFilledBuffer(value: string | number, encoding?: BufferEncoding): Buffer {
  return typeof value === 'number' ? Buffer.alloc(value) : Buffer.from(value, encoding)
}
ZeroFilledBuffer.prototype = Buffer.prototype
Object.setPrototypeOf(ZeroFilledBuffer, Buffer)

/**
 * `node:buffer` with all allocations zero-filled, because uninitialized memory is nondeterministic.
 */
export const buffer = {
  ...node,
  Buffer: Object.assign(ZeroFilledBuffer, Buffer, {
    allocUnsafe: (size: number) => Uint8Array.prototype.fill.call(Buffer.allocUnsafe(size), 0),
    allocUnsafeSlow: (size: number) => Buffer.alloc(size),
  }),
}
