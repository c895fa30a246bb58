import { crashes, ms, partitions, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { FaultModel } from '../../../../src/search/fault-model/fault-model.ts'
import { nameMessage } from '../../../../src/search/guided/glue/glue-steps.ts'
import type { AimAction } from '../../../../src/search/guided/glue/step-aimer.ts'
import { GuidedRun } from '../../../../src/search/guided/guided-run.ts'
import { createMovedCounter } from './moved-counter.ts'

const downFor = [ms(5), ms(20)]

/** Aims at the first of the two messages of the mover's reports, and replays each run. */
function aim(action: AimAction, { runs = 4, ...options } = {}) {
  const subject = createMovedCounter({ installsTwice: false, ...options })
  const faultModel = new FaultModel(subject)
  const step = { nodeKind: 'mover', messageName: 'submit log', count: 8 }
  return Array.from({ length: runs }, (_, number) => {
    const identity = { seed: `game ${number}`, kind: () => ({ aim: { step, action } }) }
    const guided = new GuidedRun(subject, faultModel, identity, {}, true)
    const run = guided.execute()
    const plan = guided.toPlan(run)
    const { sent } = simulate(subject, { plan, recordSent: true })
    expect(sent.map(({ at }) => at)).toEqual(run.sent.map(({ at }) => at))
    const pinned = sent.filter((each) =>
      plan.pins?.some(
        ({ from, to, nth }) => from === each.from && to === each.to && nth === each.nth,
      ),
    )
    return { faults: plan.faults, sent, pinned }
  })
}

it('crashes the sender right after such a step, and disturbs nothing else', () => {
  for (const { faults, sent, pinned } of aim('crash after')) {
    expect(pinned).toEqual([])
    expect(faults).not.toEqual([])
    for (const { at, fault } of faults) {
      expect(fault).toMatchObject({ type: 'crash', node: 'mover' })
      const step = sent.filter((each) => each.from === 'mover' && each.at === at - 1)
      expect(step.map(({ message }) => nameMessage(message))).toEqual(['submit log', 'report'])
    }
  }
})

it('loses the rest of the step if the crash comes before its message', () => {
  for (const { faults, pinned } of aim('crash before')) {
    expect(faults).not.toEqual([])
    expect(pinned.map(({ at, to, arrivals }) => [at + 1, to, arrivals])).toEqual(
      faults.flatMap(({ at }) => [
        [at, 'r2', []],
        [at, 'r3', []],
      ]),
    )
  }
})

it('hits from one step to half of them', { tags: 'slow' }, () => {
  const faults = [crashes({ every: ms(50), downFor })]
  const counts = aim('crash after', { runs: 30, faults }).map(({ faults }) => faults.length)
  expect(new Set(counts)).toEqual(new Set([1, 2, 3, 4]))
})

it.each([
  ['lose', 0],
  ['delay', 1],
  ['duplicate', 2],
] as const)('can %s the message instead', (action, copies) => {
  const runs = aim(action)
  const pinned = runs.flatMap((run) => run.pinned)
  expect(runs.flatMap(({ faults }) => faults)).toEqual([])
  expect(new Set(pinned.map(({ to, arrivals }) => `${to} ${arrivals.length}`))).toEqual(
    new Set([`r2 ${copies}`]),
  )
})

it.each(['crash before', 'lose', 'delay', 'duplicate'] as const)(
  'leaves all messages alone for "%s" if the scenario only crashes nodes',
  (action) => {
    for (const { faults, pinned } of aim(action, {
      faults: [crashes({ every: ms(200), downFor })],
    })) {
      expect(pinned).toEqual([])
      expect(faults.filter(({ fault }) => fault.lasts < ms(5) || fault.lasts > ms(20))).toEqual([])
    }
  },
)

it('does nothing in place of a crash that the scenario does not allow', () => {
  const faults = [
    crashes({ every: ms(200), downFor, nodes: ['r1'] }),
    partitions({ every: ms(200), lastFor: downFor }),
  ]
  for (const run of aim('crash before', { faults }))
    expect([run.faults, run.pinned]).toEqual([[], []])
})
