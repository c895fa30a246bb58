import { always, chaos, crashes, defineNode, ms, scenario, seconds, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { FaultModel } from '../../../src/search/fault-model/fault-model.ts'
import { GuidedRun } from '../../../src/search/guided/guided-run.ts'

/** `n1` tells `n2` every 100 ms how often it has started. */
const server = defineNode('server', {
  initial: () => ({ boots: 0, latest: 0, hasHeardOlder: false }),
  persistent: ['boots'],
  boot(state, ctx) {
    state.boots++
    if (ctx.self === 'n1') ctx.after(ms(100), 'announce')
  },
  timeout: {
    announce(state, ctx) {
      ctx.send('n2', { type: 'boots', boots: state.boots })
      ctx.after(ms(100), 'announce')
    },
  },
  on: {
    boots(state, { boots }) {
      state.hasHeardOlder ||= boots < state.latest
      state.latest = boots
    },
  },
})

/** Invokes an operation at the start, and completes it after 1 s. */
const client = defineNode('client', {
  client: true,
  initial: () => ({ operation: -1 }),
  boot(state, ctx) {
    state.operation = ctx.invoke({ f: 'read' })
    ctx.after(seconds(1), 'complete')
  },
  timeout: { complete: ({ operation }, ctx) => ctx.complete(operation, null) },
})

const testScenario = scenario({
  title: 'Two servers that count their starts',
  nodes: { n1: server(), n2: server(), client: client() },
  faults: [chaos({ nodes: ['n1'] }), chaos({ exclude: ['crash', 'pause'] })],
  until: seconds(2),
  holds: [always('no message is stale', server, (all) => !all.some((one) => one.hasHeardOlder))],
})

/** Crashes `n1` after every send, and returns the plan that repeats the run. */
function crashAtSends(overrides, subject = testScenario) {
  const kind = (drawer) => ({
    nemeses: [
      {
        ...drawer.drawRestarts('frequent'),
        steps: { signals: ['send'], eligibleOneIn: 1, selectsOneIn: 1, damping: 'none', memory: 0 },
        kinds: ['crash'],
        durations: [ms(1), ms(1)],
        delayMax: 0,
        followsUpOneIn: 0,
        lastMessages: ['arrive'],
        lateBy: [ms(10), ms(400)],
        faultsWithoutProgressMax: Number.POSITIVE_INFINITY,
        ...overrides,
      },
    ],
  })
  const faultModel = new FaultModel(subject)
  const guided = new GuidedRun(subject, faultModel, { seed: 'game 1', kind }, {}, true)
  return guided.toPlan(guided.execute())
}

it('delivers the last messages of a crashed server after those of its next incarnation', () => {
  const isViolated = (plan) => simulate(testScenario, { plan }).violations.length > 0
  expect(isViolated(crashAtSends({}))).toBe(false)
  expect(isViolated(crashAtSends({ lastMessages: ['late'] }))).toBe(true)
})

it.each([
  ['n1', true],
  ['n2', false],
])('wipes %s only after its own steps', (node, sends) => {
  const faults = [chaos({ include: ['wipe'], exclude: ['slow'], nodes: [node] })]
  const plan = crashAtSends({ kinds: ['wipe'] }, { ...testScenario, faults })
  expect(plan.faults.length > 0).toBe(sends)
})

it('waits for a client operation to succeed before it injects more faults', () => {
  const countFaults = ({ faults }) => [
    faults.filter(({ at }) => at < seconds(1)).length,
    faults.filter(({ at }) => at >= seconds(1)).length,
  ]
  expect(countFaults(crashAtSends({}))[0]).toBeGreaterThan(5)
  const [whileStalled, afterwards] = countFaults(crashAtSends({ faultsWithoutProgressMax: 2 }))
  expect(whileStalled).toBe(2)
  expect(afterwards).toBeGreaterThan(5)
})

it.each([true, false])(
  "a crash precedes a step's message to its own node only if isImmediate (%s)",
  (isImmediate) => {
    const echo = defineNode('echo', {
      initial: () => ({ hasHeard: false }),
      boot: (_state, ctx) => ctx.after(ms(700), 'call'),
      timeout: { call: (_state, ctx) => ctx.send(ctx.self, { type: 'hello' }) },
      on: {
        hello(state) {
          state.hasHeard = true
        },
      },
    })
    const loner = scenario({
      title: 'A server that sends itself a message',
      nodes: { n1: echo() },
      faults: [crashes({ every: ms(100), downFor: [ms(1), ms(50)], atMost: 1 })],
      until: seconds(1),
      holds: [always('nothing is heard', echo, ([{ hasHeard }]) => !hasHeard)],
    })
    const plan = crashAtSends({ isImmediate }, loner)
    expect(simulate(loner, { plan }).violations).toHaveLength(isImmediate ? 0 : 1)
  },
)
