import { defineNode, defineProgram, ms, scenario, seconds, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { listSeeds, runCampaign } from '../../../../src/search/campaign/campaign.ts'
import { createScenario } from '../../../product/modes/mistaken-scenario.ts'
import { mistakes } from '../../../product/modes/mistakes.ts'

const shape = { nodes: 3, writes: 3, latencyMax: ms(2), duplication: 0, persist: 0 }
const create = (name, kind = 'handlers') => createScenario(mistakes[name], kind, shape)

it.for([
  ['a sent array is kept', /state\.log of n2 is the same object as state\.log of n1.*a copy/],
  ['a message is filled after it is sent', /message\.log of 'log' was mutated after n1 sent it/],
  ['initial spreads a constant', /state\.log of n1 was mutated, and initial of 'replica'/],
  ['an async function is not awaited', /mistakes\.ts:\d+\) waits for a promise/],
])('the error says where %s, also when the run is repeated', ([name, message]) => {
  const model = create(name)
  for (const seed of [7, 7]) expect(() => simulate(model, { seed })).toThrow(message)
})

it('a campaign checks every 64th seed of a scenario that has run before', () => {
  const model = create('a sent array is kept')
  const policy = (first) => ({ seeds: listSeeds(first, 64), firstGuidedRun: null })
  simulate(model, { seed: 1, until: ms(5) })
  expect(simulate(model, { seed: 63 }).verdict).toBe('passed')
  expect(() => runCampaign(model, policy(63))).toThrow('share no memory')
})

it('a constant is checked in every run, also when only one node has it', () => {
  const empty = { seen: [] }
  const node = defineNode('node', {
    initial: () => ({ ...empty }),
    boot: (state, ctx) => state.seen.push(ctx.self),
  })
  const model = scenario({ title: 'Constant', nodes: { n1: node() }, until: 1 })
  expect(() => simulate(model, { seed: 2, messages: 'trusted' })).toThrow('state.seen of n1')
})

it("an object in a generator's variables is shared too", () => {
  const sender = defineProgram('sender', {
    initial: () => ({}),
    *run(_state, ctx) {
      const list = []
      ctx.send('receiver', { type: 'list', list })
      yield* ctx.sleep(seconds(1))
      list.push(1)
    },
  })
  const receiver = defineNode('receiver', {
    initial: () => ({ list: [] }),
    on: {
      list(state, { list }) {
        state.list = list
      },
    },
  })
  const nodes = { sender: sender(), receiver: receiver() }
  expect(() =>
    simulate(scenario({ title: 'List', nodes, until: seconds(2) }), { seed: 1 }),
  ).toThrow("message.list of 'list' was mutated after sender sent it")
})

/** Sends 1,100 flat messages and then one of the same type that it mutates in flight. */
function createLateMutation(last) {
  const node = defineNode('node', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.send(ctx.self, { type: 'count', left: 1100 }),
    on: {
      count(_state, { left }, ctx) {
        if (left === 0) return
        const message = { type: 'count', left: left - 1, ...(left === 1 && last) }
        ctx.send(ctx.self, message)
        if (left === 1) message.isChanged = true
      },
    },
  })
  return scenario({ title: 'Late', nodes: { n1: node() }, until: seconds(60) })
}

it('only an unrequested check skips a long series of flat messages, and it resumes', () => {
  const error = 'message.isChanged'
  expect(simulate(createLateMutation({}), { seed: 1 }).verdict).toBe('passed')
  expect(() => simulate(createLateMutation({}), { seed: 1, messages: 'checked' })).toThrow(error)
  expect(() => simulate(createLateMutation({ list: [] }), { seed: 1 })).toThrow(error)
})
