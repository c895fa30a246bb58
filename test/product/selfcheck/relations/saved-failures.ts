// Relation 5: a saved failure fails the bug, also after a harmless edit, and passes the fix.

import type { Scenario } from 'lightcone'
import { readCorpus } from '../../../../src/platform/corpus/corpus.ts'
import { encodeToken } from '../../../../src/platform/corpus/token.ts'
import { createCorpus } from '../../../front-ends/testing/temporary-corpus.ts'
import { replaySaved } from '../../../platform/corpus/replay-one.ts'
import { buildScenario, type Specification } from '../generator/specification.ts'
import type { Alarms } from './alarm.ts'
import { callToUphold } from './campaigns.ts'
import { findFailingRun, runProperty, seedCount } from './seeds.ts'

export function* checkSavedFailure(specification: Specification): Alarms {
  const bug = buildScenario(specification, 'bug')
  const fix = buildScenario(specification, 'fix')
  const { corpus } = createCorpus()
  const location = { corpus, file: import.meta.filename }
  const found = callToUphold(bug, { ...location, seeds: seedCount, save: true })
  if (found.pass) {
    if (findFailingRun(bug, seedCount)) yield { name: 'toUphold passes a failing seed' }
    return
  }
  const [saved] = readCorpus(corpus).saved
  if (saved === undefined) {
    yield { name: 'a failure is not saved', detail: found.message() }
    return
  }
  const { path, failure } = saved
  const unchanged = replaySaved(bug, saved)
  if (unchanged.note?.includes('do not allow'))
    yield { name: 'a saved failure has a disallowed fault', detail: unchanged.note }
  if (unchanged.outcome !== 'reproduced')
    yield { name: 'a saved failure gives another run', detail: found.message() }
  const seed = findNeutralSeed(bug, fix)
  const replays = {
    file: { replay: path },
    token: { token: encodeToken(failure) },
    corpus: { ...location, seeds: [seed, seed] as const },
  }
  for (const [source, options] of Object.entries(replays)) {
    if (callToUphold(bug, options, failure.property).pass)
      yield { name: 'a saved failure passes the bug', detail: [source, found.message()] }
    const { pass, message } = callToUphold(fix, options, failure.property)
    if (!pass)
      yield { name: 'a saved failure fails the fix', detail: [source, message(), found.message()] }
  }
  const features = [...specification.features, 'messageToSelf', 'randomDraw'] as const
  const { outcome, stale } = replaySaved(
    buildScenario({ ...specification, features }, 'bug'),
    saved,
  )
  if (outcome === 'passes' && stale === undefined)
    yield { name: 'a saved failure passes the edited bug without a note', detail: found.message() }
}

/**
 * Finds a seed that leaves the verdict to the saved failure. It must exercise the fix's property,
 * because a vacuous test fails. A seed on which the bug passes is preferred.
 */
function findNeutralSeed(bug: Scenario, fix: Scenario): number {
  const seeds = Array.from({ length: seedCount }, (_, index) => index + 1).filter(
    (seed) => runProperty(fix, { seed }).properties[0]!.exercised > 0,
  )
  return seeds.find((seed) => runProperty(bug, { seed }).verdict === 'passed') ?? seeds[0] ?? 1
}
