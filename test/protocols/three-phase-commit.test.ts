import { describe, expect, it } from 'vitest'
import bankTransfers from '../../scenarios/three-phase-commit/bank-transfers-while-sites-crash.ts'
import { threePhaseCommitBugs } from '../../src/protocols/three-phase-commit/bugs.ts'
import type { SiteReport } from '../../src/protocols/three-phase-commit/messages.ts'
import { rules } from '../../src/protocols/three-phase-commit/rules.ts'
import { isOpen, listSites, type Site } from '../../src/protocols/three-phase-commit/site.ts'
import { threePhaseCommit } from '../../src/protocols/three-phase-commit/three-phase-commit.ts'
import { at, crash, isolate, partition, type TimedFault } from '../../src/simulator/faults/fault.ts'
import { crashes } from '../../src/simulator/faults/generators/crashes.ts'
import { UsageError } from '../../src/simulator/kernel/errors.ts'
import { type Micros, ms, seconds, us } from '../../src/simulator/kernel/time.ts'
import { constant, uniform } from '../../src/simulator/network/latency.ts'
import { cluster } from '../../src/simulator/node/define-node.ts'
import { scenario } from '../../src/simulator/simulation/scenario/define-scenario.ts'
import { simulate } from '../../src/simulator/simulation/simulate.ts'
import { Simulation } from '../../src/simulator/simulation/simulation.ts'
import { cases } from '../cases.ts'

type Id = 'c' | 'alice' | 'bob' | 'carol'

/**
 * A coordinator c and three participants. Each message takes 1 ms, plus `sendingTime` within a
 * broadcast.
 */
function simulation({
  faults = [],
  votes = {},
  sendingTime = 0,
}: {
  readonly faults?: readonly TimedFault<Id>[]
  readonly votes?: Partial<Record<Id, 'no'>>
  readonly sendingTime?: Micros
} = {}) {
  return new Simulation(
    scenario({
      title: 'Four sites',
      nodes: {
        c: threePhaseCommit({ participants: ['alice', 'bob', 'carol'], sendingTime }),
        alice: threePhaseCommit({ vote: votes.alice ?? 'yes' }),
        bob: threePhaseCommit({ vote: votes.bob ?? 'yes' }),
        carol: threePhaseCommit({ vote: votes.carol ?? 'yes' }),
      },
      network: { latency: constant(ms(1)) },
      faults,
      until: seconds(10),
    }),
    { seed: 1 },
  )
}

const getSite = ({ states }: Simulation, id: string) => states[id] as Site
/** Returns the transaction's status at c, alice, bob and carol, or `null` where there is none. */
const getStatuses = (run: Simulation) =>
  ['c', 'alice', 'bob', 'carol'].map((id) => getSite(run, id).transactions['c.1.1']?.status ?? null)
const getUpSet = (run: Simulation, id: Id) => {
  const standing = getSite(run, id).transactions['c.1.1']
  return standing !== undefined && isOpen(standing) ? standing.up : null
}

