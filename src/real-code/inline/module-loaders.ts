// Finds out from the stack whether a node's real I/O is a module loader's. A node may load a module,
// which reads files, and a loader that compiles it may write a cache. The module itself runs with the
// loader below it on the stack too, but must change nothing real.

import { normalize } from 'node:path'
import { isInstalled } from '../../platform/compiler/files.ts'
import { captureFrames, toFilePath } from '../../platform/corpus/caller.ts'
import { libraryRoot } from '../../platform/package-paths.ts'

/** A module loader that is further down the stack than this does not excuse real I/O. */
const framesMax = 100

/** The loaders that evaluate modules. Others, such as tsx and Babel, are hooks that these call. */
const loaderFiles =
  /^node:internal\/modules\/|[\\/]vite[\\/].*module-runner|[\\/]node_modules[\\/](?:jest-runtime|jiti)[\\/]/

/** Loaders put at most this much text before a module's function. */
const wrapperColumnsMax = 32

/** Jest 29 gives that function this name, and shifts its columns. */
const jestWrapperName = 'Object.<anonymous>'

/** Lists the frames above the innermost one of a loader; `null` if there is no loader. */
function listFramesAboveLoader(): NodeJS.CallSite[] | null {
  // Raw frames, because the test runner's formatter may itself read files.
  const frames = captureFrames(framesMax, listFramesAboveLoader)
  const index = frames.findIndex((frame) => loaderFiles.test(frame.getFileName() ?? ''))
  return index === -1 ? null : frames.slice(0, index)
}

function isTopLevel(frame: NodeJS.CallSite): boolean {
  if (frame.getFunctionName() === jestWrapperName) return true
  return (
    frame.getEnclosingLineNumber() === 1 && frame.getEnclosingColumnNumber()! <= wrapperColumnsMax
  )
}

/** Whether a frame is the user's code, or the top level of a package's module. */
function isLoadedCode(frame: NodeJS.CallSite): boolean {
  const file = frame.getFileName()
  if (!file || file.startsWith('node:')) return false
  const path = normalize(toFilePath(file))
  if (path.startsWith(libraryRoot)) return false
  return !isInstalled(path) || isTopLevel(frame)
}

/** Whether a module is being loaded, or the test runner is formatting a stack trace. */
export const isLoadingModule = (): boolean => listFramesAboveLoader() !== null

/** Whether the caller is a loader or one of its hooks, and not the module that it is loading. */
export function isCalledByLoader(): boolean {
  return listFramesAboveLoader()?.some(isLoadedCode) === false
}

/** The files of the hooks that have begun an asynchronous write, whose next steps follow the run. */
const cacheWriters = new Set<string>()

function findCallingFile(): string | undefined {
  return captureFrames(framesMax, findCallingFile)
    .map((frame) => normalize(toFilePath(frame.getFileName() ?? 'node:')))
    .find((path) => !path.startsWith('node:') && !path.startsWith(libraryRoot))
}

/** Like `isCalledByLoader`, for an asynchronous write. It records the caller for `isCacheWriter`. */
export function beginCacheWrite(): boolean {
  if (!isCalledByLoader()) return false
  const file = findCallingFile()
  if (file !== undefined && isInstalled(file)) cacheWriters.add(file)
  return true
}

export const isCacheWriter = (): boolean => cacheWriters.has(findCallingFile() ?? '')
