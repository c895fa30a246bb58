import { cluster, defineNode, ms, Simulation, scenario, simulate } from 'lightcone'
import { describe, expect, it } from 'vitest'

const callCount = 200

function createScenario(label = 'a') {
  const server = defineNode('server', {
    initial: () => ({ a: 0, b: 0 }),
    boot(state, ctx) {
      for (let call = 0; call < callCount; call++) {
        if (ctx.buggify(label)) state.a++
        if (ctx.buggify('b')) state.b++
      }
    },
  })
  return scenario({ title: 'Rare paths', nodes: cluster(2, server()), until: ms(1) })
}

describe('ctx.buggify', () => {
  const results = Array.from({ length: 40 }, (_, seed) => {
    const simulation = new Simulation(createScenario(), { seed })
    return { notes: simulation.run().stats.notes, ...simulation.states }
  })

  it('enables each label in some seeds, independently of the others and for all nodes', () => {
    expect(new Set(results.map(({ n1 }) => `${n1.a > 0} ${n1.b > 0}`)).size).toBe(4)
    for (const { n1, n2 } of results) expect(n1.a > 0).toBe(n2.a > 0)
  })

  it('takes an enabled path in about a quarter of the calls, and notes each', () => {
    for (const { n1, n2, notes } of results.filter(({ n1 }) => n1.a > 0)) {
      expect(n1.a).toBeGreaterThan(callCount / 8)
      expect(n1.a).toBeLessThan(callCount / 2)
      expect(notes['buggify: a']).toBe(n1.a + n2.a)
    }
  })

  it('rejects an empty label', () => {
    const { violations } = simulate(createScenario(''), { seed: 1 })
    expect(violations[0].message).toContain('ctx.buggify(label)')
  })
})
