import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { readCorpus } from '../../../src/platform/corpus/corpus.ts'

/** Creates a folder of saved failures for the current test. */
export function createCorpus() {
  const corpus = mkdtempSync(join(tmpdir(), 'lightcone-corpus-'))
  onTestFinished(() => rmSync(corpus, { recursive: true }))
  return { corpus, readPlans: () => readCorpus(corpus).saved.map(({ failure }) => failure.plan) }
}
