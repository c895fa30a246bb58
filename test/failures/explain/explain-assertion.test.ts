import { defineNode, ms, planOf, scenario } from 'lightcone'
import { expect, it } from 'vitest'
import { explainAssertion } from '../../../src/failures/explain/explain-assertion.ts'
import { formatSummaryBody } from '../../../src/failures/explain/summary/summary-text.ts'

const keys = ['k1', 'k2', 'k3']

const store = defineNode<{ items: string[] }, { type: 'put'; key: string }>('store', {
  initial: () => ({ items: [] }),
  boot(_state, ctx) {
    for (const key of keys) ctx.send('s', { type: 'put', key })
  },
  on: {
    put({ items }, { key }) {
      items.push(key)
    },
  },
})

it("prints a short run whole, whichever key the assertion's message names", () => {
  const world = scenario({ title: 'A store', nodes: { s: store() }, until: ms(100) })
  const error = new Error('expected { key: "k1", …(2) } to deeply equal { key: "k1", …(1) }')
  const { explanation } = explainAssertion(world, planOf(world, 1), error)!
  const text = formatSummaryBody(explanation.overview).join('\n')
  for (const key of keys) expect(text).toMatch(new RegExp(`\\d\\. .* s gets put \\{key: "${key}"`))
  expect(text).not.toMatch(/Not shown|property/)
})