describe('three-phase commit (Bernstein, Hadzilacos & Goodman 1987, §7.5)', () => {
  it('makes everyone committable before anyone commits', () => {
    const run = simulation()
    run.runUntil(ms(1))
    expect(getStatuses(run)).toEqual(['uncertain', 'uncertain', 'uncertain', 'uncertain'])
    run.runUntil(ms(3))
    expect(getStatuses(run)).toEqual(['committable', 'committable', 'committable', 'committable'])
    run.runUntil(ms(4))
    expect(getStatuses(run)).toEqual(['commit', 'committable', 'committable', 'committable'])
    run.runUntil(ms(5))
    expect(getStatuses(run)).toEqual(['commit', 'commit', 'commit', 'commit'])
  })

  it('sends 5n messages for n participants that commit, two-phase commit sends 3n', () => {
    const { messages } = simulation().run().stats
    expect(Object.values(messages).reduce((sum, { sent }) => sum + sent, 0)).toBe(15)
  })

  it('never has one site committed while another that has not failed is uncertain', () => {
    const subject = scenario({
      title: 'Four sites, of which any crash',
      nodes: {
        c: threePhaseCommit({ participants: ['n1', 'n2', 'n3'], sendingTime: ms(1) }),
        ...cluster(3, threePhaseCommit({ sendingTime: ms(1) })),
      },
      network: { latency: uniform(ms(1), ms(5)) },
      faults: [crashes({ every: ms(15), downFor: [ms(1), ms(200)], atMost: 4 })],
      until: ms(500),
    })
    let commits = 0
    for (let seed = 1; seed <= cases(100); seed++) {
      const run = new Simulation(subject, { seed })
      while (run.step()) {
        const standings = ['c', 'n1', 'n2', 'n3'].map(
          (id) => getSite(run, id).transactions['c.1.1'],
        )
        if (!standings.some((one) => one?.status === 'commit')) continue
        commits++
        for (const one of standings)
          if (one !== undefined && isOpen(one) && one.recovered === null)
            expect(one.status).toBe('committable')
      }
    }
    expect(commits).toBeGreaterThan(cases(100))
  })

  it('lets a no voter abort at once, and all others after a round trip', () => {
    const run = simulation({ votes: { bob: 'no' } })
    run.runUntil(ms(1))
    expect(getStatuses(run)).toEqual(['uncertain', 'uncertain', 'abort', 'uncertain'])
    run.runUntil(ms(3))
    expect(getStatuses(run)).toEqual(['abort', 'abort', 'abort', 'abort'])
  })

  it('aborts when a vote has not come within two bounds', () => {
    const run = simulation({ faults: [at(0, crash('bob'))] })
    run.runUntil(ms(19))
    expect(getStatuses(run)).toEqual(['uncertain', 'uncertain', null, 'uncertain'])
    run.runUntil(ms(21))
    expect(getStatuses(run)).toEqual(['abort', 'abort', null, 'abort'])
  })

  it('commits when an acknowledgement is missing after two bounds, treating that site as failed', () => {
    const run = simulation({ faults: [at(us(2_500), crash('bob'))] })
    run.runUntil(ms(21))
    expect(getStatuses(run)).toEqual(['committable', 'committable', null, 'committable'])
    run.runUntil(ms(23))
    expect(getStatuses(run)).toEqual(['commit', 'commit', null, 'commit'])
  })

  it('refuses a request to vote that an abort has overtaken', () => {
    const run = simulation({
      votes: { bob: 'no' },
      faults: [at(0, { type: 'clog', from: ['c'], to: ['alice'], lasts: ms(2) })],
    })
    run.runUntil(ms(10))
    expect(getSite(run, 'alice').log.at(-1)).toEqual({ type: 'abort', transaction: 'c.1.1' })
  })
})

describe('the termination protocol', () => {
  it('aborts when all operational sites are uncertain (TR3)', () => {
    const run = simulation({ faults: [at(us(1_500), crash('c'))] })
    run.runUntil(ms(51))
    expect(getStatuses(run)).toEqual([null, 'uncertain', 'uncertain', 'uncertain'])
    run.runUntil(ms(60))
    expect(getStatuses(run)).toEqual([null, 'abort', 'abort', 'abort'])
  })

  it('commits when some site is committable, after making the others committable (TR4)', () => {
    // The pre-commits leave at 9, 12 and 15 ms.
    const run = simulation({ sendingTime: ms(3), faults: [at(ms(11), crash('c'))] })
    run.runUntil(ms(11))
    expect(getStatuses(run)).toEqual([null, 'committable', 'uncertain', 'uncertain'])
    run.runUntil(ms(70))
    expect(getStatuses(run)).toEqual([null, 'commit', 'commit', 'commit'])
    for (const id of ['bob', 'carol'])
      expect(getSite(run, id).log.map(({ type }) => type)).toEqual([
        'yes',
        'up',
        'committable',
        'commit',
      ])
  })

  it('adopts the decision of any site that has one (TR1, TR2)', () => {
    // The decision is sent only to alice.
    const run = simulation({ sendingTime: ms(3), faults: [at(us(19_500), crash('c'))] })
    run.runUntil(ms(20))
    expect(getStatuses(run)).toEqual([null, 'commit', 'committable', 'committable'])
    run.runUntil(seconds(1))
    expect(getStatuses(run)).toEqual([null, 'commit', 'commit', 'commit'])
  })

  it('makes a site that never got the vote request abort', () => {
    const run = simulation({ sendingTime: ms(3), faults: [at(ms(1), crash('c'))] })
    run.runUntil(ms(10))
    expect(getStatuses(run)).toEqual([null, 'uncertain', null, null])
    run.runUntil(seconds(1))
    expect(getStatuses(run)).toEqual([null, 'abort', 'abort', 'abort'])
  })

  it('elects the next site when the elected coordinator fails too', () => {
    const run = simulation({ faults: [at(us(1_500), crash('c')), at(us(50_500), crash('alice'))] })
    run.runUntil(ms(102))
    expect(getUpSet(run, 'bob')).toEqual(['bob', 'carol'])
    run.runUntil(seconds(1))
    expect(getStatuses(run)).toEqual([null, null, 'abort', 'abort'])
  })

  it('lets the only one left decide alone', () => {
    const run = simulation({
      faults: [at(us(2_500), crash('c')), at(ms(4), crash('alice')), at(ms(4), crash('bob'))],
    })
    run.runUntil(seconds(1))
    expect(getStatuses(run)).toEqual([null, null, null, 'commit'])
  })

  it('decides nothing until all operational sites have the same UP set', () => {
    const run = simulation({ faults: [at(us(1_500), crash('c')), at(ms(40), crash('bob'))] })
    run.runUntil(ms(71))
    expect(getUpSet(run, 'carol')).toEqual(['alice', 'bob', 'carol'])
    expect(getStatuses(run)).toEqual([null, 'uncertain', null, 'uncertain'])
    run.runUntil(ms(72))
    expect(getUpSet(run, 'carol')).toEqual(['alice', 'carol'])
    run.runUntil(ms(80))
    expect(getStatuses(run)).toEqual([null, 'abort', null, 'abort'])
    expect(getSite(run, 'carol').log.at(-2)).toEqual({
      type: 'up',
      transaction: 'c.1.1',
      up: ['alice', 'carol'],
    })
  })
})

