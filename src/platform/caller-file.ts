import { normalize } from 'node:path'
import { deepStackLimit, findUserFrames } from '../simulator/kernel/stack-frames.ts'
import { isFile } from './corpus/project.ts'

/** The innermost file on the stack that belongs to the user: usually the test. */
export function findCallerFile(stack = new Error('caller').stack ?? ''): string | undefined {
  return listCallerFiles(stack)[0]
}

/** The files on the stack that belong to the user, innermost first. */
export function listCallerFiles(stack = new Error('caller').stack ?? ''): string[] {
  return findUserFrames(stack)
    .map(({ path }) => normalize(path))
    .filter((path) => !path.includes('node_modules') && isFile(path))
}

/**
 * Lists the frames between the caller and the fast-check property whose predicate is running, or
 * returns `null` outside of one. fast-check keeps no record of that property, except on the stack.
 */
export function listPredicateFrames(): string[] | null {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = deepStackLimit
  const { stack } = new Error('caller')
  Error.stackTraceLimit = stackTraceLimit
  const frames = findUserFrames(stack)
  const depth = frames.findIndex(({ path }) => path.includes('/fast-check/lib/'))
  return depth < 0 ? null : frames.slice(0, depth).map(({ text }) => text)
}
