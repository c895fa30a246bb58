import { normalize } from 'node:path'
import { isFile } from '../corpus/project.ts'
import { findUserFrames } from '../simulator/kernel/stack-frames.ts'

/** The innermost file on the stack that belongs to the user: usually the test. */
export function findCallerFile(stack = new Error('caller').stack ?? ''): string | undefined {
  return findUserFrames(stack)
    .map(({ path }) => normalize(path))
    .find((path) => !path.includes('node_modules') && isFile(path))
}
