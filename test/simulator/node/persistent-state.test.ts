import { at, crash, defineNode, ms, scenario, seconds, simulate, UsageError } from 'lightcone'
import { expect, test } from 'vitest'

function restart(persistent) {
  const node = defineNode('node', {
    initial: () => ({
      log: [],
      get size() {
        return this.log.length
      },
    }),
    persistent,
    on: {},
  })
  const faults = [at(ms(1), crash('n1', { lasts: ms(1) }))]
  return simulate(
    scenario({ title: 'Restart', nodes: { n1: node() }, faults, until: seconds(1) }),
    { seed: 1 },
  )
}

test('a getter cannot be a persistent field, but may read one', () => {
  expect(() => restart(['size'])).toThrow(UsageError)
  expect(restart(['log']).verdict).toBe('passed')
})
