import { describe, expect, it } from 'vitest'
import {
  agreement,
  cluster,
  defineNode,
  everyoneDecides,
  ms,
  type Property,
  scenario,
  seconds,
  simulate,
  validity,
} from '../../../src/engine.ts'

/** A node that decides each of the given values in turn. */
const scriptedNode = defineNode<
  { decided: string | null; next: number },
  { type: 'none' },
  { values: readonly string[] },
  'decide'
>('stubborn', {
  initial: () => ({ decided: null, next: 0 }),
  boot: (_state, ctx) => ctx.after(ms(1), 'decide'),
  timeout: {
    decide(state, ctx) {
      state.decided = ctx.options.values[state.next++] ?? state.decided
      ctx.after(ms(1), 'decide')
    },
  },
})
const decided = ({ decided: value }: { decided: string | null }) => value

function findViolations(property: Property, ...values: string[][]): string[] {
  const nodes = Object.fromEntries(
    values.map((list, index) => [`n${index + 1}`, scriptedNode({ values: list })]),
  )
  const createScenario = scenario({ title: 'x', nodes, until: ms(20), holds: [property] })
  return simulate(createScenario, { seed: 1 }).violations.map(({ message }) => message)
}

describe('agreement', () => {
  it('holds while all nodes that decide choose the same value', () => {
    expect(findViolations(agreement(scriptedNode, decided), ['a'], [], ['a', 'a'])).toEqual([])
  })
  it('is violated when two nodes decide differently', () => {
    expect(findViolations(agreement(scriptedNode, decided), ['a'], ['b'])).toEqual([
      'n2 decided "b", where n1 had decided "a"',
    ])
  })
  it('is violated when a node changes its decision', () => {
    expect(findViolations(agreement(scriptedNode, decided), ['a', 'b'])).toEqual([
      'n1 decided "b", where n1 had decided "a"',
    ])
  })
})

describe('validity', () => {
  it('holds only for proposed values', () => {
    expect(findViolations(validity(scriptedNode, decided, ['a', 'b']), ['b'])).toEqual([])
    expect(findViolations(validity(scriptedNode, decided, ['a', 'b']), ['c'])).toEqual([
      'n1 decided "c", which nobody proposed',
    ])
  })
})

describe('everyone decides', () => {
  it('names the undecided nodes', () => {
    const createScenario = (values: readonly string[]) =>
      scenario({
        title: 'x',
        nodes: { ...cluster(2, scriptedNode({ values: ['a'] })), late: scriptedNode({ values }) },
        until: seconds(1),
        holds: [everyoneDecides(scriptedNode, decided)],
      })
    expect(simulate(createScenario(['a']), { seed: 1 }).violations).toEqual([])
    expect(simulate(createScenario([]), { seed: 1 }).violations[0]?.message).toContain(
      'late have not decided',
    )
  })
})
