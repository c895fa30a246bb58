// Runs `zlib`'s streams and callbacks inside `simulated()`, as `fetch` needs for a compressed
// response. Node.js gives each chunk to a native handle, which works on another thread. Here the
// handle works synchronously, and reports the result in the node's next event.

import zlib from 'node:zlib'
import { type VirtualFunction, wrapFunctions } from '../node/wrappers.ts'
import { readWallClock } from './clocks.ts'

interface NativeHandle {
  writeSync(...args: unknown[]): void
  onerror(...args: unknown[]): void
}

/** One for each class of native handles. */
const streamClasses = [
  'Inflate',
  'BrotliCompress',
  'BrotliDecompress',
  'ZstdCompress',
  'ZstdDecompress',
]

const writeCallbacks = new WeakMap<NativeHandle, () => void>()

/** A ZIP file stores times in steps of this many ms. */
const zipTimeStep = 2_000

/** By default, an entry of a ZIP file has the real time. */
const createZipEntry: VirtualFunction = (
  node,
  args: [unknown, unknown, { modified?: Date }?],
  callOriginal,
) => {
  const time = Math.floor(readWallClock(node) / zipTimeStep) * zipTimeStep
  args[2] = { ...args[2], modified: args[2]?.modified ?? new Date(time) }
  return callOriginal()
}

function wrapZipEntries(): void {
  const exported = Reflect.get(zlib, 'ZipEntry')
  if (exported === undefined) return
  // Archives call the base class of the exported one.
  for (const owner of [exported, Object.getPrototypeOf(exported)])
    for (const name of ['create', 'createSync', 'createStream', 'createSymlink'])
      wrapFunctions(owner, 'zlib.ZipEntry.', { [name]: createZipEntry })
}

let isInstalled = false

export function wrapCompression(): void {
  if (isInstalled) return
  isInstalled = true
  wrapZipEntries()
  for (const name of streamClasses) {
    const sample = new (Reflect.get(zlib, name))()
    wrapHandleClass(Object.getPrototypeOf(sample._handle))
    sample.close()
  }
}

function wrapHandleClass(prototype: object): void {
  wrapFunctions(prototype, 'zlib.', {
    init(_node, args: unknown[], callOriginal, handle: NativeHandle) {
      writeCallbacks.set(handle, args.find((arg) => typeof arg === 'function') as () => void)
      return callOriginal()
    },
    write(node, args: unknown[], _, handle: NativeHandle) {
      const onWritten = writeCallbacks.get(handle)
      if (onWritten === undefined)
        throw node.refuse('used a zlib stream from outside the run', 'Create it inside a node.')
      const { onerror } = handle
      let report = () => onWritten.call(handle)
      // An error must wait too, or it is emitted before `fetch` listens.
      handle.onerror = (...details) => {
        report = () => onerror.apply(handle, details)
      }
      handle.writeSync(...args)
      handle.onerror = onerror
      node.scheduleWork({ name: 'zlib' }, 'socket', 0, report)
    },
  })
}
