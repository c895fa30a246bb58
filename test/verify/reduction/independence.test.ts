import fc from 'fast-check'
import { linearizable, type Property, registerModel, type Scenario } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { createMemoryProperty } from '../../../src/simulator/checkers/property.ts'
import { Independence } from '../../../src/verify/reduction/independence.ts'
import type { Action } from '../../../src/verify/states/action.ts'
import type { NextState, SuccessorVisitor } from '../../../src/verify/states/next-state.ts'
import { TransitionSystem } from '../../../src/verify/states/transition-system.ts'
import { stepTypes } from '../../../src/verify/step.ts'
import { cases } from '../../cases.ts'
import {
  callingProtocol,
  createScenario,
  failingProtocol,
  type RandomProtocol,
  type TableState,
} from '../random-protocol.ts'

interface Next {
  readonly action: Action
  readonly vector: Int32Array
  readonly high: number
  readonly low: number
  readonly breaches: readonly string[]
}

/** Collects all successors, and computes which steps commute in two different ways. */
class SuccessorCollector implements SuccessorVisitor {
  readonly system: TransitionSystem
  readonly taken: Independence
  readonly kept: Independence
  nexts: Next[] = []

  constructor(told: Scenario, idle: boolean, restarts: number) {
    const bounds = { ...told.verify, ...(restarts < 3 && { restarts }) }
    this.system = new TransitionSystem(told, bounds, {}, told.holds, { idle })
    this.taken = new Independence(this.system)
    this.kept = new Independence(this.system)
  }

  begin(): Next {
    this.nexts = []
    this.system.visitInitial(this)
    return this.nexts[0]!
  }

  from({ vector, high, low }: Next): Next[] {
    this.nexts = []
    this.taken.reset(vector, 0)
    this.kept.reset(vector, 0)
    this.system.expand(vector, 0, high, low, this)
    return this.nexts
  }

  stayed(): void {}

  found(next: NextState): void {
    const { action, violations } = this.system
    if (action.node >= 0) {
      this.taken.addTaken(action, next)
      this.kept.addSleeping(action, 0)
    }
    this.nexts.push({
      action: { ...action },
      vector: next.vector.slice(0, next.length),
      high: next.high,
      low: next.low,
      breaches: violations.map(({ property }) => property),
    })
  }
}

/** A memory with order-independent and order-dependent parts, which sometimes reads other nodes. */
const forgetful: Property = createMemoryProperty('forgetful', ['table'], {
  memory: () => ({ high: 0, last: '', seen: 0 }),
  observer: (nodes) => (memory, state, node) => {
    const { mode, kept } = state as TableState
    if (kept > 0) memory.high = kept
    if (mode === 2) memory.last = node.id
    if (mode === 1 && kept > 0) memory.seen = nodes.filter(({ up }) => up).length
    return memory.seen < 3 || 'three were up'
  },
})

describe('steps classified as independent', () => {
  it.each([
    ['of failures in every kind of network', failingProtocol, []],
    [
      'of clients whose operations are judged',
      callingProtocol,
      [linearizable(registerModel({ initial: 0 }))],
    ],
    ['under a property that remembers and looks around', failingProtocol, [forgetful]],
  ] as const)(
    'lead to the same state in both orders, and none disables another: %s',
    { tags: 'slow' },
    (_, protocols, holds) => {
      const counts: Record<string, number> = {}
      const walk = fc.array(fc.nat(30), { maxLength: 9 })
      fc.assert(
        fc.property(
          protocols,
          walk,
          fc.boolean(),
          fc.nat(3),
          (protocol: RandomProtocol, picks, idle, restarts) => {
            const collector = new SuccessorCollector(
              createScenario(protocol, { holds }),
              idle,
              restarts,
            )
            let current = collector.begin()
            for (const pick of picks) {
              const nexts = collector.from(current)
              const pairs = nexts.flatMap((_a, a) =>
                nexts.slice(0, a).map((_b, b) => [b, a] as const),
              )
              const independent = pairs.filter(([a, b]) => {
                const says = collector.taken.commute(a, b)
                expect(collector.kept.commute(a, b)).toBe(says)
                expect(collector.taken.commute(b, a)).toBe(says)
                return says
              })
              for (const [a, b] of independent) {
                const both = afterBoth(collector, current, nexts[a]!, nexts[b]!)
                expect(afterBoth(collector, current, nexts[b]!, nexts[a]!)).toEqual(both)
                const kind = [nexts[a]!, nexts[b]!]
                  .map(({ action }) => stepTypes[action.type])
                  .sort()
                  .join(' ')
                counts[kind] = (counts[kind] ?? 0) + 1
              }
              if (nexts.length === 0) break
              current = nexts[pick % nexts.length]!
            }
          },
        ),
        { numRuns: cases(400, holds.length === 0 ? 250 : 100) },
      )
      const failures = [
        'deliver drop',
        'crash deliver',
        'deliver restart',
        'drop timeout',
        'deliver timeout',
      ]
      const kinds =
        holds.length === 0
          ? [...failures, 'drop drop', 'crash crash', 'duplicate duplicate']
          : failures
      for (const kind of ['deliver deliver', 'timeout timeout', ...kinds])
        expect(counts[kind], kind).toBeGreaterThan(0)
    },
  )
})

/**
 * Returns the state after two steps. The second must still be enabled, change the state and have
 * the same violations.
 */
function afterBoth(collector: SuccessorCollector, current: Next, first: Next, second: Next) {
  const { type, node, detail } = second.action
  const next = collector
    .from(first)
    .find(({ action }) => action.type === type && action.node === node && action.detail === detail)
  expect(next).toBeDefined()
  const isSame = (a: Next, b: Next) => a.high === b.high && a.low === b.low
  expect(isSame(next!, first)).toBe(isSame(second, current))
  expect(second.breaches).toEqual(next!.breaches)
  const { vector, high, low } = next!
  return { vector: [...vector], high, low }
}
