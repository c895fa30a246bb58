import { fileURLToPath } from 'node:url'
import { isFile } from '../corpus/project.ts'

const ownFolder = fileURLToPath(new URL('..', import.meta.url))

/** `at name (path:1:2)` or `at path:1:2`. The path may contain spaces and parentheses. */
const stackFrame = /^\s*at (?:async )?(?:.*? \((.+):\d+:\d+\)|(.+):\d+:\d+)$/gm

/** The innermost file on the stack that belongs to the user: usually the test. */
export function findCallerFile(stack = new Error('caller').stack ?? ''): string | undefined {
  for (const [, named, anonymous] of stack.matchAll(stackFrame)) {
    const location = named ?? anonymous!
    const path = location.startsWith('file:') ? fileURLToPath(location) : location
    if (!path.startsWith(ownFolder) && !path.includes('node_modules') && isFile(path)) return path
  }
  return undefined
}
