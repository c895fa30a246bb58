import { describe, expect, it } from 'vitest'
import { computeCausalSlice } from '../../../src/failures/explain/causal-slice.ts'
import { shrink } from '../../../src/failures/shrink/shrink.ts'
import { restrictToProperty } from '../../../src/failures/trials/trial-runner.ts'
import { at, crash } from '../../../src/simulator/faults/fault.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'
import { constant } from '../../../src/simulator/network/latency.ts'
import { cluster, defineNode } from '../../../src/simulator/node/define-node.ts'
import { always } from '../../../src/simulator/properties/always.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import lock, { mutualExclusion } from '../../front-ends/testing/lock-server.ts'
import { forgetfulVoters } from '../shrink/forgetful-voters.ts'
import { listSuppressibleEvents, runWithSuppression } from './suppression.ts'

type Message = { type: 'set'; value: number } | { type: 'ask' } | { type: 'value'; value: number }

/** Replies with a value that other nodes have set. */
const source = defineNode<{ value: number }, Message>('source', {
  initial: () => ({ value: 0 }),
  on: {
    set(state, { value }) {
      state.value = value
    },
    ask: (state, _message, ctx) => ctx.reply({ type: 'value', value: state.value }),
  },
})
const reader = defineNode<{ read: number }, Message, Record<never, never>, 'set' | 'ask'>(
  'reader',
  {
    initial: () => ({ read: 0 }),
    boot(_state, ctx) {
      for (const time of [10, 20, 30]) ctx.after(ms(time), 'set', String(time))
      ctx.after(ms(40), 'ask')
    },
    on: {
      value(state, { value }) {
        state.read = value
      },
    },
    timeout: {
      set: (_state, ctx, key) => ctx.send('source', { type: 'set', value: Number(key) }),
      ask: (_state, ctx) => ctx.send('source', { type: 'ask' }),
    },
  },
)
const small = always('small', reader, (all) => all.every(({ read }) => read < 5))
const forwarding = scenario({
  title: 'What is read was written by somebody else',
  nodes: { source: source(), ...cluster(1, reader(), 'r') },
  network: { latency: constant(ms(1)) },
  until: seconds(1),
  holds: [small],
})

function failing(fullScenario: Scenario, property: string, plan = planOf(fullScenario, 1)) {
  const restricted = restrictToProperty(fullScenario, property)
  const run = simulate(restricted, { plan, record: true, states: 'immutable' })
  const [violation] = run.violations
  const events = [...run.trace!.events]
  return { restricted, plan, violation: violation!, events }
}

const leaders = 'one leader a term'
const faults = [at(ms(80), crash('server', { lasts: ms(2) }))]

describe('the causal slice of a failure', () => {
  it('contains the writes that handlers read, and the events that triggered them', () => {
    const { restricted, plan, events, violation } = failing(forwarding, 'small')
    const needed = computeCausalSlice(restricted, plan, events, violation) as Set<number>
    expect(
      [...needed].map((index) => `${events[index]!.kind} ${events[index]!.at / 1000}`),
    ).toEqual(['timeout 30', 'deliver 31', 'timeout 40', 'deliver 41', 'deliver 42'])
  })

  it.each([
    ['a value that is handed on', failing(forwarding, 'small'), []],
    [
      'two leaders',
      failing(
        forgetfulVoters,
        leaders,
        shrink(forgetfulVoters, planOf(forgetfulVoters, 11), leaders).plan,
      ),
      ['n1 ← n3 ask', 'n3 ← n1 grant'],
    ],
    [
      'a lock that is lent twice',
      failing(lock, mutualExclusion.name, { ...planOf(lock, 1), faults }),
      ['server ← c2 release'],
    ],
  ])(
    'is sufficient, and minimal but for steps that others need for their effects: %s',
    (_name, failure, extra) => {
      const { restricted, plan, events, violation } = failure
      const listNames = (indexes: ReadonlySet<number>) =>
        listSuppressibleEvents(restricted, events).flatMap(({ index, name }) =>
          indexes.has(index) ? [name] : [],
        )
      const { at: until, node, message } = violation
      const same = expect.objectContaining({ at: until, node, message })
      const runWith = (kept: readonly string[]) => runWithSuppression(restricted, plan, until, kept)
      const printed = computeCausalSlice(restricted, plan, events, violation) as Set<number>
      const names = listNames(printed)
      expect(runWith(names)).toEqual(same)
      const removable = names.filter((left) =>
        same.asymmetricMatch(runWith(names.filter((name) => name !== left))),
      )
      expect(removable.map((name) => name.replace(/ \d+ #\d+$/, ''))).toEqual(extra)
    },
  )
})
