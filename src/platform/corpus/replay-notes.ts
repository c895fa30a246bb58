// The diagnostics of a saved failure that passes.

import { basename } from 'node:path'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { CheckedFailure } from './checked-failure.ts'
import { describePassingReplay, formatFailureName, type NamedFailure } from './named-replay.ts'
import { withRegion } from './region/region.ts'

const unreachedAdvice =
  'No run near it fails, but it may no longer detect its bug. If a fix rules that situation out, delete the file. Otherwise save a new failure in its place; if the bug is fixed, undo the fix meanwhile.'

/** A saved failure that a front end has selected for a replay. */
export interface FailureToReplay extends NamedFailure {
  /**
   * Why it is selected.
   * - `own`: it was saved for this test or scenario.
   * - `pinned`: an option of `toUphold` names it, and stays in the suite after the fix.
   * - `requested`: the user names it and expects it to recur, so a pass is always explained.
   * - `orphaned`: its owner is gone. It counts only if it recurs.
   * - `uncertain`: its owner may be another test. It counts only if its own plans fail.
   */
  readonly role: 'own' | 'pinned' | 'requested' | 'orphaned' | 'uncertain'
}

/** @param record Repeats the replay's run with a trace. */
export function listReplayNotes(
  selected: FailureToReplay,
  { result, stale, skipped, region }: CheckedFailure,
  record: () => Run,
): Diagnostic[] {
  const { path, role } = selected
  if (skipped !== undefined) return [describeSkippedFault(path, skipped)]
  if (stale !== undefined && path !== undefined && role !== 'pinned')
    return [describeStaleFailure(path, stale)]
  if (role === 'own') return []
  const needsReason = result.outcome === 'passes' && role === 'requested'
  return stale !== undefined || needsReason
    ? [describePassingReplay(selected, withRegion(region, record), stale)]
    : []
}

/** @param reason A clause that says what the run lacks. */
export function describeStaleFailure(
  path: string,
  reason: string,
  advice = unreachedAdvice,
): Diagnostic {
  return {
    code: 'stale-failure',
    subject: basename(path, '.json'),
    message: `the saved failure ${path} is stale: ${reason}. ${advice}`,
  }
}

/** A note, because the file of a fixed bug must not fail a strict test. */
function describeSkippedFault(path: string | undefined, reason: string): Diagnostic {
  return {
    code: 'skipped-fault',
    subject: path === undefined ? 'token' : basename(path, '.json'),
    message: `the ${formatFailureName({ path })} passes without a fault that the test does not allow: ${reason}. Keep it if it fails when you undo the fix.`,
  }
}
