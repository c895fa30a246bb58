import { describe, expect, it } from 'vitest'
import * as hashRing from '../../../scenarios/playground/live-hash-ring.ts'
import * as multiPaxos from '../../../scenarios/playground/live-multi-paxos.ts'
import * as paxos from '../../../scenarios/playground/live-paxos.ts'
import * as raft from '../../../scenarios/playground/live-raft.ts'
import * as twoPhaseCommit from '../../../scenarios/playground/live-two-phase-commit.ts'
import leaderCrashes from '../../../scenarios/raft/leader-crashes.ts'
import { unreachableBugs } from '../../../scripts/playground-failures/special-bugs.ts'
import { PlayableScenario } from '../../../src/failures/recording/playable-scenario.ts'
import { digestMessage } from '../../../src/failures/replay/message-summary.ts'
import { restrictToProperty } from '../../../src/failures/trials/trial-runner.ts'
import { Random } from '../../../src/simulator/kernel/random.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { cases } from '../../cases.ts'

const source = { engine: '0', scenario: 'played' }
const gallery = [raft, paxos, multiPaxos, twoPhaseCommit, hashRing].map(
  (module) => new PlayableScenario(module.default, module.lecture, source),
)
const playableRaft = gallery[0]!

/** Plays a story in frames of `frame` µs, up to its end or its first violation. */
function tell(playable, story, bug?, frame = ms(7)) {
  const session = playable.start({
    seed: '1',
    parameters: playable.lecture.parameters,
    plan: story.plan,
    ...(bug && { bug }),
  })
  for (const { script, text } of story.steps) {
    session.script = script
    const deadline = session.now + seconds(1)
    while (session.advance(session.now + frame)) expect(session.now, text).toBeLessThan(deadline)
    if (session.violations.length > 0) break
  }
  return session
}

describe.each(gallery.map((playable) => [playable.lecture!.name, playable] as const))(
  '%s',
  (_, playable) => {
    const { stories, bugs, failures } = playable.lecture!
    it.each(stories)('the story $title reaches each goal, and violates nothing', (story) => {
      const session = tell(playable, story)
      expect(session.violations).toEqual([])
      expect(session.edits).toEqual(tell(playable, story, undefined, 333).edits)
    })

    for (const story of stories.filter(({ bug }) => bug))
      it(`'${story.title}' fails with its bug, in a plan that replays and shrinks`, {
        tags: 'slow',
      }, () => {
        const session = tell(playable, story, story.bug)
        const [{ property, at, message }] = session.violations
        expect(session.now).toBe(at)
        const plan = session.getPlan()
        expect(playable.createRecord(plan, property).messageDigest).toBe(digestMessage(message))
        let trials = 0
        const { origin } = playable.createTrace(session, plan, property, () => trials++ > 40)
        expect(origin.explained!.steps.length).toBeGreaterThan(0)
        expect(session.advance(at + ms(1))).toBe(true)
      })

    // If one of these fails, run `npm run playground:failures`.
    const offered = Object.keys(bugs).filter((bug) => !(bug in unreachableBugs))
    it.each(offered)('the stored run of %s fails, and passes without the bug', (bug) => {
      const { plan, property } = failures![bug]
      const listViolated = (planted) => {
        const parameters = { ...plan.parameters, bug: planted }
        const session = playable.start({ seed: '1', plan: { ...plan, parameters } })
        session.seek(plan.until)
        return session.violations.map((violation) => violation.property)
      }
      expect(plan.omittedNodes).toBeUndefined()
      expect(listViolated(bug)[0]).toBe(property)
      expect(listViolated('none')).toEqual([])
    })

    const narrated = offered.slice(0, cases(offered.length))
    it.each(narrated)('the story of %s ends at its violation', { tags: 'slow' }, (bug) => {
      const story = playable.createBugStory(bug)
      const { violations, now } = tell(playable, story)
      expect(violations[0].property).toBe(failures![bug].property)
      expect(story.steps.reduce((time, { script }) => time + script[0], 0)).toBe(now)
      for (const { script } of story.steps.slice(1)) expect(script[0]).toBeGreaterThan(0)
    })

    it('starts with each of its bugs', () => {
      for (const bug of Object.keys(bugs))
        expect(playable.start({ seed: '1', bug }).getPlan().parameters).toEqual({ bug })
    })

    it('lets no action change the past, or raise a false alarm', { tags: 'slow' }, () => {
      for (let seed = 0; seed < cases(30, 2); seed++) {
        const random = new Random(String(seed))
        const session = playable.start({ seed: String(seed) })
        for (let round = 0; round < 25; round++) {
          session.advance(session.now + random.int(1, ms(60)))
          const { run, now } = session
          const { id: node, up, client } = random.pick(run.listNodes())
          const action = random.pick([
            ...playable.listOffers(session).map((offer) => offer.action),
            ...run.listTimers(node).map(({ timer }) => ({ type: 'fire', node, timer })),
            ...run
              .listFlights()
              .filter(({ status }) => status === 'flying')
              .slice(0, 4)
              .map(({ sent: { from, to, nth }, copy }) => ({
                type: random.pick(['drop', 'postpone', 'duplicate']),
                from,
                to,
                nth,
                copy,
              })),
            ...(client ? [] : [{ type: up ? 'crash' : 'restart', node }]),
            { type: 'partition', cut: { shape: 'isolate', node } },
            { type: 'reconnect', node },
          ])
          const getServers = ({ states }) =>
            run.listNodes().flatMap((other) => (other.client ? [] : states[other.id]))
          const before = getServers(run.simulation)
          session.perform(action)
          const past = simulate(session.scenario, { plan: { ...session.getPlan(), until: now } })
          expect(getServers(past)).toEqual(before)
        }
        expect(session.violations).toEqual([])
      }
    })
  },
)

