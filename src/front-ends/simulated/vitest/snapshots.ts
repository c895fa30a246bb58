// vitest and Jest number the snapshots of a test by their calls, so each run would record its own,
// with whatever bug it shows. Every snapshot matcher, built-in or custom, uses the runner's snapshot
// state. An inline snapshot belongs to its line, and so is the same for all runs.

import type { Incarnation } from '../../../real-code/inline/node/incarnation.ts'
import {
  type VirtualFunction,
  wrapFunctions,
  wrapGetter,
} from '../../../real-code/inline/node/wrappers.ts'
import {
  type CapturedStack,
  captureStack,
  findUserFrame,
} from '../../../real-code/inline/stack-frames.ts'
import { isUserPath, parseFrames } from '../../../simulator/kernel/stack-frames.ts'
import { getExpectState } from './vitest-state.ts'

interface SnapshotOptions {
  readonly isInline?: boolean
  /** Its stack trace leads to the matcher's call. */
  error?: Error
}

function refuseSnapshot(node: Incarnation): never {
  throw node.refuse(
    'used a snapshot file',
    'Each run would record its own snapshot. Use toEqual, or toMatchInlineSnapshot with its value.',
    { stack: findUserFrame(captureStack()) ?? '' },
  )
}

/** vitest finds the line of an inline snapshot by counting frames, so it must not see lightcone's. */
function omitOwnFrames({ stack = '' }: CapturedStack): Error {
  const lines = stack.split('\n').filter((line) => isUserPath(parseFrames(line)[0]?.path ?? ''))
  return Object.assign(new Error(), { stack: lines.join('\n') })
}

const allowInline: VirtualFunction = (node, [options]: [SnapshotOptions?], callOriginal) => {
  if (!options?.isInline) refuseSnapshot(node)
  options.error = omitOwnFrames(options.error ?? captureStack())
  return callOriginal()
}

/** Both snapshot functions in the `assert` of a context of node:test use a file. */
export function refuseNodeSnapshots(context: object): void {
  wrapGetter(Object.getPrototypeOf(context), 'assert', (_, assert: object) => {
    wrapFunctions(assert, 'assert.', { snapshot: refuseSnapshot, fileSnapshot: refuseSnapshot })
    return assert
  })
}

export function refuseSnapshotFiles(): void {
  const state = getExpectState()?.snapshotState
  if (state === undefined) return
  wrapFunctions(state, 'snapshots.', { match: allowInline, probeExpectedSnapshot: allowInline })
  // `toMatchFileSnapshot` reads its file first.
  wrapFunctions(state.environment ?? {}, 'snapshots.', { resolveRawPath: refuseSnapshot })
}
