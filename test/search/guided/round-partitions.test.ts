import { chaos, cluster, crashes, defineNode, ms, scenario, seconds, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { FaultModel } from '../../../src/search/fault-model/fault-model.ts'
import { GuidedRun } from '../../../src/search/guided/guided-run.ts'

const voters = ['n1', 'n2', 'n3', 'n4', 'n5']
const roundCount = 20

/** The starters poll all voters every 50 ms. */
const handlers = {
  initial: () => ({ round: 0 }),
  boot(_state, ctx) {
    if (ctx.options.starters.includes(ctx.self)) ctx.after(ms(50), 'poll')
  },
  timeout: {
    poll(state, ctx) {
      ctx.broadcast({ type: 'poll', round: state.round++ }, voters)
      if (state.round < roundCount) ctx.after(ms(50), 'poll')
    },
  },
  on: { poll: (_state, { round }, ctx) => ctx.reply({ type: 'vote', round }), vote() {} },
}
const voter = defineNode('voter', handlers)
const proposer = defineNode('proposer', handlers)

/** Returns the delivered messages of each round, from the replay of a guided run. */
function listRounds(rounds, { starters = ['n1'], faults = [chaos()] } = {}) {
  const nodes = { ...cluster(5, voter({ starters })), p1: proposer({ starters }) }
  const subject = scenario({ title: 'Polls', nodes, faults, until: seconds(8) })
  const identity = { seed: 'game 1', kind: () => ({ rounds: { hiddenTypes: [], ...rounds } }) }
  const guided = new GuidedRun(subject, new FaultModel(subject), identity, {}, true)
  const { sent } = simulate(subject, { plan: guided.toPlan(guided.execute()), recordSent: true })
  return Array.from({ length: roundCount }, (_, round) =>
    sent.filter(({ message, arrivals }) => message.round === round && arrivals.length > 0),
  )
}

const listPolled = (messages, starter = 'n1') =>
  messages
    .filter(({ message, from }) => message.type === 'poll' && from === starter)
    .map(({ to }) => to)

it.for([
  ['all', 'n1', 5],
  ['majority', 'n1', 3],
  ['majority', 'p1', 3],
  ['minority', 'n1', 2],
  ['starter', 'n1', 1],
])('with the reach %s, a round of %s gets %i of five votes', ([reach, starter, count]) => {
  // The very first vote may be taken for the start of a broadcast.
  for (const messages of listRounds({ reaches: [reach] }, { starters: [starter] }).slice(1))
    expect(messages.filter(({ message }) => message.type === 'vote')).toHaveLength(count)
})

it('draws a majority for each round', () => {
  const quorums = listRounds({ reaches: ['majority'] }).map((round) => `${listPolled(round)}`)
  expect(new Set(quorums).size).toBeGreaterThan(4)
})

it('applies one partition to simultaneous broadcasts', () => {
  for (const round of listRounds({ reaches: ['majority'] }, { starters: voters }))
    expect(new Set(voters.map((id) => `${listPolled(round, id)}`)).size).toBe(2)
})

it('hides a type for no longer than the longest declared outage', () => {
  const faults = [chaos({ every: ms(80), lastFor: [ms(1), ms(120)] })]
  const rounds = listRounds({ reaches: ['all'], hiddenTypes: ['poll'] }, { faults })
  expect(rounds.slice(0, 8).map((round) => listPolled(round).length)).toEqual([
    1, 1, 1, 5, 1, 1, 1, 5,
  ])
})

it('loses nothing on a reliable network', () => {
  const faults = [crashes({ every: ms(200), downFor: [ms(1), ms(50)] })]
  for (const round of listRounds({ reaches: ['starter'] }, { faults }))
    expect(listPolled(round)).toEqual(voters)
})
