import { normalize } from 'node:path'
import { isFile } from '../corpus/project.ts'
import { findUserFrames } from '../simulator/kernel/stack-frames.ts'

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
