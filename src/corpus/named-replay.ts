// A named replay is one that the user asks for: by a token, a file, or the name of a search's run.
// Whoever asks expects the failure, so a pass is explained. These diagnostics are notes, because the
// usual reason for a pass is that the bug is fixed.

import { basename } from 'node:path'
import type { FailureRecord } from '../explore/replay/failure-record.ts'
import { findDivergence } from '../explore/replay/prefix-hashes.ts'
import { isToken, parseToken } from '../explore/replay/token.ts'
import type { Diagnostic } from '../simulator/kernel/diagnostics.ts'
import type { Run } from '../simulator/simulation/simulation.ts'
import { readFailure } from './corpus.ts'
import { describeHostDifferences } from './host.ts'

const staleAdvice =
  'No run near it fails, but it may no longer detect its bug. Unless you have fixed that, search for the failure again, and save it as a file.'

export interface NamedFailure {
  /** Absent for a token. */
  readonly path?: string
  readonly failure: FailureRecord
}

/** @throws UsageError unless the argument is a whole token, or the path of a saved failure. */
export function readNamedFailure(tokenOrPath: string): NamedFailure {
  return isToken(tokenOrPath) && !tokenOrPath.endsWith('.json')
    ? { failure: parseToken(tokenOrPath) }
    : { path: tokenOrPath, failure: readFailure(tokenOrPath) }
}

/** Returns a noun phrase without its article. */
export function formatFailureName({ path }: NamedFailure): string {
  return path === undefined ? "token's failure" : `saved failure ${path}`
}

/**
 * @param run The recorded run of the failure's plan.
 * @param stale If no run reached the saved situation, a clause that says what is missing.
 */
export function describePassingReplay(named: NamedFailure, run: Run, stale?: string): Diagnostic {
  const { path, failure } = named
  const name = formatFailureName(named)
  const sentences = stale
    ? [`the ${name} is stale: ${stale}.`, compareRuns(failure, run), staleAdvice]
    : [`the ${name} does not recur.`, describeHostDifferences(failure), compareRuns(failure, run)]
  return {
    code: stale ? 'stale-replay' : 'passing-replay',
    subject: path === undefined ? `token-${failure.hash.slice(0, 8)}` : basename(path, '.json'),
    message: sentences.filter(Boolean).join(' '),
  }
}

function compareRuns({ trail, hash }: FailureRecord, run: Run): string {
  const same = 'Its run has the saved events up to the failure.'
  if (trail === undefined) return run.hash === hash ? same : 'Its run is not the saved one.'
  const divergence = findDivergence(trail, run.trace!.events)
  // The last saved event is the violation.
  if (divergence === null || divergence.sharedEvents >= trail.events - 1) return same
  const first = divergence.sharedEvents + 1
  const last = divergence.sharedEvents + divergence.rangeLength
  if (last >= trail.events)
    return `Its run has at least the first ${divergence.sharedEvents} of the ${trail.events} saved events.`
  const position = first === last ? `at event ${first}` : `within events ${first} to ${last}`
  return `Its run is not the saved one: they diverge ${position} of ${trail.events}. The code has changed, or it uses a value from outside the run, such as a random id of a module.`
}

/** For the name of a guided, systematic or race run, which has a plan only if it fails. */
export function describePassingSearch(seed: string | number): Diagnostic {
  return {
    code: 'stale-replay',
    subject: `${seed}`,
    message: `'${seed}' does not fail, so its name was run as an ordinary seed. That does not show a fix: a search makes other runs once the code or lightcone has changed. Remove the option seed to search again, and keep the saved failure instead.`,
  }
}
