import { simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { layOutDiagram } from '../../../src/failures/diagram/layout.ts'
import { createSummaryDiagram } from '../../../src/failures/diagram/summary-diagram.ts'
import { explainUnchanged, loadScenario, storedPlans } from '../explain/stored-failures.ts'

it('the late accept of Paxos spans the crash of its recipient', { tags: 'slow' }, async () => {
  const { scenario, plan, property } = storedPlans.find((each) =>
    each.scenario.endsWith('forgets-its-promise'),
  )!
  const world = await loadScenario(scenario)
  const explanation = explainUnchanged(world, plan, property)
  const { trace } = simulate(world, { plan: explanation.plan, record: true })
  const diagram = createSummaryDiagram(explanation.overview.steps, trace!.events, [
    'n1',
    'n2',
    'n3',
  ])
  const { arrows, outages } = layOutDiagram(diagram, 800)
  const { message, start, end } = arrows.at(-1)!
  expect(message.label).toMatch(/^accept /)
  expect(outages).toMatchObject([{ kind: 'down', x: end.x }])
  expect(start.y).toBeLessThan(outages[0]!.top)
  expect(end.y).toBeGreaterThan(outages[0]!.bottom)
})
