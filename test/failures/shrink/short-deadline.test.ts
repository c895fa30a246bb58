import { always, defineNode, ms, planOf, scenario, seconds, shrink } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { check, createGossipStore } from '../../front-ends/simulated/suites/key-value/stores.ts'
import { catchFailure } from '../../real-code/inline/run-once.ts'

/** Returns the report, and the number of runs that lasted for the default deadline of 30 s. */
async function shrinkFailure(store, options) {
  let fullRuns = 0
  const start = (node, context) => {
    if (node.name === 'n1') setTimeout(() => fullRuns++, 29_000)
    return store.start(node, context)
  }
  const adapter = { ...store, start, consistency: 'eventual' }
  const { message } = await catchFailure(check(adapter, { seed: 1, ...options }))
  return { message, fullRuns }
}

const swarm = { faults: ['isolated-leader'], delay: [0] }

describe('a failure at the deadline', { tags: 'slow' }, () => {
  it('is shrunk with a short deadline, and reported with the full one', async () => {
    const { message, fullRuns } = await shrinkFailure(createGossipStore('no repair'), {
      swarm,
      full: true,
    })
    expect(message).toContain('shrunk from 14 operations')
    expect(fullRuns).toBeLessThan(10)
    expect(message).toContain('after 30 s without new faults')
  })

  it('keeps its fault if the store is too slow for the short deadline', async () => {
    const store = createGossipStore('no repair')
    const start = (node, context) => {
      const onMessage = (handle) => node.onMessage((entries) => setTimeout(handle, 10_000, entries))
      return store.start({ ...node, onMessage }, context)
    }
    const { message } = await shrinkFailure({ ...store, start }, { swarm })
    expect(message).toContain('after 30 s without new faults')
    expect(message).toMatch(
      /operation#1: test: drop messages from the leader.*\n {2}operation#2: .*\n\n/,
    )
  })
})

it('shortcuts are tried only with the short deadline, if there is one', () => {
  let deadline = 'full'
  const client = defineNode('client', {
    initial: () => ({ isLate: false }),
    operations: () => ['read'],
    boot(_state, ctx) {
      if (ctx.operations.length > 0) ctx.after(ms(deadline === 'full' ? 100 : 1), 'deadline')
    },
    timeout: {
      deadline(state) {
        state.isLate = true
      },
    },
  })
  const waiting = scenario({
    title: 'Waiting',
    nodes: { client: client() },
    until: seconds(1),
    holds: [always('in time', client, ([state]) => !state!.isLate)],
  })
  const withShortDeadline = <Result>(body: () => Result) => {
    deadline = 'short'
    const result = body()
    deadline = 'full'
    return result
  }
  const listDeadlines = (overrides: object) => {
    const deadlines = new Set<string>()
    const listShortcuts = () => {
      deadlines.add(deadline)
      return []
    }
    shrink({ ...waiting, listShortcuts, ...overrides }, planOf(waiting, 1), 'in time')
    return [...deadlines]
  }
  expect(listDeadlines({ withShortDeadline })).toEqual(['short'])
  expect(listDeadlines({})).toEqual(['full'])
})
