// The random functions of `node:crypto`, drawn from the run's seed.

import { formatUuid } from '../../shared/crypto/uuid.ts'
import { toBuffer } from '../../shared/sockets/packets.ts'
import { createCodedError, createInvalidArgTypeError } from '../../shared/system-error.ts'
import { now } from '../builtins/clocks.ts'
import { currentProcess } from '../emulated-process.ts'

export function randomFillSync<Target extends ArrayBufferView | ArrayBuffer>(
  target: Target,
  offset = 0,
  size?: number,
): Target {
  const { random } = currentProcess().host.ctx
  const bytes = ArrayBuffer.isView(target) ? toBuffer(target) : Buffer.from(target)
  const width = (target as { BYTES_PER_ELEMENT?: number }).BYTES_PER_ELEMENT ?? 1
  const start = toByteCount('offset', offset, width, bytes.length)
  const end =
    size === undefined
      ? bytes.length
      : start + toByteCount('size', size, width, bytes.length - start)
  // `word()` returns 32 random bits; keep the top 8.
  for (let index = start; index < end; index++) bytes[index] = random.word() >>> 24
  return target
}

/** Converts a number of elements of `width` bytes each, and checks it as Node.js does. */
function toByteCount(name: string, count: unknown, width: number, max: number): number {
  if (typeof count !== 'number') throw createInvalidArgTypeError(name, 'number', count)
  if (count * width >= 0 && count * width <= max) return Math.floor(count * width)
  throw createCodedError(
    'ERR_OUT_OF_RANGE',
    `The value of "${name}" is out of range. It must be >= 0 && <= ${max}. Received ${count * width}`,
    RangeError,
  )
}

export const randomBytes = (size: number): Buffer => randomFillSync(Buffer.alloc(size))

export const randomUUID = (): string => formatUuid(randomBytes(16))

export const randomUUIDv7 = (): string => formatUuid(randomBytes(16), now())

export function randomInt(first: number, second?: number): number {
  const [min, max] = second === undefined ? [0, first] : [first, second]
  if (Number.isSafeInteger(min) && Number.isSafeInteger(max) && min < max)
    return currentProcess().host.ctx.random.int(min, max - 1)
  throw createCodedError(
    'ERR_OUT_OF_RANGE',
    `Expected whole numbers with min below max, got ${min} and ${max}.`,
    RangeError,
  )
}
