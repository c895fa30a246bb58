import { describe, expect, it } from 'vitest'
import { shrink } from '../../../src/failures/shrink/shrink.ts'
import { TrialRunner } from '../../../src/failures/trials/trial-runner.ts'
import { batchFromRun, firstFailures, mergeBatches } from '../../../src/search/campaign/batch.ts'
import { ms } from '../../../src/simulator/kernel/time.ts'
import { defineNode } from '../../../src/simulator/node/define-node.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'

type Empty = Record<never, never>

const server = defineNode<Empty, { type: 'ticket' }>('server', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.send('client', { type: 'ticket' }),
  on: {},
})

/** A client that runs `verify` with the number of tickets that it has received by 20 ms. */
function createTicketScenario(verify: (tickets: number) => void) {
  const client = defineNode<{ tickets: number }, { type: 'ticket' }, Empty, 'deadline'>('client', {
    initial: () => ({ tickets: 0 }),
    boot: (_state, ctx) => ctx.after(ms(20), 'deadline'),
    on: {
      ticket(state) {
        state.tickets++
      },
    },
    timeout: { deadline: ({ tickets }) => verify(tickets) },
  })
  return scenario({
    title: 'Tickets',
    nodes: { a: server(), b: server(), c: server(), client: client() },
    until: ms(30),
  })
}

function assertThat(condition: boolean, message: string): void {
  if (!condition) throw new Error(message)
}

const tickets = createTicketScenario((count) => {
  if (count === 0) throw new Error('no ticket')
  if (count > 1) throw new Error(`${count} tickets`)
})
const withoutServers = { ...planOf(tickets, 'alone'), nodes: ['client'] }

describe('the identity of a failure', () => {
  it.each([
    ['another line', tickets],
    [
      'another caller of an assertion helper',
      createTicketScenario((count) => {
        assertThat(count > 0, 'no ticket')
        assertThat(count < 2, `${count} tickets`)
      }),
    ],
    [
      'another type on the same line',
      createTicketScenario((count) => {
        if (count !== 1) throw new (count === 0 ? TypeError : RangeError)(`${count} tickets`)
      }),
    ],
    [
      'another thrown string',
      createTicketScenario((count) => {
        // biome-ignore lint/style/useThrowOnlyError: users' code may throw any value
        if (count !== 1) throw count === 0 ? 'no ticket' : `${count} tickets`
      }),
    ],
  ])('does not shrink to an error from %s, though its values may change', (_name, world) => {
    const { run, after } = shrink(world, planOf(world, 1), 'no-crash')
    expect(run.violations[0]!.message).toMatch('2 tickets')
    expect(after.nodes).toBe(3)
  })

  it('separates the errors of a batch, and merges those from one place', () => {
    const twoServers = { ...planOf(tickets, 2), nodes: ['a', 'b', 'client'] }
    const batches = [planOf(tickets, 1), twoServers, withoutServers].map((plan) =>
      batchFromRun(tickets, simulate(tickets, { plan })),
    )
    const failures = firstFailures(mergeBatches(...batches))
    expect(failures.map(({ seed }) => seed)).toEqual(['1', 'alone'])
    expect(failures[0]!.origin).toMatch(/^Error at trial-runner\.test\.ts:\d+:\d+$/)
  })

  it('names the node that a handler could not address', () => {
    const plan = { ...planOf(tickets, 1), nodes: ['a'] }
    expect(simulate(tickets, { plan }).violations).toMatchObject([{ unknownNode: 'client' }])
    expect(new TrialRunner(tickets, 'no-crash').fails(plan)).toBe(false)
  })

  it('does not take a TypeError of the engine for a passing trial', () => {
    const broken = { ...planOf(tickets, 1), pins: 7 as never }
    expect(() => new TrialRunner(tickets, 'no-crash').fails(broken)).toThrow(TypeError)
  })
})

describe('recording a failing plan', () => {
  it('ignores the event limit that a much shorter failure has set', () => {
    const ticker = defineNode<{ ticks: number }, never, Empty, 'tick'>('ticker', {
      initial: () => ({ ticks: 0 }),
      boot: (_state, ctx) => ctx.after(1, 'tick'),
      timeout: {
        tick(state, ctx) {
          assertThat(++state.ticks < (ctx.nodes.length === 1 ? 2 : 2_000), 'enough ticks')
          ctx.after(1, 'tick')
        },
      },
    })
    const ticking = scenario({ title: 'Ticks', nodes: { a: ticker(), b: ticker() }, until: ms(9) })
    const long = planOf(ticking, 1)
    const trials = new TrialRunner(ticking, 'no-crash')
    expect(trials.fails({ ...long, nodes: ['a'] })).toBe(true)
    expect(trials.run(long)).toBeNull()
    expect(trials.record(long).violations).toHaveLength(1)
  })
})
