// Finds the places in a simulated program's source that are calling the runtime.

import { findPackage, isInstalled } from '../../../platform/compiler/files.ts'
import { captureFrames } from '../../../platform/corpus/caller.ts'
import { shorten } from '../../../simulator/data/format.ts'
import { type CallSite, formatCallSite } from '../../shared/describe/origin.ts'
import type { ProjectImage, SourceFile } from '../loader/project-image.ts'
import { readRealFile } from '../real-files.ts'

type ProgramSite = CallSite & { readonly source: SourceFile }

/** Deep enough to reach the user's code below a framework's middleware. */
const FRAMES_MAX = 50

/** Returns the program's frames of the current stack, innermost first. */
export function captureCallSites(image: ProjectImage): ProgramSite[] {
  return findCallSites(image, captureStack())
}

/** Captures the current stack. Mapping its frames to the source costs more, and can wait. */
export function captureStack(): NodeJS.CallSite[] {
  return captureFrames(FRAMES_MAX, captureFrames)
}

export function findCallSites(
  image: ProjectImage,
  frames: readonly NodeJS.CallSite[],
): ProgramSite[] {
  return frames.flatMap((frame) => findCallSite(image, frame) ?? [])
}

/** Maps a frame to the program's source; `undefined` if it is not the program's. */
export function findCallSite(image: ProjectImage, frame: NodeJS.CallSite): ProgramSite | undefined {
  const path = frame.getFileName()
  const source = path ? image.find(path) : undefined
  if (source === undefined) return undefined
  const generated = { line: frame.getLineNumber() ?? 1, column: frame.getColumnNumber() ?? 1 }
  return { source, ...source.compiled.findSource(generated), isOwn: !isInstalled(source.path) }
}

/** Returns sentences that name the code which is calling the runtime, for an error message. */
export function describeCaller(image: ProjectImage): string {
  const sites = captureCallSites(image)
  const [caller] = sites
  if (caller === undefined) return ''
  if (caller.isOwn) return ` The call is at ${formatCallSite(caller)}.`
  const own = sites.find(({ isOwn }) => isOwn)
  const from = own === undefined ? '' : `, from ${formatCallSite(own)}`
  return ` The call is in the package ${findPackage(caller.source.path)?.name}, at ${formatCallSite(caller)}${from}. The option modules of program() can replace a package.`
}

/** Returns the source text from a site to the end of its statement or line. */
export function readCodeAt({ source, line, column }: CallSite): string {
  const text = readRealFile(source.path).toString().split('\n')[line - 1] ?? ''
  const before = text.slice(0, Math.max(0, text.lastIndexOf('await', column - 1)))
  const start = before.replace(/\bfor\s+$/, '').length
  let depth = 0
  let end = start
  for (; end < text.length; end++) {
    if ('([{'.includes(text[end]!)) depth++
    else if (')]}'.includes(text[end]!) ? --depth < 0 : text[end] === ';' && depth === 0) break
  }
  return shorten(text.slice(start, end).trim(), 80)
}
