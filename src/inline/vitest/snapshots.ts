// vitest and Jest number the snapshots of a test by their calls, so each run would record its own,
// with whatever bug it shows. Every snapshot matcher, built-in or custom, uses the runner's snapshot
// state. An inline snapshot belongs to its line, and so is the same for all runs.

import { type VirtualFunction, wrapFunctions } from '../globals/wrappers.ts'
import type { Incarnation } from '../run/incarnation.ts'
import { captureStack, findUserFrame } from '../stack-frames.ts'
import { getExpectState } from './vitest-state.ts'

function refuseSnapshot(node: Incarnation): never {
  throw node.refuse(
    'used a snapshot file',
    'Each run would record its own snapshot. Use toEqual, or toMatchInlineSnapshot with its value.',
    { stack: findUserFrame(captureStack()) ?? '' },
  )
}

const allowInline: VirtualFunction = (node, [options]: [{ isInline?: boolean }?], callOriginal) =>
  options?.isInline ? callOriginal() : refuseSnapshot(node)

export function refuseSnapshotFiles(): void {
  const state = getExpectState()?.snapshotState
  if (state === undefined) return
  wrapFunctions(state, 'snapshots.', { match: allowInline, probeExpectedSnapshot: allowInline })
  // `toMatchFileSnapshot` reads its file first.
  wrapFunctions(state.environment ?? {}, 'snapshots.', { resolveRawPath: refuseSnapshot })
}