describe('recovery', () => {
  it('asks the others for the decision, and takes no part until it arrives', () => {
    const run = simulation({
      faults: [at(us(1_500), crash('c')), at(ms(2), crash('bob', { lasts: ms(1) }))],
    })
    run.runUntil(ms(40))
    expect(getSite(run, 'bob').transactions['c.1.1']).toMatchObject({
      status: 'uncertain',
      recovered: {},
    })
    // bob has recovered, but alice still drops him from her UP set after two more bounds.
    run.runUntil(ms(60))
    expect(getStatuses(run)).toEqual([null, 'uncertain', 'uncertain', 'uncertain'])
    run.runUntil(ms(200))
    expect(getStatuses(run)).toEqual([null, 'abort', 'abort', 'abort'])
  })

  it('acknowledges no pre-commit after a crash', () => {
    const run = simulation({ faults: [at(us(2_500), crash('bob', { lasts: us(100) }))] })
    run.runUntil(ms(10))
    expect(getSite(run, 'bob').log.map(({ type }) => type)).toEqual(['yes'])
    run.runUntil(ms(100))
    expect(getStatuses(run)).toEqual(['commit', 'commit', 'commit', 'commit'])
  })

  it('makes a coordinator that recovers ask, too, since the others may have gone either way', () => {
    const run = simulation({ faults: [at(us(2_500), crash('c', { lasts: us(100) }))] })
    run.runUntil(ms(40))
    expect(getStatuses(run)).toEqual(['committable', 'committable', 'committable', 'committable'])
    run.runUntil(seconds(1))
    expect(getStatuses(run)).toEqual(['commit', 'commit', 'commit', 'commit'])
  })

  it('waits after a total failure for the last to fail', () => {
    const restartAt = (time: Micros, id: Id): TimedFault<Id> =>
      at(time, { type: 'restart', node: id })
    const run = simulation({
      faults: [
        at(us(1_500), crash('c')),
        at(us(1_500), crash('alice')),
        // By now both know that the others have failed, and bob is about to learn that carol is
        // uncertain.
        at(us(102_500), crash('bob')),
        at(us(102_500), crash('carol')),
        ...(['c', 'alice', 'bob'] as const).map((id) => restartAt(ms(300), id)),
        restartAt(seconds(5), 'carol'),
      ],
    })
    run.runUntil(seconds(5) - 1)
    expect(getStatuses(run)).toEqual(['uncertain', 'uncertain', 'uncertain', null])
    run.runUntil(us(5_060_000))
    expect(getStatuses(run)).toEqual(['abort', 'abort', 'abort', 'abort'])
  })

  it('does not wait for sites that failed before the last', () => {
    const run = simulation({
      faults: [
        at(us(2_500), crash('c')),
        at(us(2_500), crash('alice')),
        at(us(104_000), crash('bob', { lasts: ms(10) })),
        at(us(104_000), crash('carol', { lasts: ms(20) })),
      ],
    })
    run.runUntil(ms(300))
    expect(getStatuses(run)).toEqual([null, null, 'commit', 'commit'])
  })

  it('needs all sites if they failed at the same time', () => {
    const run = simulation({
      faults: (['c', 'alice', 'bob', 'carol'] as const).flatMap((id, index) => [
        at(us(2_500), crash(id)),
        at(seconds(1 + index), { type: 'restart', node: id }),
      ]),
    })
    run.runUntil(us(3_900_000))
    expect(getStatuses(run)).toEqual(['committable', 'uncertain', 'uncertain', null])
    run.runUntil(us(4_100_000))
    expect(getStatuses(run)).toEqual(['commit', 'commit', 'commit', 'commit'])
  })

  it('never reuses a transaction id across crashes', () => {
    const run = simulation({ faults: [at(ms(500), crash('c', { lasts: ms(1) }))] })
    run.runUntil(ms(600))
    expect(getSite(run, 'c')).toMatchObject({ lives: 2, begun: 0 })
  })
})

