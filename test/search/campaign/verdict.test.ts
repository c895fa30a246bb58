// Each cell of the table of cases. test/product/modes/verdicts.test.ts provokes the cases in each front end.

import { defineNode, scenario, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { batchFromRun } from '../../../src/search/campaign/batch.ts'
import { type CampaignScope, decideCampaign } from '../../../src/search/campaign/verdict.ts'
import {
  type DiagnosticCase,
  diagnosticCases,
} from '../../../src/simulator/kernel/diagnostic-codes.ts'
import { withCase } from '../../../src/simulator/kernel/diagnostics.ts'

/** With all seeds, with few, and with one run. */
const levelsByCase: Record<DiagnosticCase, string> = {
  'broken-property': 'error error error',
  'idle-property': 'error error warn',
  'partly-idle': 'error warn warn',
  'idle-nodes': 'error error off',
  'missing-field': 'error warn warn',
  'no-fault': 'error warn warn',
  'unfinished-run': 'error error error',
  'misspelt-handler': 'error error warn',
  'unsound-check': 'error error error',
  'failed-baseline': 'error error warn',
  'idle-input': 'error error warn',
  'unknown-host': 'error error warn',
  'broken-task': 'error error warn',
  'caught-check': 'error error error',
  'failed-starts': 'error error warn',
  'unreached-check': 'error error warn',
  'idle-commands': 'error error note',
  'missing-value': 'error error warn',
  'empty-check': 'error error error',
  'ignored-code': 'error error error',
  'early-end': 'error error error',
  'console-assert': 'error error error',
  'shared-tables': 'error error error',
  'assumed-lock': 'error error error',
  'swept-bound': 'warn warn warn',
}

const node = defineNode('node', { initial: () => ({}) })
const subject = scenario({ title: 'Empty', nodes: { node: node() }, until: 1 })
const batch = batchFromRun(subject, simulate(subject, { seed: 1 }))

it.for(Object.keys(diagnosticCases) as DiagnosticCase[])('%s has its levels', (name) => {
  const { code } = diagnosticCases[name]
  const diagnostics = [withCase({ code, subject: 'it', message: 'brief' }, name, 'with the cause')]
  const [whole, part, sample] = levelsByCase[name].split(' ')
  const cells: [level: string | undefined, declaredSeeds: number, CampaignScope][] = [
    [whole, 1, {}],
    [part, 2, {}],
    [part, 1, { extent: 'part' }],
    [sample, 1, { extent: 'sample' }],
    [sample, 1, { isReplay: true }],
  ]
  for (const [level, seeds, scope] of cells) {
    const message = level === 'error' ? 'with the cause' : 'brief'
    expect(decideCampaign({ ...subject, seeds }, batch, { ...scope, diagnostics })).toMatchObject({
      verdict: level === 'error' ? 'undecided' : 'passed',
      diagnostics: level === 'off' ? [] : [{ code, subject: 'it', level, message }],
    })
  }
})
