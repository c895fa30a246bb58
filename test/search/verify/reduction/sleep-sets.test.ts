import * as fc from 'fast-check'
import {
  always,
  alwaysStep,
  alwaysWithMemory,
  linearizable,
  type Property,
  registerModel,
  sometimes,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { getGroupBit, sleepersShift } from '../../../../src/search/verify/reduction/sleep-sets.ts'
import { actions } from '../../../../src/search/verify/states/action.ts'
import { stepEffectsOffset } from '../../../../src/search/verify/states/node-steps.ts'
import { Stepper } from '../../../../src/search/verify/stepper.ts'
import { createMemoryProperty } from '../../../../src/simulator/properties/property.ts'
import { cases } from '../../../cases.ts'
import {
  callingProtocol,
  createScenario,
  failingProtocol,
  randomProtocol,
  symmetricProtocol,
  type TableState,
  tableNode,
} from '../random-protocol.ts'
import { verifyWithShards } from '../shards/in-process.ts'
import { abdRegister, singleCopyRegister } from '../stateright-models.ts'
import { twoPhase } from '../two-phase.ts'
import { countSavedSteps as saved } from './sleep-set-savings.ts'

const table = tableNode({ rows: [], fuel: 0 })
const sumOfModes = (states: readonly TableState[]) =>
  states.reduce((all, { mode }) => all + mode, 0)

const modes = (sum: number) =>
  always('not these modes', table, (states) => sumOfModes(states) !== sum)

const leaves = (from: number) =>
  alwaysStep(
    'does not leave that mode for the first',
    table,
    ({ mode }) => mode,
    (before, after) => before !== from || after !== 0 || from === 0,
  )

/** Its memory depends partly on step order, and partly on other nodes. */
const remembers = (last: string) =>
  createMemoryProperty('remembers', ['table'], {
    memory: () => ({ last: '', kept: 0, seen: 0 }),
    observer: (nodes) => (memory, state, node) => {
      const { mode, kept } = state as TableState
      if (kept > 0) memory.kept = kept
      if (mode === 2 && memory.kept > 0) memory.last = node.id
      if (mode === 1 && kept > 0) memory.seen = nodes.filter(({ up }) => up).length
      return memory.last !== last || memory.seen < 2 || `${last} was last`
    },
  })

const reduction = fc.record({ idle: fc.boolean(), unheard: fc.boolean() })

describe('sleep sets', () => {
  it.each([
    ['of a state', randomProtocol, (sum: number) => [modes(sum + 2)]],
    ['of a state under several failures', failingProtocol, (sum: number) => [modes(sum + 3)]],
    ['of a step', failingProtocol, (sum: number) => [leaves(sum % 3)]],
    ['that remembers', failingProtocol, (sum: number) => [remembers(`n${sum}`)]],
    ['of what clients saw', callingProtocol, () => [linearizable(registerModel({ initial: 0 }))]],
  ] as [string, typeof randomProtocol, (sum: number) => Property[]][])(
    'save steps without changing states, terminal states, depths or verdicts, under a property %s',
    { tags: 'slow' },
    async (_, protocols, properties) => {
      let savedInAll = 0
      await fc.assert(
        fc.property(protocols, fc.nat(4), reduction, (protocol, sum, reductions) => {
          const reaches = [
            sometimes('mode 2', table, (states) => states.some(({ mode }) => mode === 2)),
          ]
          // An unreached target counts as a violation.
          const model = createScenario(protocol, {
            holds: properties(sum),
            reaches: sum === 0 ? reaches : [],
          })
          savedInAll += saved(model, reductions)
        }),
        { numRuns: cases(300, 30) },
      )
      expect(savedInAll).toBeGreaterThan(cases(1_000))
    },
  )

  it('preserve deadlocks', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.property(failingProtocol, fc.nat(4), reduction, (protocol, sum, reductions) => {
        const mayEnd = (states: Readonly<Record<string, unknown>>) =>
          sumOfModes(Object.values(states) as TableState[]) !== sum
        saved(createScenario(protocol), reductions, { mayEnd })
      }),
      { numRuns: cases(20) },
    )
  })

  it('preserve the states of a search with a clock', { tags: 'slow' }, async () => {
    let savedInAll = 0
    await fc.assert(
      fc.property(randomProtocol, fc.nat(4), (protocol, sum) => {
        const model = createScenario(protocol, { holds: [remembers(`n${sum}`)] })
        savedInAll += saved(model, {}, { clock: { tick: 1, until: 2 } })
      }),
      { numRuns: cases(20) },
    )
    expect(savedInAll).toBeGreaterThan(0)
  })

  it('are disabled under symmetry, which reorders the nodes', { tags: 'slow' }, async () => {
    const changes = alwaysWithMemory(
      'few changes',
      table,
      () => ({ changes: 0 }),
      (memory, { kept }) => {
        memory.changes = Math.min(3, memory.changes + kept)
        return true
      },
    )
    await fc.assert(
      fc.property(symmetricProtocol, fc.nat(4), reduction, (protocol, sum, reductions) => {
        const symmetry = [protocol.tables.map((_, index) => `n${index + 1}`)]
        const model = createScenario(protocol, { holds: [modes(sum + 2), changes] })
        expect(saved(model, reductions, { symmetry })).toBe(0)
      }),
      { numRuns: cases(20) },
    )
  })

  it('apply by default to large depths, with the same counts and an equally short counterexample', {
    tags: 'slow',
  }, () => {
    const model = twoPhase(6)
    const { kind } = model.nodes.rm1
    const notAllCommit = always('not all commit', { kind }, (states) =>
      states.some((state) => !JSON.stringify(state).includes('committed')),
    )
    const failing = { ...model, holds: [notAllCommit] }
    const full = verify(failing, { reductions: { sleep: false } })
    const alone = verify(failing)
    const { states, generated, unchanged, ends, levels } = full
    expect(Math.max(...levels)).toBeGreaterThan(4_096)
    expect(alone).toMatchObject({ states, generated, unchanged, ends, levels })
    const [{ depth, plan }] = alone.violations
    expect(depth).toBe(full.violations[0].depth)
    // Skipped steps are not candidates for the trace.
    expect(plan).not.toEqual(full.violations[0].plan)
    expect(verifyWithShards(2, failing).violations).toMatchObject([{ plan, replays: true }])
  })

  it('are disabled under a within constraint, which the other order of steps may leave', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(randomProtocol, fc.nat(4), (protocol, sum) => {
        const within = (states: Readonly<Record<string, unknown>>) =>
          sumOfModes(Object.values(states) as TableState[]) !== sum + 1
        const initial = Object.values(new Stepper(createScenario(protocol)).states).map(
          ({ state }) => state,
        )
        fc.pre(sumOfModes(initial as TableState[]) !== sum + 1)
        expect(saved(createScenario(protocol), {}, { within })).toBe(0)
      }),
      { numRuns: cases(30) },
    )
  })

  it.each([
    ['two-phase commit', twoPhase(4), 3_000],
    ['a register of one copy', singleCopyRegister(), 0],
    ['two-phase commit with several senders in a group', twoPhase(5), 20_000],
    ['the register of Attiya, Bar-Noy & Dolev', abdRegister(), 20],
  ])('reach the same states in %s', { tags: 'slow' }, (_, model, savingMin) => {
    expect(saved(model, {}, { states: 100_000 })).toBeGreaterThanOrEqual(savingMin)
  })
})

