import {
  at,
  cluster,
  constant,
  crash,
  delayMessages,
  everyChangeIsAnswered,
  ms,
  partition,
  raft,
  raftAdministrator,
  raftInvariants,
  Simulation,
  scenario,
  seconds,
} from 'lightcone'
import { describe, expect, test } from 'vitest'
import { getCurrentConfiguration } from '../../../src/protocols/raft/log.ts'

const three = ['n1', 'n2', 'n3']
const five = [...three, 'n4', 'n5']

/** Runs a scenario that must pass, and returns the final states. */
function run(parts) {
  const network = { latency: constant(ms(1)) }
  const simulation = new Simulation(scenario({ title: 'Availability', network, ...parts }), {
    seed: 1,
  })
  expect(simulation.run().violations).toEqual([])
  return simulation.states
}

const change = (time: number, members: string[]) =>
  ({ at: ms(time), request: { type: 'changeMembership', members } }) as const

/** Five Raft servers, of which n1 leads the first three. */
function runRaft(options, administrators, faults) {
  const settings = { members: three, electionTimeout: [ms(100), ms(150)], ...options }
  const states = run({
    nodes: {
      ...cluster(5, raft(settings)),
      n1: raft({ ...settings, electionTimeout: [ms(60), ms(70)] }),
      ...Object.fromEntries(
        Object.entries(administrators).map(([id, steps]) => [
          id,
          raftAdministrator({ servers: five, steps, timeout: ms(200) }),
        ]),
      ),
    },
    faults,
    until: seconds(3),
    holds: [...raftInvariants, everyChangeIsAnswered()],
  })
  return { ...states, ...getCurrentConfiguration(states.n1) }
}

describe.each(['joint', 'single-server'])('a %s change of Raft', (membershipChange) => {
  test.each([
    ['removes a dead voter safely', 'n3', ['n1'], { admin: { fulfilled: 1 }, voters: ['n1'] }],
    [
      'to members without a live majority is refused',
      'n3',
      ['n1', 'n3'],
      { admin: { refused: 1 }, voters: three },
    ],
    [
      'to a dead new server is refused',
      'n4',
      [...three, 'n4'],
      { admin: { refused: 1 }, voters: three, learners: [] },
    ],
  ])('%s', (_name, dead, members, expected) => {
    const faults = [at(ms(499), crash(dead))]
    expect(runRaft({ membershipChange }, { admin: [change(500, members)] }, faults)).toMatchObject(
      expected,
    )
  })

  test('that was refused does not run when a late copy arrives', () => {
    const administrators = {
      first: [change(300, [...three, 'n4'])],
      second: [change(400, [...three, 'n5'])],
    }
    const faults = [
      at(0, crash('n4', { lasts: seconds(1) })),
      at(0, delayMessages({ from: ['first'], duplicate: true, by: seconds(1) })),
    ]
    expect(runRaft({ membershipChange }, administrators, faults)).toMatchObject({
      first: { refused: 1 },
      second: { fulfilled: 1 },
      voters: [...three, 'n5'],
    })
  })
})

test.each([
  ['is down', [at(0, crash('n3')), at(ms(510), partition([['n1'], ['n2']], { lasts: ms(200) }))]],
  ['dies as a candidate', [{ when: ({ n3 }) => n3.role.type === 'candidate', fault: crash('n3') }]],
])('a transfer to a Raft server that %s is not reported as done', (_name, faults) => {
  const admin = [{ at: ms(500), request: { type: 'transferLeadership', to: 'n3' } }]
  expect(runRaft({}, { admin }, faults)).toMatchObject({ admin: { fulfilled: 0, refused: 1 } })
})

test('a transfer that outlasts the timeout of its administrator is still answered', () => {
  const steps = [{ at: ms(500), request: { type: 'transferLeadership', to: 'n3' } }] as const
  const { admin } = run({
    nodes: {
      ...cluster(3, raft()),
      admin: raftAdministrator({ servers: three, steps, timeout: ms(300) }),
    },
    faults: [at(0, crash('n3'))],
    until: seconds(4),
  })
  expect(admin).toMatchObject({ refused: 1 })
})
