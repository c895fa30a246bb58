// These need only Node.js, but start too many processes for the usual tests.

import { describe, expect, it } from 'vitest'
import { cluster, defineNode, ms, scenario, simulate, verify } from '../../../src/lightcone.ts'
import { createCounter, createCounting } from '../../real-code/external/counting.ts'

const counter = createCounter()
const run = (server) => simulate(createCounting(server), { seed: 1 })

describe('an external node', () => {
  it('has the same hash and origin whatever it logs in a crash', () => {
    const [first, second] = [1, 2].map(() => run(counter({ flaw: 'exits' })))
    expect(first.violations[0].message).toMatch(/code 7.*\n {2}giving up/s)
    expect(second).toMatchObject({
      hash: first.hash,
      violations: [{ origin: first.violations[0].origin }],
    })
  })

  it.each(['global', 'exitsIfReused'])(
    'may keep variables only if it is not reused: %s',
    (flaw) => {
      const runTwice = (server) => [run(server).verdict, run(server).verdict]
      expect(() => runTwice(createCounter()({ flaw }))).toThrow(/deterministic.*step 4 of n1/)
      expect(runTwice(createCounter({ reuse: false })({ flaw }))).toEqual(['passed', 'passed'])
    },
  )

  describe('under the model checker', () => {
    const sender = defineNode('sender', {
      client: true,
      initial: () => ({}),
      boot: (_state, ctx) => ctx.send('n1', { type: 'next' }),
      on: { next_ok() {} },
    })
    const native = defineNode('server', {
      initial: () => ({ count: 0 }),
      on: { next: (state, _message, ctx) => ctx.reply({ type: 'next_ok', id: ++state.count }) },
    })
    const search = (n1) =>
      verify(
        scenario({
          title: 'three requests',
          nodes: { n1, ...cluster(3, sender(), 'c') },
          until: ms(100),
          verify: {},
        }),
      )

    it('has the states of a native node, whether or not it reports its memory', () => {
      const { states } = search(native())
      expect(search(counter({ reportsMemory: true })).states).toBe(states)
      expect(search(counter()).states).toBe(states)
    })

    it('gives a counterexample that replays, without its inputs in the states', () => {
      const [found] = search(counter({ flaw: 'exits', reportsMemory: true })).violations
      expect(found).toMatchObject({ property: 'no-crash', replays: true })
      expect(found.steps.at(-1).before).toEqual({ count: 2, disk: { count: 2 } })
    })

    it.each(['seed', 'clock'])('must not depend on the %s', (flaw) => {
      expect(() => search(counter({ flaw }))).toThrow(/not to depend on the seed or the time/)
    })
  })
})