describe('the comparison with the plain search', () => {
  /** `addSleepers` gets the bit of the first group of the step's node. */
  const putToSleep =
    (addSleepers) =>
    ({ system: { steps, local } }) => {
      const resolve = steps.resolve.bind(steps)
      steps.resolve = (step, configuration) => {
        if (!resolve(step, configuration)) return false
        const flags = steps.rows.items[step + stepEffectsOffset]
        const added = addSleepers(getGroupBit(local, steps.getNode(step), 0), steps.getType(step))
        steps.rows.items[step + stepEffectsOffset] = flags | (added << sleepersShift)
        return true
      }
    }

  it.each([
    ['the receivers of its messages sleep', putToSleep((first) => first - 1), {}],
    ['higher nodes sleep too', putToSleep((first) => 0xffffff & -first), {}],
    [
      'a drop from a set of messages commutes with sending it again',
      putToSleep((first, type) => (type === actions.drop ? first - 1 : 0)),
      { network: 'duplicating', drops: 1, duplicates: 0 },
    ],
    [
      'a step commutes although a property reads other nodes',
      ({ lookahead }) =>
        Object.defineProperty(lookahead.memoryUpdates, 'isLocal', { get: () => true, set() {} }),
      {},
    ],
  ])('fails if %s', { tags: 'slow' }, async (_, mutate, bounds) => {
    const property = fc.property(randomProtocol, fc.boolean(), (protocol, hasMemory) => {
      const model = createScenario(protocol, { holds: hasMemory ? [remembers('')] : [] })
      saved(model, {}, bounds, mutate)
    })
    await expect(
      fc.assert(property, { seed: 1, numRuns: 300, endOnFailure: true }),
    ).rejects.toMatchObject({ cause: { name: 'AssertionError' } })
  })
})
