import { expect, it } from 'vitest'
import * as hashRing from '../../../scenarios/playground/live-hash-ring.ts'
import * as paxos from '../../../scenarios/playground/live-paxos.ts'
import * as raft from '../../../scenarios/playground/live-raft.ts'
import * as twoPhaseCommit from '../../../scenarios/playground/live-two-phase-commit.ts'
import { PlayableScenario } from '../../../src/failures/recording/playable-scenario.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'

const gallery = [raft, paxos, twoPhaseCommit, hashRing].map(
  (module) => new PlayableScenario(module.default, module.lecture, { engine: '0', scenario: 'it' }),
)
const playableRaft = gallery[0]!

/** Plays a story. `interrupt` is called shortly after the start of each step that lasts. */
function tell(playable, story, interrupt?) {
  const session = playable.start({ seed: '1', parameters: playable.lecture.parameters })
  for (const { script } of story.steps) {
    session.script = script
    if (!session.advance(session.now + ms(5))) continue
    interrupt?.(session)
    while (session.advance(session.now + ms(7))) expect(session.now).toBeLessThan(seconds(10))
  }
  return session
}

it.each(
  gallery.flatMap((playable) => playable.lecture!.stories.map((story) => ({ playable, story }))),
)(
  'the story $story.title is the same if each step is rewound',
  { tags: 'slow' },
  ({ playable, story }) => {
    const rewound = tell(playable, story, (session) => {
      session.stepBack()
      session.seek(session.now >> 1)
    })
    const told = tell(playable, story)
    expect([rewound.edits, rewound.now]).toEqual([told.edits, told.now])
  },
)

const findOffer = (playable, session, label) =>
  playable.listOffers(session).find((offer) => offer.label === label)

it.each(['1', '2', '3'])(
  'with seed %s, Raft is stable without a removed server',
  { tags: 'slow' },
  (seed) => {
    const session = playableRaft.start({ seed, parameters: raft.lecture.parameters })
    const change = (label) => {
      session.perform(findOffer(playableRaft, session, label).action)
      expect(findOffer(playableRaft, session, label).refusal).toContain('still waits')
      session.advance(session.now + seconds(3))
    }
    const listTerms = (count) =>
      session.run
        .listNodes()
        .slice(0, count)
        .map(({ state }) => state.currentTerm)
    session.advance(seconds(1))
    for (const [label, count] of [
      ['Remove n5', 4],
      ['Remove n4', 3],
      ['Add n4', 4],
      ['Add n5', 5],
    ]) {
      change(label)
      const terms = listTerms(count)
      expect(new Set(terms).size, label).toBe(1)
      session.advance(session.now + seconds(5))
      expect(listTerms(count), label).toEqual(terms)
    }
    expect(session.run.simulation.states.admin).toMatchObject({ fulfilled: 4, refused: 0 })
    expect(session.edits[0]!.label).toBe('admin asks to remove n5')
    expect(session.violations).toEqual([])
  },
)

it('the ring refuses the leave that would take a replica, even before the earlier one is done', () => {
  const playable = gallery.at(-1)!
  const session = playable.start({ seed: '1' })
  expect(findOffer(playable, session, 'n3 leaves').refusal).toBeUndefined()
  session.perform(findOffer(playable, session, 'n2 leaves').action)
  for (const time of [0, ms(15), seconds(1)]) {
    session.advance(time)
    expect(findOffer(playable, session, 'n3 leaves').refusal).toContain('3 replicas')
  }
  session.perform(findOffer(playable, session, 'n5 joins').action)
  expect(findOffer(playable, session, 'n3 leaves').refusal).toBeUndefined()
})

it('a request is listed once, also before its client has a session', () => {
  const session = playableRaft.start({ seed: '1' })
  const list = () =>
    playableRaft.listOperations(session).map(({ input, returned }) => [input.f, returned !== null])
  session.perform({ type: 'partition', cut: { shape: 'isolate', node: 'alice' } })
  for (const label of ['alice writes', 'alice reads'])
    session.perform(findOffer(playableRaft, session, label).action)
  session.advance(ms(400))
  expect(list()).toEqual([
    ['write', false],
    ['read', false],
  ])
  session.perform({ type: 'heal' })
  session.advance(seconds(3))
  expect(list()).toEqual([
    ['write', true],
    ['read', true],
  ])
  session.seek(0)
  expect(list()).toEqual([])
})

it('a property counts as exercised only once it could have failed', () => {
  const { name } = raft.default.holds.at(-1)!
  expect(playableRaft.start({ seed: '1' }).listExercised()).not.toContain(name)
  const session = tell(playableRaft, raft.lecture.stories[2]!)
  expect(session.listExercised()).toEqual(expect.arrayContaining([name, 'election safety']))
  session.seek(0)
  expect(session.listExercised()).not.toContain(name)
  // One write alone cannot violate it.
  session.advance(ms(125))
  expect(session.run.simulation.history).toMatchObject([{ outcome: 'ok' }])
  expect(session.listExercised()).not.toContain(name)
})

it('an explanation that runs out of time names the command that has a budget', () => {
  const playable = gallery[2]!
  const story = playable.createBugStory('votes-before-logging')
  const session = playable.start({ seed: '1', plan: story.plan })
  session.advance(seconds(5))
  const { at, property } = session.violations[0]!
  const { origin } = playable.createTrace(session, session.getPlan(at), property, () => true)
  expect(origin.explained!.overview.introduction![0]).toMatch(
    /^Time ran out.*lightcone explain --budget/,
  )
})

it('a client gives up a request to a crashed coordinator', () => {
  const playable = gallery[2]!
  const session = playable.start({ seed: '1' })
  const pay = () => session.perform(findOffer(playable, session, 'Pay 10 north → south').action)
  const list = () => playable.listOperations(session).map((it) => playable.isAbandoned(session, it))
  session.perform({ type: 'crash', node: 'coordinator' })
  pay()
  session.advance(ms(100))
  expect(list()).toEqual([false])
  session.advance(seconds(2))
  expect(list()).toEqual([true])
  pay()
  session.advance(session.now + ms(100))
  expect(list()).toEqual([true, false])
})
