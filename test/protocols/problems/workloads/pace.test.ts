import {
  keyValueClient,
  logClient,
  planOf,
  scenario,
  simulate,
  transactionClient,
  transferTransactions,
} from 'lightcone'
import { cassandraClient } from 'lightcone/cassandra'
import { rangeClient } from 'lightcone/ranges'
import { describe, expect, it } from 'vitest'
import {
  createThinkTimeSampler,
  paceShape,
} from '../../../../src/protocols/problems/workloads/pace.ts'
import { UsageError } from '../../../../src/simulator/kernel/errors.ts'
import { Random } from '../../../../src/simulator/kernel/random.ts'
import { ms, seconds } from '../../../../src/simulator/kernel/time.ts'
import * as is from '../../../../src/simulator/options/checks.ts'

function pauses(options: Parameters<typeof createThinkTimeSampler>[0], count = 20_000): number[] {
  const draw = createThinkTimeSampler(options)
  const random = new Random('pauses')
  return Array.from({ length: count }, () => draw(random))
}

describe('createThinkTimeSampler', () => {
  it('samples from 0 to 200 ms by default', () => {
    const drawn = pauses({})
    expect(Math.min(...drawn)).toBeLessThan(100)
    expect(Math.max(...drawn)).toBeGreaterThan(ms(199))
    expect(Math.max(...drawn)).toBeLessThanOrEqual(ms(200))
  })

  it('samples exponential delays for a rate, with mean and deviation 1 / rate', () => {
    const drawn = pauses({ rate: 50 })
    const mean = drawn.reduce((sum, pause) => sum + pause, 0) / drawn.length
    const variance = drawn.reduce((sum, pause) => sum + (pause - mean) ** 2, 0) / drawn.length
    expect(Math.abs(mean - ms(20))).toBeLessThan(ms(1))
    expect(Math.abs(Math.sqrt(variance) - ms(20))).toBeLessThan(ms(1))
    expect(drawn.every((pause) => Number.isSafeInteger(pause) && pause >= 0)).toBe(true)
  })

  it.each([
    { rate: 0 },
    { rate: Number.NaN },
    { rate: 5, thinkTime: [0, seconds(1)] as const },
    { thinkTime: [ms(2), ms(1)] as const },
    { thinkTime: [0.5, 2] as const },
  ])('refuses %o', (options) => {
    expect(() => createThinkTimeSampler(is.options(paceShape)(options, 'client()'))).toThrow(
      UsageError,
    )
  })
})

describe('a client that is given a command without a pause', () => {
  const servers = ['client']
  const workload = transferTransactions({ client: ['a', 'b'] })
  const clients = [
    logClient({ servers }),
    keyValueClient({ servers }),
    transactionClient({ coordinators: servers, workload }),
    cassandraClient({ servers }),
    rangeClient({ driver: 'client' }),
  ]

  it.for(clients)('says what an operation looks like: $kind', (client) => {
    const alone = scenario({ title: 'A client', nodes: { client }, until: seconds(1) })
    const plan = { ...planOf(alone, 1), operations: { client: [{ type: 'buy' }] } }
    expect(simulate(alone, { plan }).violations[0].message).toMatch(
      /UsageError: Expected each operation of client to be \{ after, input \}.* got .*buy/,
    )
  })
})
