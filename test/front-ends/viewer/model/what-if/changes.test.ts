import { expect, it } from 'vitest'
import { liveScenario } from '../../../../../src/failures/recording/live-scenario.ts'
import { recordRun } from '../../../../../src/failures/recording/recording.ts'
import { createShownRun } from '../../../../../src/front-ends/viewer/model/shown-run.ts'
import { Timeline } from '../../../../../src/front-ends/viewer/model/timeline.ts'
import {
  appendChange,
  applyChanges,
  type Change,
  delayPin,
  describeChange,
  dropPin,
  undoChange,
} from '../../../../../src/front-ends/viewer/model/what-if/changes.ts'
import { findDivergence } from '../../../../../src/front-ends/viewer/model/what-if/divergence.ts'
import { pinSentMessage } from '../../../../../src/front-ends/viewer/model/what-if/pins.ts'
import { planOf } from '../../../../../src/simulator/simulation/scenario/plan.ts'
import { simulate } from '../../../../../src/simulator/simulation/simulate.ts'
import { toPin } from '../../../../../src/simulator/simulation/transport/pinned-network.ts'
import { rumourWorld } from '../../../../environments/browser/rumour-world.ts'

const plan = planOf(rumourWorld, 4)
const original = recordRun(rumourWorld, plan)
const live = liveScenario(rumourWorld, null)
const changed = (...changes: Change[]) => live.record(applyChanges(plan, changes, live))
const removal: Change = { type: 'remove', kind: 'fault', entry: plan.faults[0]! }

it('gives the same run without changes', () => {
  const same = changed()
  expect(same.hash).toBe(original.hash)
  expect(findDivergence(new Timeline(original), new Timeline(same))).toBeNull()
})

it('injects a fault, with identical runs before it', () => {
  const at = 500_001
  const branch = changed({ type: 'inject', timed: { at, fault: { type: 'crash', node: 'n1' } } })
  const divergence = findDivergence(new Timeline(original), new Timeline(branch))!
  expect(branch.journal.at[divergence]).toBe(at)
  expect(branch.hash).not.toBe(original.hash)
})

it('removes a fault from the plan', () => {
  const branch = changed(removal)
  expect(branch.plan.faults).toEqual(plan.faults.slice(1))
  expect(findDivergence(new Timeline(original), new Timeline(branch))).not.toBeNull()
})

it('drops and delays single messages without affecting earlier ones', () => {
  const index = original.sent.at.findIndex(
    (at, position) => at > 300_000 && original.sent.arrivals[position]!.length === 1,
  )
  const pin = pinSentMessage(original, index)
  const sent = simulate(rumourWorld, { plan, recordSent: true }).sent!
  expect(pin).toEqual(toPin(sent[index]!))
  for (const other of [dropPin(pin), delayPin(pin, 70_000)]) {
    const branch = changed({ type: 'pin', pin: other })
    expect(branch.sent.arrivals[index]).toEqual(other.arrivals)
    expect(branch.sent.at.slice(0, index)).toEqual(original.sent.at.slice(0, index))
    expect(branch.hash).not.toBe(original.hash)
  }
  expect(changed({ type: 'pin', pin: dropPin(pin) }, { type: 'pin', pin }).hash).toBe(original.hash)
})

it('adds to the existing pins of a fully pinned network', () => {
  const pin = { from: 'n1', to: 'n2', nth: 1, arrivals: [] }
  const calm = { ...plan, network: { latency: 3_000, pins: [{ ...pin, nth: 2 }] } }
  const { network, pins } = applyChanges(calm, [{ type: 'pin', pin }], live)
  expect(network!.pins).toHaveLength(2)
  expect(pins).toBeUndefined()
})

it('applies all changes to the plan of a new seed', () => {
  const fault = { type: 'crash', node: 'n1' } as const
  const branch = changed({ type: 'inject', timed: { at: 9, fault } }, { type: 'seed', seed: '5' })
  expect(branch.plan.seed).toBe('5')
  expect(branch.plan.faults).toContainEqual({ at: 9, fault })
  expect(changed({ type: 'seed', seed: '5' }).hash).toBe(simulate(rumourWorld, { seed: 5 }).hash)
})

it('removes no other fault from a plan that lacks the chosen one', () => {
  const other = { ...plan, faults: plan.faults.slice(1) }
  expect(applyChanges(other, [removal], live)).toEqual(other)
})

it('keeps a fault out of another future, although the scenario fixes it', () => {
  const { faults } = changed(removal, { type: 'chances', at: 1, seed: '9' }).plan
  expect(faults).toEqual(plan.faults.slice(1))
})

it("runs to the scenario's end, but keeps the later end of a session", () => {
  const applyTo = (end: object) => applyChanges({ ...plan, ...end }, [removal], live)
  expect(live.record(applyTo({ until: 1_000 })).endedAt).toBe(rumourWorld.until)
  const until = 2 * rumourWorld.until
  expect(applyTo({ until, interactive: true }).until).toBe(until)
})

it('cancels an injection whose fault is removed', () => {
  const timed = { at: 9, fault: { type: 'crash', node: 'n1' } } as const
  const changes = [removal, { type: 'inject', timed } as const]
  expect(appendChange(changes, { type: 'remove', kind: 'fault', entry: timed })).toEqual([removal])
})

it('keeps a pin through an undo only if it still hits the same message', () => {
  const isolation: Change = {
    type: 'inject',
    timed: { at: 300_000, fault: { type: 'partition', cut: { shape: 'isolate', node: 'n1' } } },
  }
  const branch = changed(isolation)
  const undo = (index: number) => {
    const drop: Change = { type: 'pin', pin: dropPin(pinSentMessage(branch, index)) }
    return undoChange([isolation, drop], 0, (changes) => changed(...changes))
  }
  expect(undo(0)).toHaveLength(1)
  expect(undo(branch.sent.at.length - 1)).toEqual([])
})

it('describes each change', () => {
  const pin = { from: 'n1', to: 'n2', nth: 3, arrivals: [] }
  const fault = { type: 'crash', node: 'n1' } as const
  const words = (change: Change) => describeChange(change, createShownRun('', original, live), null)
  expect(words({ type: 'inject', timed: { at: 120_000, fault } })).toBe('at 120 ms crash n1')
  expect(words(removal)).toBe('without: at 400 ms crash n2 for 150 ms')
  expect(words({ type: 'pin', pin })).toBe('n1 → n2 #3 dropped')
  expect(words({ type: 'seed', seed: '7' })).toBe('seed 7')
})
