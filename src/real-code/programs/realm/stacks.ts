import type { CallSite } from '../../shared/describe/origin.ts'
import { findCallSite } from '../describe/call-sites.ts'
import type { ProjectImage } from '../loader/project-image.ts'

/** The native frame behind each frame that a program's own stack hook has received. */
export const realFrames = new WeakMap<NodeJS.CallSite, NodeJS.CallSite>()

/**
 * Formats a stack with only the program's frames and virtual paths. It must be deterministic,
 * because servers send stacks in responses.
 * @param image the project's files, which the program sees under `/app`
 */
export function formatProgramStack(
  image: ProjectImage,
  error: Error,
  sites: readonly NodeJS.CallSite[],
): string {
  let stack = Error.prototype.toString.call(error)
  for (const site of sites) {
    const callSite = findCallSite(image, realFrames.get(site) ?? site)
    if (callSite !== undefined) stack += `\n    at ${formatFrame(site, callSite)}`
  }
  return stack
}

export function formatFrame(frame: NodeJS.CallSite, { source, line, column }: CallSite): string {
  const location = `${source.virtualPath}:${line}:${column}`
  // Remove `$lc.…`, the helpers that the loader inserts into the code.
  const name = frame.getFunctionName()?.replace(/.*\$lc\.\w+\.?/, '')
  return name ? `${name} (${location})` : location
}

/**
 * Rewrites the stack of an error that escapes its program to real paths, so that an editor can open
 * them.
 * @param moreFrames lines to append
 */
export function restoreRealPaths(image: ProjectImage, error: Error, moreFrames = ''): void {
  if (typeof error.stack !== 'string') return
  const stack = error.stack.replace(/(?<=^ {4}at (?:.* \()?)\/.*?(?=:\d+:\d+)/gm, (path) =>
    image.realPath(path),
  )
  Reflect.set(error, 'stack', stack + moreFrames)
}