it('a request starts at once, however long the client has been idle', () => {
  const session = playableRaft.start({ seed: '1' })
  for (const time of [seconds(1), seconds(7)]) {
    session.advance(time)
    session.perform(playableRaft.listOffers(session)[0]!.action)
    expect(session.run.listFlights().find(({ sent }) => sent.from === 'alice')!.sent.at).toBe(
      time + 1,
    )
  }
})

it('rewound actions happen again, until the user acts differently', () => {
  const session = playableRaft.start({ seed: '1' })
  const listDown = () => session.run.listNodes().flatMap(({ id, up }) => (up ? [] : id))
  session.advance(ms(100))
  session.perform({ type: 'crash', node: 'n1' })
  session.seek(ms(50))
  expect(listDown()).toEqual([])
  session.advance(ms(200))
  expect(listDown()).toEqual(['n1'])
  session.seek(ms(50))
  session.perform({ type: 'crash', node: 'n2' })
  session.advance(ms(200))
  expect(listDown()).toEqual(['n2'])
})

it('an impossible action leaves the session as it was', () => {
  const session = playableRaft.start({ seed: '1' })
  expect(() => session.perform({ type: 'fire', node: 'n1', timer: 'heartbeat' })).toThrow(
    'no timer',
  )
  expect(() => session.perform({ type: 'drop' })).toThrow('No such message')
  expect(() => session.perform({ type: 'crash', node: 'n9' })).toThrow('n9')
  expect(session.edits).toEqual([])
})

it("any scenario runs past its end and its heal, and the plan replays on the scenario's file", () => {
  const playable = new PlayableScenario(leaderCrashes, undefined, source)
  const session = playable.start({ seed: '1' })
  session.advance(leaderCrashes.until + seconds(1))
  session.perform({ type: 'crash', node: 'n1' })
  session.perform(playable.listOffers(session)[0]!.action)
  session.advance(session.now + seconds(2))
  expect(session.run.listNodes()[0]!.up).toBe(false)
  const run = simulate(restrictToProperty(leaderCrashes, 'linearizability'), {
    plan: session.getPlan(),
  })
  expect(run.history).toHaveLength(31)
  expect(run.states).toEqual({ ...session.run.simulation.states })
  expect(run.violations).toEqual([])
})

it('a split replaces the earlier cuts', () => {
  const session = playableRaft.start({ seed: '1' })
  session.perform({ type: 'partition', cut: { shape: 'isolate', node: 'n5' } })
  session.perform({ type: 'split', sides: [['n1'], ['n2']] })
  expect(session.run.listCutLinks().map(String)).toEqual(['n1,n2', 'n2,n1'])
})

it('a message of a stored failure can be dropped, which averts the failure', () => {
  const session = playableRaft.start({ seed: '1', ...raft.lecture.failures['forgets-its-vote'] })
  session.advance(ms(5))
  session.perform({ type: 'drop', from: 'n1' })
  session.advance(ms(100))
  expect(session.violations).toEqual([])
})

it("a node's last step has its event, the state before it and what it sent", () => {
  const session = playableRaft.start({ seed: '1' })
  const findStep = (node) => playableRaft.findLastStep(session, node)!
  expect(findStep('n2').event.kind).toBe('boot')
  session.perform({ type: 'fire', node: 'n1', timer: 'election' })
  session.advance(ms(15))
  expect(findStep('n1')).toMatchObject({
    event: { detail: 'election' },
    before: { currentTerm: 0 },
  })
  expect(findStep('n2')).toMatchObject({
    event: { kind: 'deliver', peer: 'n1' },
    before: { votedFor: null },
    sent: [{ to: 'n1', message: { voteGranted: true } }],
  })
  session.perform({ type: 'crash', node: 'n1' })
  session.advance(ms(50))
  expect(findStep('n1')).toMatchObject({
    event: { kind: 'crash' },
    before: { role: { type: 'candidate' } },
  })
})

it('the story of hash-modulo-n narrates the join, and not the start-up', () => {
  const { steps } = gallery.at(-1)!.createBugStory('hash-modulo-n')
  const captions = steps.map(({ text }) => text).join('\n')
  expect(captions).toMatch(/members gets change.*n1 gets view/s)
  expect(captions).not.toContain('hello')
})
