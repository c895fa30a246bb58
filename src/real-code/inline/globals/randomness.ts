// Seeded replacements for `Math.random` and `crypto`'s random functions inside `simulated()`. An
// `Incarnation` is a simulated node from one start until its next crash.

import nodeCrypto from 'node:crypto'
import { posix, win32 } from 'node:path'
import type { Random } from '../../../simulator/kernel/random.ts'
import { formatUuid } from '../../shared/crypto/uuid.ts'
import { startLocalWork } from '../../shared/loop/local-work.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { type VirtualFunction, wrapFunctions } from '../node/wrappers.ts'
import { runOutsideNodes } from '../run/ownership.ts'
import { captureStack, listUserAndPackageFrames } from '../stack-frames.ts'
import { readWallClock } from './clocks.ts'
import { getPoolStream, observeDraw } from './random-pools.ts'

type Bytes = ArrayBufferView | ArrayBuffer

/** `offset` and `size` count elements, as in `crypto.randomFillSync`. */
function fill<Target extends Bytes>(random: Random, target: Target, offset = 0, size?: number) {
  const bytes = ArrayBuffer.isView(target)
    ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
    : new Uint8Array(target)
  const width = (target as { readonly BYTES_PER_ELEMENT?: number }).BYTES_PER_ELEMENT ?? 1
  const end = size === undefined ? bytes.length : (offset + size) * width
  for (let index = offset * width; index < end; index++) bytes[index] = random.int(0, 255)
  return target
}

export const drawBytes = (node: Incarnation, size: number, stream = node.name): Buffer =>
  fill(node.run.getByteStream(stream), Buffer.alloc(size))

const randomUUID = (node: Incarnation) => formatUuid(drawBytes(node, 16))

/** Returns the stream for a call that `observeDraw` has seen. */
const selectStream = (node: Incarnation) => node.run.getByteStream(getPoolStream() ?? node.name)

/** More bytes than any key or id has. */
const poolSizeMin = 1_024

/** Whether a package drew these bytes for a pool in its module, as base64id does. */
const isPoolRefill = (result: unknown) =>
  (result as Bytes).byteLength >= poolSizeMin &&
  listUserAndPackageFrames(captureStack())[0]?.includes('node_modules')

function reportLater(node: Incarnation, name: string, report: () => void): void {
  const { delay, finish } = startLocalWork(node.instance, { name }, report)
  if (delay === 0) setImmediate(finish)
  else node.setTimer(name, delay, finish)
}

/** Adds the form of a function that takes a callback as its last argument. */
function allowCallback(
  name: string,
  draw: (node: Incarnation, args: never) => unknown,
): VirtualFunction {
  return (node, args: unknown[]) => {
    const callback = args.at(-1)
    if (typeof callback !== 'function') return draw(node, args as never)
    const result = draw(node, args.slice(0, -1) as never)
    const finish = () => callback(null, result)
    // A pool outlives a run, so only some runs refill it, and the refill must not be an event.
    // A tick that a microtask queues follows all pending promise callbacks, as real I/O would.
    if (isPoolRefill(result)) queueMicrotask(() => process.nextTick(finish))
    else reportLater(node, name, finish)
    return undefined
  }
}

const randomFillSync = (node: Incarnation, args: [Bytes, number?, number?]) =>
  fill(selectStream(node), ...args)

/** The size of the smallest known pool of masks, that of `ws`. */
const maskPoolSizeMin = 8_192

/**
 * WebSocket clients mask frames with bytes from a pool in their module, which outlives a run. Such
 * a pool gets zeros, because the run that refills it would otherwise shift its later draws.
 */
function fillUnlessMaskPool(node: Incarnation, args: [Bytes, number?, number?]): Bytes {
  const [target] = args
  const isMaskPool =
    Buffer.isBuffer(target) &&
    target.length >= maskPoolSizeMin &&
    /\b(frame|generateMask) \(/.test(captureStack().stack ?? '')
  return isMaskPool ? target.fill(0) : randomFillSync(node, args)
}

const randomBytes = allowCallback('crypto.randomBytes', (node, [size]: [number]) =>
  fill(selectStream(node), Buffer.alloc(size)),
)

function randomInt(node: Incarnation, [first, second]: [number, number?]): number {
  const [min, end] = second === undefined ? [0, first] : [first, second]
  return node.run.getByteStream(node.name).int(min, end - 1)
}

export function wrapRandomness(): void {
  wrapFunctions(Math, 'Math.', { random: (node) => node.instance.ctx.random.bits() / 2 ** 32 })
  // The first call loads a library that draws random placeholders, which would shift only that run.
  for (const flavor of [posix, win32])
    wrapFunctions(flavor, 'path.', { matchesGlob: (_node, _args, call) => runOutsideNodes(call) })
  wrapFunctions(crypto, 'crypto.', { randomUUID })
  wrapFunctions(nodeCrypto, 'crypto.', {
    randomUUID,
    randomUUIDv7: (node) => formatUuid(drawBytes(node, 16), readWallClock(node)),
    randomInt: allowCallback('crypto.randomInt', randomInt),
  })
  const getRandomValues = (node: Incarnation, [target]: [Bytes]) => randomFillSync(node, [target])
  wrapFunctions(crypto, 'crypto.', { getRandomValues }, observeDraw)
  wrapFunctions(
    nodeCrypto,
    'crypto.',
    {
      randomBytes,
      randomFillSync: fillUnlessMaskPool,
      randomFill: allowCallback('crypto.randomFill', randomFillSync),
    },
    observeDraw,
  )
}
