// Relation 5: a saved failure fails the bug, also after a harmless edit, and passes the fix.

import { readCorpus } from '../../../src/corpus/corpus.ts'
import { replaySaved } from '../../../src/corpus/replay-saved.ts'
import { encodeToken } from '../../../src/explore/replay/token.ts'
import { createCorpus } from '../../testing/temporary-corpus.ts'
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
  if (replaySaved(bug, saved).outcome !== 'reproduced')
    yield { name: 'a saved failure gives another run', detail: found.message() }
  const seed = [1, 2, 3].find((it) => runProperty(bug, { seed: it }).verdict === 'passed') ?? 1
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
