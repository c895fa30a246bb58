// A named replay is one that the user asks for: by a token, a file, or the name of a search's run.
// That user expects the failure, so a pass is explained. These diagnostics are notes, because the
// usual reason for a pass is that the bug is fixed.

import { basename } from 'node:path'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { findDivergence } from '../../failures/replay/prefix-hashes.ts'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { readFailure } from './corpus.ts'
import { describeHostDifferences } from './host.ts'
import { findOtherRegion, formatRegion } from './region/region.ts'
import { isToken, parseToken } from './token.ts'

/** A failing run ends with its violation, and with the crash of a node that threw. */
const failureEventsMax = 2

const passingAdvice =
  "If you have fixed the bug, diagnostics: { 'passing-replay': 'off' } silences this note."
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
export function formatFailureName({ path }: { readonly path?: string | undefined }): string {
  return path === undefined ? "token's failure" : `saved failure ${path}`
}

/**
 * @param run The recorded run of the failure's plan.
 * @param stale If no run reached the saved situation, a clause that says what is missing.
 */
export function describePassingReplay(named: NamedFailure, run: Run, stale?: string): Diagnostic {
  const { path, failure } = named
  const name = formatFailureName(named)
  const region = findOtherRegion(failure)
  const sentences = stale
    ? [`the ${name} is stale: ${stale}.`, compareRuns(failure, run), staleAdvice]
    : [
        `the ${name} does not recur.`,
        describeHostDifferences(failure),
        region &&
          `It was replayed with ${formatRegion(region)}, but a module that loaded before lightcone has this machine's settings.`,
        compareRuns(failure, run),
        passingAdvice,
      ]
  return {
    code: stale ? 'stale-replay' : 'passing-replay',
    subject: path === undefined ? `token-${failure.hash.slice(0, 8)}` : basename(path, '.json'),
    message: sentences.filter(Boolean).join(' '),
  }
}

function compareRuns({ trail, hash }: FailureRecord, run: Run): string {
  if (trail === undefined) return `Its run is ${run.hash === hash ? '' : 'not '}the saved one.`
  const divergence = findDivergence(trail, run.trace!.events)
  if (divergence === null) return 'Its run is the saved one.'
  const { sharedEvents, rangeLength } = divergence
  const first = sharedEvents + 1
  const last = sharedEvents + rangeLength
  if (last > trail.events - failureEventsMax)
    return `Its run is the saved one up to event ${sharedEvents} of ${trail.events}, just before the failure.`
  const position = first === last ? `at event ${first}` : `within events ${first} to ${last}`
  return `Its run is not the saved one: they diverge ${position} of ${trail.events}. The code or lightcone has changed, or the code depends on something outside the run, such as the machine or an id that a module draws.`
}

/** For the name of a guided, systematic or race run, which has a plan only if it fails. */
export function describeNameAsSeed(seed: string, reason: string): Diagnostic {
  return {
    code: 'stale-replay',
    subject: seed,
    message: `'${seed}' was run as an ordinary seed, because ${reason}. The pass does not show a fix: a search makes other runs once the code or lightcone has changed. Search again without the option seed, and keep the saved failure instead.`,
  }
}
