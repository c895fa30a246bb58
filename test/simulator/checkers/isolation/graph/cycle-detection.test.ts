import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  impliedAnomalies,
  modelsRuledOutBy,
} from '../../../../../src/simulator/checkers/isolation/consistency-model.ts'
import {
  type Cycle,
  classifyCycle,
  type Step,
} from '../../../../../src/simulator/checkers/isolation/graph/cycle.ts'
import { findCycles } from '../../../../../src/simulator/checkers/isolation/graph/cycle-detection.ts'
import {
  CONTINUATION,
  DependencyGraphBuilder,
  PROCESS,
  REALTIME,
  RW,
  WR,
  WW,
} from '../../../../../src/simulator/checkers/isolation/graph/dependency-graph.ts'
import {
  addRealTimeOrder,
  addSessionOrder,
  createPrecedenceTest,
} from '../../../../../src/simulator/checkers/isolation/graph/session-order.ts'
import { cases } from '../../../../cases.ts'

const TRANSACTIONS = 6
/** Three processes run two transactions each, in sequence, with randomly overlapping intervals. */
const randomGraphs = fc.record({
  windows: fc.array(fc.nat({ max: 3 }), { minLength: TRANSACTIONS, maxLength: TRANSACTIONS }),
  data: fc.array(
    fc.tuple(
      fc.nat({ max: TRANSACTIONS - 1 }),
      fc.nat({ max: TRANSACTIONS - 1 }),
      fc.constantFrom(WW, WR, RW, RW),
    ),
    { minLength: 2, maxLength: 10 },
  ),
})

function createHistory(windows: readonly number[]) {
  const returned = windows.map((window, i) =>
    Math.max(2 * i + 1, Math.min(2 * (i + window) + 1, 2 * i + 5)),
  )
  return windows.map((_, i) => ({
    process: `p${i % 3}`,
    input: null,
    outcome: 'ok' as const,
    invoked: 2 * i * 100,
    returned: returned[i]! * 100 + i,
  }))
}

/** Lists all simple cycles. */
function listSimpleCycles(steps: readonly Step[]): Cycle[] {
  const cycles: Cycle[] = []
  const extend = (path: readonly Step[]): void => {
    const first = path[0]!.from
    for (const step of steps) {
      if (step.from !== path.at(-1)!.to || step.to < first) continue
      if (step.to === first) cycles.push([...path, step])
      else if (!path.some(({ from }) => from === step.to) && step.to !== first)
        extend([...path, step])
    }
  }
  for (const step of steps) if (step.from < step.to) extend([step])
  return cycles
}

describe('the search for cycles', () => {
  it('finds in each component the smallest cycle of every anomaly that no other implies', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(randomGraphs, ({ windows, data }) => {
        const history = createHistory(windows)
        const precedes = createPrecedenceTest(history)
        const builder = new DependencyGraphBuilder(TRANSACTIONS)
        const steps: Step[] = []
        for (const [from, to, kind] of data) {
          if (from === to) continue
          builder.add(from, to, kind)
          steps.push({ from, to, kind })
        }
        for (let from = 0; from < TRANSACTIONS; from++)
          for (let to = 0; to < TRANSACTIONS; to++)
            for (const kind of [PROCESS, REALTIME])
              if (precedes(kind, from, to)) steps.push({ from, to, kind })
        addSessionOrder(builder, history)
        addRealTimeOrder(builder, history)

        const found = findCycles(builder.build(), [0, PROCESS, REALTIME], precedes, { left: 1e6 })
        const all = listSimpleCycles(steps)
        expect(found.complete).toBe(true)
        for (const { name, cycle } of found.cycles) {
          expect(classifyCycle(cycle)).toBe(name)
          for (const [i, step] of cycle.entries()) {
            expect(steps).toContainEqual(step)
            expect(cycle[(i + 1) % cycle.length]!.from).toBe(step.to)
          }
        }
        const names = found.cycles.map(({ name }) => name)
        const allNames = all.map(classifyCycle)
        // Next to a G0 or G1c cycle, cycles that rule out nothing more may go unreported.
        if (!names.some((name) => /^G(0|1c)/.test(name)))
          for (const name of allNames) expect(impliedAnomalies(names)).toContain(name)
        expect(modelsRuledOutBy(names)).toEqual(modelsRuledOutBy(allNames))
        // Two cycles are in one component if a chain of cycles, each meeting the next, joins them.
        const component = Array.from({ length: TRANSACTIONS }, (_, i) => i)
        for (const cycle of all) {
          const joined = cycle.map(({ from }) => component[from]!)
          for (const [i, c] of component.entries())
            if (joined.includes(c)) component[i] = joined[0]!
        }
        for (const { name, cycle } of found.cycles) {
          const alike = all.filter(
            (other) =>
              classifyCycle(other) === name &&
              component[other[0]!.from] === component[cycle[0]!.from],
          )
          expect(cycle).toHaveLength(Math.min(...alike.map((other) => other.length)))
        }
      }),
      { numRuns: cases(2000) },
    )
  })

  it('finds the ruled-out models in linear time with a zero budget', async () => {
    await fc.assert(
      fc.property(randomGraphs, ({ windows, data }) => {
        const history = createHistory(windows)
        const precedes = createPrecedenceTest(history)
        const builder = new DependencyGraphBuilder(TRANSACTIONS)
        for (const [from, to, kind] of data) if (from !== to) builder.add(from, to, kind)
        addSessionOrder(builder, history)
        addRealTimeOrder(builder, history)
        const graph = builder.build()
        const decisive = [
          'serializable',
          'snapshot-isolation',
          'read-committed',
          'read-uncommitted',
        ].flatMap((level) => [
          level,
          `strong-session-${level}`,
          level === 'serializable' ? 'strict-serializable' : `strong-${level}`,
        ])
        const ruledOut = (effort: number) => {
          const { cycles } = findCycles(graph, [0, PROCESS, REALTIME], precedes, { left: effort })
          return modelsRuledOutBy(cycles.map(({ name }) => name)).filter((model) =>
            decisive.includes(model),
          )
        }
        expect(ruledOut(0)).toEqual(ruledOut(1e6))
      }),
      { numRuns: cases(1000) },
    )
  })

  it('finds the one cycle with one anti-dependency among thousands with several', () => {
    // A ring of ww with one rw, from which hang chains that lead back to it by two rw in a row.
    const ring = 300
    const chains = 300
    const builder = new DependencyGraphBuilder(ring + 2 * chains)
    for (let i = 0; i < ring; i++) builder.add(i, (i + 1) % ring, i === ring - 1 ? RW : WW)
    for (let i = 0; i < chains; i++) {
      builder.add(i, ring + 2 * i, RW)
      builder.add(ring + 2 * i, ring + 2 * i + 1, RW)
      builder.add(ring + 2 * i + 1, 0, WW)
    }
    const { cycles } = findCycles(builder.build(), [0], () => false, { left: 1e8 })
    expect(cycles.map(({ name, cycle }) => [name, cycle.length])).toEqual([['G-single', ring]])
  })

  it('reports a cycle starting at its earliest transaction', () => {
    const builder = new DependencyGraphBuilder(3)
    builder.add(2, 0, WR)
    builder.add(0, 1, WW)
    builder.add(1, 2, WW)
    const { cycles } = findCycles(builder.build(), [0], () => false, { left: 1e6 })
    expect(cycles[0]!.cycle.map(({ from }) => from)).toEqual([0, 1, 2])
    expect(CONTINUATION & (WW | WR)).toBe(0)
  })
})
