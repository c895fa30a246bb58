import { at, cluster, crash, ms, pause, scenario } from 'lightcone'
import { raft } from 'lightcone/raft'
import { expect, test } from 'vitest'
import { recordRun } from '../../../../../src/failures/recording/recording.ts'
import { createShownRun } from '../../../../../src/front-ends/viewer/model/shown-run.ts'
import { selectContents } from '../../../../../src/front-ends/viewer/summary/diagram/contents.ts'
import { planOf } from '../../../../../src/simulator/simulation/scenario/plan.ts'

test('a fault for which the summary has no step is drawn for as long as it lasts', () => {
  const faulty = scenario({
    title: 'Two faults',
    nodes: cluster(3, raft()),
    faults: [at(ms(10), crash('n1', { lasts: ms(5) })), at(ms(20), pause('n2', { lasts: ms(8) }))],
    until: ms(50),
  })
  const run = createShownRun('original', recordRun(faulty, planOf(faulty, 1)), null)
  expect(selectContents(run, { steps: [] }).faults).toMatchObject([
    { text: 'crash n1 for 5 ms', band: { from: ms(10), to: ms(15) } },
    { text: 'pause n2 for 8 ms', band: { from: ms(20), to: ms(28) } },
  ])
})
