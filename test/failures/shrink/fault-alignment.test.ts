import { expect, it } from 'vitest'
import { at, ms, pause, planOf } from '../../../src/engine.ts'
import { shrink } from '../../../src/failures/shrink/shrink.ts'
import { atCall } from '../../../src/simulator/faults/call-fault.ts'
import deposits from './retried-deposits.ts'

const sixthDeposit = { from: 'client', to: 'n1', name: 'deposit', nth: 6 }

it.each([
  ['a fault at a call', [atCall(sixthDeposit, 'reply', { type: 'drop' })], []],
  [
    'a fault some time after the first call',
    [atCall({ ...sixthDeposit, nth: 1 }, 'request', pause('n1', { lasts: ms(60) }), ms(10.5))],
    [],
  ],
  ['a pinned message', [], [{ from: 'n1', to: 'client', nth: 6, arrivals: [] }]],
  ['a timed fault', [at(ms(10.5), pause('n1', { lasts: ms(60) }))], []],
])('%s follows its operation when earlier ones are removed', (_, faults, pins) => {
  const operations = { client: [1, 1, 1, 1, 1, 500, 1] }
  const plan = { ...planOf(deposits, 1), operations, faults, network: { latency: ms(1), pins } }
  expect(shrink(deposits, plan, 'paid once').plan.operations).toEqual({ client: [500] })
})
