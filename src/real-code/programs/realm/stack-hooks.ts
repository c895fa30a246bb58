// Packages find their caller's file through `Error.prepareStackTrace`, and then read files beside
// it. So the frames that such a hook receives must have the paths that the program sees.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import { findCallSite } from '../describe/call-sites.ts'
import { findRunningImage, formatStack } from '../emulated-process.ts'
import { formatFrame, realFrames } from './stacks.ts'

/** Maps each hook, and each wrapper too, to its wrapper. Programs save and restore hooks. */
const wrappers = new WeakMap<object, unknown>()

/** Wraps a value that a program assigns to `Error.prepareStackTrace`. */
export function withVirtualFrames(hook: unknown): unknown {
  if (typeof hook !== 'function' || hook === formatStack) return hook
  return getOrCreate(wrappers, hook, () => {
    const wrapper = new Proxy(hook, {
      apply: (_, receiver, [error, frames]) =>
        hook.call(receiver, error, frames?.map(toVirtualFrame)),
    })
    wrappers.set(wrapper, wrapper)
    return wrapper
  })
}

function toVirtualFrame(frame: NodeJS.CallSite): NodeJS.CallSite {
  const image = findRunningImage()
  const site = image && !realFrames.has(frame) ? findCallSite(image, frame) : undefined
  if (site === undefined) return frame
  const { source, line, column } = site
  const overrides: Record<PropertyKey, () => unknown> = {
    getFileName: () => source.virtualPath,
    getScriptNameOrSourceURL: () => source.virtualPath,
    getLineNumber: () => line,
    getColumnNumber: () => column,
    toString: () => formatFrame(frame, site),
  }
  const virtualFrame = new Proxy(frame, {
    get(_, key) {
      const member = overrides[key] ?? Reflect.get(frame, key)
      return typeof member === 'function' ? member.bind(frame) : member
    },
  })
  realFrames.set(virtualFrame, frame)
  return virtualFrame
}
