import { expect, it } from 'vitest'
import { TestProgress } from '../../../../src/front-ends/simulated/report/test-progress.ts'
import type { Call } from '../../../../src/simulator/trace/calls/call.ts'

function showProgress(left: { runs: number } | { ms: number }, calls: Call[], processes = 1) {
  let line = ''
  const forecast = { countRunsDone: () => 40, estimateWorkLeft: () => left }
  const progress = new TestProgress('orders', forecast, (describe) => {
    line = describe(10_000)
  })
  progress.addCalls(calls)
  progress.show(processes)
  return line
}

const write = { from: 'api', to: 'store', name: 'PUT a', outcome: 'empty' } as Call
const poll = {
  from: 'reader',
  to: 'redis',
  protocol: 'redis',
  name: 'XREAD events',
  outcome: 'empty',
} as Call

it('progress gives the runs done and planned, and the most frequent call', () => {
  expect(showProgress({ runs: 120 }, [write, poll, poll, poll], 2)).toBe(
    "simulating 'orders': 40 of about 160 runs in 2 processes, 30 s left; 75% of the calls are reader → redis: XREAD events, which mostly finds nothing",
  )
  expect(showProgress({ runs: 1 }, [poll, write, write])).toMatch(/66% .* api → store: PUT a$/)
})

it('progress names a request, and not the handshakes before it', () => {
  const connect: Call = { ...poll, protocol: 'tcp', name: 'connect', isHandshake: true }
  expect(showProgress({ runs: 1 }, [connect, connect, poll])).toMatch(/100% .* XREAD/)
})

it('a test with a time limit plans no number of runs', () => {
  expect(showProgress({ ms: 590_000 }, [])).toBe("simulating 'orders': 40 runs, 10 min left")
})
