import fc from 'fast-check'
import {
  always,
  alwaysStep,
  linearizable,
  type Property,
  registerModel,
  sometimes,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { createMemoryProperty } from '../../../src/simulator/checkers/property.ts'
import { Stepper } from '../../../src/verify/stepper.ts'
import { cases } from '../../cases.ts'
import {
  callingProtocol,
  createScenario,
  failingProtocol,
  randomProtocol,
  symmetricProtocol,
  type TableState,
  tableNode,
} from '../random-protocol.ts'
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
    (_, protocols, properties) => {
      let savedInAll = 0
      fc.assert(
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
        { numRuns: cases(60) },
      )
      expect(savedInAll).toBeGreaterThan(cases(1_000))
    },
  )

  it('preserve deadlocks', { tags: 'slow' }, () => {
    fc.assert(
      fc.property(failingProtocol, fc.nat(4), reduction, (protocol, sum, reductions) => {
        const mayEnd = (states: Readonly<Record<string, unknown>>) =>
          sumOfModes(Object.values(states) as TableState[]) !== sum
        saved(createScenario(protocol), reductions, { mayEnd })
      }),
      { numRuns: cases(60) },
    )
  })

  it('combine with symmetry', { tags: 'slow' }, () => {
    let savedInAll = 0
    fc.assert(
      fc.property(symmetricProtocol, fc.nat(4), reduction, (protocol, sum, reductions) => {
        const symmetry = [protocol.tables.map((_, index) => `n${index + 1}`)]
        savedInAll += saved(createScenario(protocol, { holds: [modes(sum + 2)] }), reductions, {
          symmetry,
        })
      }),
      { numRuns: cases(150, 40) },
    )
    expect(savedInAll).toBeGreaterThan(cases(1_000, 100))
  })

  it('are disabled under a within constraint, which the other order of steps may leave', () => {
    fc.assert(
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
    ['two-phase commit with exchangeable managers', twoPhase(4, true), 100],
    ['a register of one copy', singleCopyRegister(), 0],
    ['the register of Attiya, Bar-Noy & Dolev', abdRegister(), 90],
  ])('reach the same states in %s', { tags: 'slow' }, (_, model, savingMin) => {
    const { symmetry = [] } = model.verify!
    expect(
      saved(model, {}, { states: 100_000, ...(symmetry.length > 0 && { symmetry }) }),
    ).toBeGreaterThanOrEqual(savingMin)
  })
})
