import {
  ms,
  scenario,
  seconds,
  simulate,
  type ThreePhaseCommitBug,
  threePhaseCommit,
  threePhaseCommitProperties,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import messagesFirst from '../../../scenarios/three-phase-commit/verify/messages-before-timeouts.ts'
import timeoutsFirst from '../../../scenarios/three-phase-commit/verify/timeouts-before-messages.ts'
import { cases } from '../../cases.ts'

describe('three-phase commit without a bug', () => {
  it('T5: splits the decision in 7 steps without failures if timeouts may overtake messages', {
    tags: 'slow',
  }, () => {
    const { verdict, violations } = verify(timeoutsFirst)
    expect(verdict).toBe('shown')
    expect(violations).toMatchObject([{ property: 'AC1 agreement', depth: 7, replays: true }])
    const seeds = Array.from({ length: 150 }, (_, seed) => seed + 1)
    expect(seeds.some((seed) => simulate(timeoutsFirst, { seed }).violations.length > 0)).toBe(true)
  })

  it('neither blocks nor splits in a synchronous system in which one of four sites lives (Skeen 1981)', {
    tags: 'slow',
  }, () => {
    const all = { verdict: 'verified', states: 9_794, depth: 39 }
    expect(verify(messagesFirst)).toMatchObject(all)
    expect(verify(messagesFirst, { reductions: { sleep: true } })).toMatchObject(all)
  })
})

// The number of steps of a shortest counterexample where sites only crash, or also come back.
const bugs = [
  ['3PC-1', 'aborts-when-committable', 'AC1 agreement', 13, 0],
  ['3PC-2', 'commits-when-all-are-uncertain', 'AC3 commit only if all voted yes', 8, 0],
  ['3PC-3', 'commits-before-acknowledgements', 'AC1 agreement', 9, 0],
  ['3PC-4', 'aborts-without-acknowledgements', 'AC1 agreement', 18, 0],
  ['3PC-5', 'decides-without-the-last-to-fail', 'AC1 agreement', 9, 3],
  ['3PC-6', 'counts-everyone-who-recovered', 'AC1 agreement', 15, 3],
] as const

describe('the bugs of three-phase commit, in a synchronous system of three sites that all may crash', () => {
  const { agreement, noReversal, commitOnlyIfAllVotedYes } = threePhaseCommitProperties
  const createScenario = (restarts: number, bug?: ThreePhaseCommitBug) => {
    const options = { sendingTime: ms(1), ...(bug && { bug }) }
    return scenario({
      title: 'All sites may crash',
      nodes: {
        coordinator: threePhaseCommit({ participants: ['alice', 'bob'], ...options }),
        alice: threePhaseCommit({ vote: 'yes', ...options }),
        bob: threePhaseCommit({ vote: 'yes', ...options }),
      },
      until: seconds(1),
      holds: [agreement, noReversal, commitOnlyIfAllVotedYes],
      verify: { synchronous: true, crashes: 3, restarts },
    })
  }

  it.each(bugs)(
    '%s %s violates %s after %i steps',
    { tags: 'slow' },
    (_, bug, property, depth, restarts) => {
      expect(verify(createScenario(restarts, bug)).violations).toMatchObject([
        { property, depth, replays: true },
      ])
    },
  )

  it('do not occur in the correct protocol, with or without restarts', () => {
    const states = [
      [0, 879],
      [3, 368_526],
    ] as const
    for (const [restarts, count] of states.slice(0, cases(2, 1)))
      expect(verify(createScenario(restarts))).toMatchObject({ verdict: 'verified', states: count })
  })
})
