import {
  coordinator,
  defineNode,
  ms,
  part,
  participant,
  type Scenario,
  scenario,
  seconds,
  simulate,
  threePhaseCommit,
  threePhaseCommitProperties,
  twoPhaseCommitProperties,
  type VerifyBounds,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { type CommitStep, commitProcess } from '../../../src/protocols/problems/atomic-commit.ts'
import {
  allDecideAfterRepair,
  nonBlocking,
} from '../../../src/protocols/problems/commit-progress.ts'
import { type Property, undecided } from '../../../src/simulator/properties/property.ts'

type Steps = { steps: CommitStep[] }

const processes = [
  commitProcess<Steps>({ kind: 'process' }, ({ steps }) => ({
    length: steps.length,
    at: (index) => steps[index]!,
  })),
]
const yes: CommitStep = {
  type: 'yes',
  transaction: 't',
  coordinator: 'c',
  participants: ['alice', 'bob'],
  work: null,
}
const commit: CommitStep = { type: 'commit', transaction: 't' }

function monitorProperty(property: Property) {
  const alice = { id: 'alice', index: 0, kind: 'process', up: true, state: { steps: [] } as Steps }
  const others = ['bob', 'c'].map((id, place) => ({
    id,
    index: 1 + place,
    kind: 'other',
    up: id !== 'c',
    state: {},
  }))
  const monitor = property.monitor([alice, ...others])
  return {
    take: (now: number, ...steps: CommitStep[]) => {
      alice.state.steps.push(...steps)
      return monitor.changed!(alice, now)
    },
    up: (now: number, up: boolean) => {
      alice.up = up
      return monitor.changed!(alice, now)
    },
    leave: (now: number) => monitor.regrouped?.(Object.assign(alice, { up: false }), now),
    healed: (now: number) => monitor.healed!(now),
    ended: (at: number) => monitor.ended!({ at, history: [], notes: new Map() }),
  }
}

const message = 'no decision within 100 µs: alice is blocked on t, waiting for c (down), bob'

describe('non-blocking', () => {
  it('reports who is blocked, on what, and for whom it waits', () => {
    const run = monitorProperty(nonBlocking(processes, { within: 100 }))
    expect([run.take(10, yes), run.take(110), run.take(111)]).toEqual([null, null, message])
  })

  it('detects at the end of the run a blocked process that had no further events', () => {
    const run = monitorProperty(nonBlocking(processes, { within: 100 }))
    run.take(10, yes)
    expect(run.ended(500)).toBe(message)
  })

  it('does not wait for a process that has left the cluster', () => {
    const run = monitorProperty(nonBlocking(processes, { within: 100 }))
    expect([run.take(10, yes), run.leave(20), run.ended(500)]).toEqual([null, null, null])
  })

  it('passes a timely decision, and stays undecided about a vote whose deadline has not passed', () => {
    const decided = monitorProperty(nonBlocking(processes, { within: 100 }))
    expect([decided.take(10, yes), decided.take(110, commit), decided.ended(500)]).toEqual([
      null,
      null,
      null,
    ])
    const young = monitorProperty(nonBlocking(processes, { within: 100 }))
    young.take(10, yes)
    expect(young.ended(50)).toBe(undecided)
  })

  it('counts only while the process is up', () => {
    const run = monitorProperty(nonBlocking(processes, { within: 100 }))
    run.take(10, yes)
    expect([run.up(50, false), run.up(900, true), run.take(1_000), run.take(1_001)]).toEqual([
      null,
      null,
      null,
      message,
    ])
  })
})

describe('AC5', () => {
  it('counts from the repair of all failures', () => {
    const run = monitorProperty(allDecideAfterRepair(processes, { within: 100 }))
    expect([
      run.take(10, yes),
      run.take(5_000),
      run.healed(6_000),
      run.take(6_100),
      run.take(6_101),
    ]).toEqual([null, null, null, null, message])
  })
})

type Failures = Pick<VerifyBounds, 'network' | 'crashes' | 'restarts' | 'drops'>

function twoPhaseCommit(
  property: Property,
  bounds: Failures & { mayCrash?: readonly ('coordinator' | 'alice')[] },
): Scenario {
  return scenario({
    title: 'Two-phase commit',
    nodes: {
      coordinator: coordinator({ participants: ['alice', 'bob'] }),
      alice: participant({ vote: 'yes' }),
      bob: participant({ vote: 'yes' }),
    },
    until: seconds(60),
    holds: [property],
    // In a set network, retransmissions add no new states.
    verify: { network: 'set', ...bounds },
  })
}

function threeSites(property: Property, bounds: Failures): Scenario {
  const site = threePhaseCommit({ vote: 'yes', sendingTime: ms(1) })
  return scenario({
    title: 'Three-phase commit',
    nodes: {
      coordinator: threePhaseCommit({ participants: ['alice', 'bob'], sendingTime: ms(1) }),
      alice: site,
      bob: site,
    },
    until: seconds(60),
    holds: [property],
    verify: { synchronous: true, ...bounds },
  })
}

describe('non-blocking, in the model checker', () => {
  const twoPhaseProperty = twoPhaseCommitProperties.nonBlocking()
  const threePhaseProperty = threePhaseCommitProperties.nonBlocking()

  it('is violated by two-phase commit while its coordinator is down, even if it could come back (BHG 1987, §7.4)', {
    tags: 'slow',
  }, () => {
    const { verdict, violations } = verify(
      twoPhaseCommit(twoPhaseProperty, { crashes: 1, mayCrash: ['coordinator'] }),
    )
    expect(verdict).toBe('violated')
    expect(violations).toMatchObject([
      {
        property: 'non-blocking',
        message:
          'never true again, as the last 4 steps can be repeated for ever: alice is blocked on coordinator.1.1, waiting for coordinator (down), bob; bob is blocked on coordinator.1.1, waiting for coordinator (down), alice',
        depth: 9,
        replays: true,
      },
    ])
    const { steps, cycle } = violations[0]!
    // Both request the decision again, and all pending votes have been cast.
    expect(
      steps
        .slice(cycle!)
        .map(({ type, node }) => `${type} ${node}`)
        .sort(),
    ).toEqual(['deliver alice', 'deliver bob', 'timeout alice', 'timeout bob'])
  })

  it('holds for two-phase commit if nothing fails, or only a participant', { tags: 'slow' }, () => {
    expect(verify(twoPhaseCommit(twoPhaseProperty, {})).verdict).toBe('verified')
    expect(
      verify(twoPhaseCommit(twoPhaseProperty, { crashes: 1, mayCrash: ['alice'] })).verdict,
    ).toBe('verified')
  })

  it('holds for three-phase commit in a synchronous system as long as one site does not fail (Skeen 1981)', {
    tags: 'slow',
  }, () => {
    expect(verify(threeSites(threePhaseProperty, { crashes: 2, restarts: 0 })).verdict).toBe(
      'verified',
    )
    expect(verify(threeSites(threePhaseProperty, { crashes: 2 })).verdict).toBe('verified')
  })

  it('is violated by three-phase commit if all fail, and one comes back alone', {
    tags: 'slow',
  }, () => {
    const { violations } = verify(threeSites(threePhaseProperty, { crashes: 3, restarts: 1 }))
    expect(violations).toMatchObject([{ property: 'non-blocking', replays: true }])
    expect(violations[0]!.message).toMatch(
      /is blocked on coordinator\.1\.1, waiting for .* \(down\), .* \(down\)$/,
    )
  })
})

type Ballot = { readonly type: 'vote' | 'yes' | 'commit' | 'abort' | 'ask' }

/** A minimal coordinator: begins one transaction, and persists its decision. */
const chair = defineNode<{ hasBegun: boolean; hasCommitted: boolean }, Ballot>('chair', {
  initial: () => ({ hasBegun: false, hasCommitted: false }),
  persistent: ['hasBegun', 'hasCommitted'],
  boot(state, ctx) {
    if (!state.hasBegun) ctx.send('voter', { type: 'vote' })
    state.hasBegun = true
  },
  on: {
    yes(state, _message, ctx) {
      state.hasCommitted = true
      ctx.reply({ type: 'commit' })
    },
    ask: ({ hasCommitted }, _message, ctx) =>
      ctx.reply({ type: hasCommitted ? 'commit' : 'abort' }),
  },
})

/** Votes yes, and then polls for the decision or, with `asks: false`, only waits for it. */
const voter = defineNode<Steps, Ballot, { readonly asks: boolean }, 'ask'>('voter', {
  initial: () => ({ steps: [] }),
  persistent: ['steps'],
  on: {
    vote({ steps }, _message, ctx) {
      if (steps.length > 0) return
      steps.push({
        type: 'yes',
        transaction: 't',
        coordinator: 'chair',
        participants: ['voter'],
        work: null,
      })
      ctx.reply({ type: 'yes' })
      if (ctx.options.asks) ctx.after(ms(10), 'ask')
    },
    commit: (state, _message, ctx) => decide(state, 'commit', ctx),
    abort: (state, _message, ctx) => decide(state, 'abort', ctx),
  },
  timeout: {
    ask(_state, ctx) {
      ctx.send('chair', { type: 'ask' })
      ctx.after(ms(10), 'ask')
    },
  },
})

function decide(
  { steps }: Steps,
  type: 'commit' | 'abort',
  ctx: { cancel(name: 'ask'): void },
): void {
  ctx.cancel('ask')
  if (steps.length === 1) steps.push({ type, transaction: 't' })
}

describe('AC5, in the model checker', () => {
  const twoPhaseProperty = twoPhaseCommitProperties.allDecideAfterRepair()

  it('holds for two-phase commit whichever node fails, because it requires nothing while a node is down', {
    tags: 'slow',
  }, () => {
    expect(verify(twoPhaseCommit(twoPhaseProperty, { crashes: 1 })).verdict).toBe('verified')
    expect(verify(twoPhaseCommit(twoPhaseProperty, { crashes: 1, restarts: 0 })).verdict).toBe(
      'verified',
    )
  })

  const vote = (asks: boolean, bounds: Failures) =>
    verify(
      scenario({
        title: 'One votes',
        nodes: { chair: chair(), voter: voter({ asks }) },
        until: seconds(60),
        healAt: seconds(1),
        holds: [
          allDecideAfterRepair(
            [
              commitProcess(voter, ({ steps }) => ({
                length: steps.length,
                at: (index) => steps[index]!,
              })),
            ],
            { within: seconds(1) },
          ),
        ],
        verify: { mayCrash: ['chair'], ...bounds },
      }),
    )

  it('is violated by a voter that does not ask when the decision, or its vote, is lost', () => {
    for (const bounds of [{ drops: 1 }, { crashes: 1 }]) {
      expect(vote(true, { ...bounds, network: 'duplicating' }).verdict).toBe('verified')
      expect(vote(false, bounds).violations).toMatchObject([
        {
          property: 'AC5 all decide after repair',
          message:
            'never true again, as no further step is required: voter is blocked on t, waiting for chair',
          cycle: null,
          replays: true,
        },
      ])
    }
  })
})

describe.each(['node', 'part'])('a %s that deletes its yes vote', (role) => {
  /** The verdicts of a run and of the model checker, if the steps change as listed after the vote. */
  const decide = (later: Steps['steps'][], property = nonBlocking, bounds = {}) => {
    const forgetful = defineNode<Steps & { stage: number }, never, void, 'next'>('process', {
      initial: () => ({ steps: [], stage: 0 }),
      boot(state, ctx) {
        state.steps = [{ ...yes }]
        ctx.after(ms(1), 'next')
      },
      timeout: {
        next(state, ctx) {
          state.steps = structuredClone(later[state.stage++]!)
          if (state.stage < later.length) ctx.after(ms(1), 'next')
        },
      },
    })
    const host = defineNode('host', { initial: () => ({}), parts: [part('inner', forgetful)] })
    const voting = scenario({
      title: 'A vote is deleted',
      nodes: { alice: role === 'node' ? forgetful() : host() },
      until: seconds(1),
      holds: [property(processes, { within: ms(100) })],
      verify: { timeouts: 9, ...bounds },
    })
    return [simulate(voting, { seed: 1 }).verdict, verify(voting).verdict]
  }

  it.for([
    ['nonBlocking', nonBlocking],
    ['allDecideAfterRepair', allDecideAfterRepair],
  ])('and never decides fails: %s', ([, property]) => {
    for (const later of [[[]], [[], [yes]]])
      expect(decide(later, property)).toEqual(['violated', 'violated'])
  })

  it.for([
    ['nonBlocking', nonBlocking],
    ['allDecideAfterRepair', allDecideAfterRepair],
  ])('before or after deciding passes: %s', ([, property]) => {
    for (const later of [
      [[commit], []],
      [[], [commit]],
    ])
      expect(decide(later, property, { crashes: 1 })).toEqual(['passed', 'verified'])
  })

  it('is undecided if a bound precedes the decision', () => {
    expect(decide([[], [commit]], nonBlocking, { timeouts: 1 })).toEqual(['passed', 'undecided'])
  })
})