describe('the last to fail', () => {
  const processes = listSites({ coordinator: 'c', participants: ['alice', 'bob'] })
  const report = (...up: string[]): SiteReport => ({ status: 'uncertain', up })

  it('is a site whose UP set contains only itself', () => {
    expect(rules.lastToFail({ bob: report('bob') }, processes)).toEqual(['bob'])
  })

  it('are a group of sites whose UP sets equal that group', () => {
    const both = { alice: report('alice', 'bob'), bob: report('alice', 'bob') }
    expect(rules.lastToFail({ alice: both.alice }, processes)).toBeNull()
    expect(rules.lastToFail(both, processes)).toEqual(['alice', 'bob'])
  })

  it('cannot be determined from differing UP sets until all sites have recovered', () => {
    const two = { alice: report('c', 'alice', 'bob'), bob: report('alice', 'bob') }
    expect(rules.lastToFail(two, processes)).toBeNull()
    expect(rules.lastToFail({ ...two, c: report('c', 'alice', 'bob') }, processes)).toEqual(
      processes,
    )
  })
})

describe('beyond its assumptions (§7.5: no communication failures)', () => {
  it('decides differently on the two sides of a partition (T5)', () => {
    const sides = [
      ['c', 'alice'],
      ['bob', 'carol'],
    ] as const
    const run = simulation({ sendingTime: ms(3), faults: [at(ms(11), partition(sides))] })
    run.run()
    expect(getStatuses(run)).toEqual(['commit', 'commit', 'abort', 'abort'])
  })

  it('decides differently when one site is isolated for longer than the timeout', () => {
    const run = simulation({ faults: [at(us(2_500), isolate('bob', { lasts: ms(200) }))] })
    run.run()
    expect(getStatuses(run)).toEqual(['commit', 'commit', 'abort', 'commit'])
  })
})

/**
 * Transfers between three banks that coordinate for each other, all of which crash until they heal
 * after 2 s.
 */
describe('bank transfers', () => {
  it('give the same hash with plain, immutable and recorded states', { tags: 'slow' }, () => {
    for (const seed of [1, 2, 3]) {
      const { hash } = simulate(bankTransfers, { seed, deepHash: true })
      expect(simulate(bankTransfers, { seed, deepHash: true, states: 'immutable' }).hash).toBe(hash)
      expect(simulate(bankTransfers, { seed, deepHash: true, record: true }).hash).toBe(hash)
    }
  })
})

describe('the planted bugs', () => {
  it('are 3PC-1 to 3PC-6', () => {
    const ids = Object.values(threePhaseCommitBugs).map(({ id }) => id)
    expect(ids).toEqual(['3PC-1', '3PC-2', '3PC-3', '3PC-4', '3PC-5', '3PC-6'])
  })

  it('reject an unknown name', () => {
    expect(() => threePhaseCommit({ bug: 'votes-twice' as never })).toThrow(UsageError)
  })
})
