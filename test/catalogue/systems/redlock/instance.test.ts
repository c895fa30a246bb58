import { expect, it } from 'vitest'
import {
  at,
  cluster,
  crash,
  guardedStore,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  scenario,
  seconds,
  simulate,
  sometimes,
} from '../../../../src/engine.ts'
import { redlock, redlockInstance } from '../../../../src/entries/redlock.ts'
import { cases } from '../../../cases.ts'

const instances = ['r1', 'r2', 'r3']
const restarts = [
  at(ms(500), crash('r1', { lasts: ms(10) })),
  at(ms(600), crash('r2', { lasts: ms(10) })),
]

it.each([
  ['after restarts', seconds(1), restarts],
  ['when the keys expire', seconds(1), []],
  ['when one instance grants more than the others', seconds(10), restarts],
])(
  'a client that asks for more than longestTtl holds the lock only that long: %s',
  (_, third, faults) => {
    const subject = scenario({
      title: 'clients ask for 10 s',
      nodes: {
        ...cluster(2, redlockInstance({ longestTtl: seconds(1) }), 'r'),
        r3: redlockInstance({ longestTtl: third }),
        ...cluster(
          2,
          lockWorker(redlock)({ service: { servers: instances }, store: 'store', writes: 60 }),
          'worker',
        ),
        store: guardedStore(),
      },
      faults,
      until: seconds(4),
      holds: [mutualExclusionAtStore],
      reaches: [
        sometimes('the lock changes hands', guardedStore, ([store]) => store.turns.length > 1),
      ],
    })
    for (let seed = 1; seed <= cases(30); seed++) {
      const { violations, properties } = simulate(subject, { seed })
      expect(violations).toEqual([])
      expect(properties.find(({ type }) => type === 'sometimes').exercised).toBeGreaterThan(0)
    }
  },
)

it('refuses invalid options', () => {
  expect(() => redlockInstance({ ttl: 5 })).toThrow(
    expect.objectContaining({ code: 'unknown-option' }),
  )
  expect(() => redlockInstance({ longestTtl: '1s' })).toThrow(
    expect.objectContaining({ code: 'invalid-value' }),
  )
  expect(() => redlock({ servers: ['r1', 'r1'] })).toThrow(
    expect.objectContaining({ code: 'invalid-value' }),
  )
})
