import * as fc from 'fast-check'
import {
  always,
  alwaysWithMemory,
  cluster,
  defineNode,
  type Reductions,
  type Scenario,
  scenario,
  sometimes,
  type VerifyBounds,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { cases } from '../../../cases.ts'
import {
  createScenario,
  failingProtocol,
  type RandomProtocol,
  randomProtocol,
  symmetricProtocol,
  tableNode,
} from '../random-protocol.ts'
import { abdRegister, paxosRegister } from '../stateright-models.ts'
import { twoPhase } from '../two-phase.ts'
import { Shards, verifyWithShards } from './in-process.ts'

/** Searches while repeatedly checkpointing and resuming with a different number of shards. */
function verifyMoving(
  every: number,
  counts: readonly number[],
  scenario: Scenario,
  bounds: VerifyBounds,
  reductions: Reductions = {},
) {
  let shards = new Shards(counts[0]!, scenario, bounds, reductions, [])
  for (let moves = 1; ; moves++) {
    let left = every
    const { levels } = shards
    levels.statesPerRound = 3
    const isOver = shards.run(levels.rounds(), () => {
      if (left-- === 0) levels.pause()
    })
    if (isOver) return shards.conclude()
    const parts = [shards.run(levels.snapshot())]
    const next = counts[moves % counts.length]!
    shards = new Shards(
      next,
      scenario,
      bounds,
      reductions,
      structuredClone(parts),
      structuredClone(levels.save()),
    )
  }
}

/** Extracts the results that must not depend on the number of shards. */
function summarize({
  verdict,
  exhausted,
  states,
  generated,
  unchanged,
  ends,
  depth,
  violations,
  reached,
  notShown,
}: ReturnType<typeof verify>) {
  const shown = violations.map(({ property, message, depth, replays, plan }) => ({
    property,
    message,
    depth,
    replays,
    plan,
  }))
  return {
    verdict,
    exhausted,
    states,
    generated,
    unchanged,
    ends,
    depth,
    violations: shown,
    reached,
    notShown,
  }
}

const tables = tableNode({ rows: [], fuel: 0 })

function createModel(protocol: RandomProtocol, sum: number): Scenario {
  const modes = always('not these modes', tables, (states) => {
    return (
      states.reduce((all, { mode }) => all + mode, 0) !== sum + 2 ||
      `modes ${states.map(({ mode }) => mode)}`
    )
  })
  const changes = alwaysWithMemory(
    'few changes',
    tables,
    () => ({ changes: 0 }),
    (memory, { kept }) => {
      memory.changes = Math.min(4, memory.changes + kept)
      return memory.changes < 4
    },
  )
  const kept = sometimes('all keep', tables, (states) => states.every((state) => state.kept === 1))
  const timeouts = Math.min(1, protocol.bounds.timeouts)
  return createScenario(
    { ...protocol, bounds: { ...protocol.bounds, timeouts } },
    { holds: sum % 2 === 0 ? [modes] : [modes, changes], reaches: [kept] },
  )
}

describe('shards', () => {
  it('give the same counts and findings regardless of their number', async () => {
    // Under a state constraint, states are expanded one by one.
    const some = fc.constantFrom<VerifyBounds>({ states: 2_000, within: () => true }, { depth: 6 })
    await fc.assert(
      fc.property(randomProtocol, fc.nat(5), some, (protocol, sum, bounds) => {
        const one = createModel(protocol, sum)
        const alone = summarize(verify(one, { bounds }))
        for (const shards of [2, 3, 5])
          expect(summarize(verifyWithShards(shards, one, bounds))).toEqual(alone)
      }),
      { numRuns: cases(30) },
    )
  })

  it('merge symmetric states', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.property(symmetricProtocol, fc.nat(2), (protocol, half) => {
        const one = createModel(protocol, 2 * half)
        const bounds = {
          symmetry: [protocol.tables.map((_, index) => `n${index + 1}`)],
          states: 2_000,
        }
        const alone = summarize(verify(one, { bounds }))
        for (const shards of [2, 3])
          expect(summarize(verifyWithShards(shards, one, bounds))).toEqual(alone)
      }),
      { numRuns: cases(25) },
    )
  })

  it('can be checkpointed at any moment, and resumed with any shard count', async () => {
    await fc.assert(
      fc.property(randomProtocol, fc.nat(5), fc.nat(4), (protocol, sum, every) => {
        const one = createModel(protocol, sum)
        const bounds = { states: 1_000 }
        const alone = summarize(verify(one, { bounds }))
        expect(summarize(verifyMoving(every, [1, 3, 2, 2], one, bounds))).toEqual(alone)
      }),
      { numRuns: cases(25) },
    )
  })

  it('keep their sleep sets across a checkpoint, and save as many steps', {
    tags: 'slow',
  }, async () => {
    let saved = 0
    await fc.assert(
      fc.property(failingProtocol, fc.nat(5), fc.nat(4), (protocol, sum, every) => {
        const one = createModel(protocol, sum)
        const bounds = { states: 1_000 }
        const reductions = { sleep: true }
        const alone = summarize(verify(one, { bounds, reductions }))
        expect(summarize(verifyWithShards(3, one, bounds, reductions))).toEqual(alone)
        expect(summarize(verifyMoving(every, [1, 3, 2, 2], one, bounds, reductions))).toEqual(alone)
        saved += verify(one, { bounds }).generated - alone.generated
      }),
      { numRuns: cases(25) },
    )
    expect(saved).toBeGreaterThan(100)
  })

  it.each([16, 100_000])(
    'hand states to idle shards, in rounds of %d',
    { tags: 'slow' },
    (pace) => {
      const shards = new Shards(3, twoPhase(5) as Scenario, {}, {}, [])
      shards.levels.statesPerRound = pace
      shards.run(shards.levels.rounds())
      expect(shards.conclude().states).toBe(8_832)
      expect(Math.min(...shards.sizes)).toBeGreaterThan(1_000)
    },
  )

  it("support client histories: Stateright's models have 544 and 16,668 states", {
    tags: 'slow',
  }, () => {
    expect(verifyWithShards(3, abdRegister())).toMatchObject({ verdict: 'verified', states: 544 })
    expect(verifyWithShards(2, paxosRegister())).toMatchObject({
      verdict: 'verified',
      states: 16_668,
    })
  })
})

describe('states with maps, sets and bigints', () => {
  type Tally = { voters: Set<string>; weights: Map<string, bigint>; bytes: Uint8Array }
  const election = (bytes: Uint8Array) => {
    const voter = defineNode<Tally, { type: 'vote'; weight: bigint }>('voter', {
      initial: () => ({ voters: new Set(), weights: new Map(), bytes }),
      boot: (_, ctx) => ctx.broadcast({ type: 'vote', weight: 1n }),
      on: {
        vote({ voters, weights }, { weight }, { from }) {
          voters.add(from)
          weights.set(from, weight)
        },
      },
    })
    const agree = always('agree', voter, (all) =>
      all.every(({ voters, weights }) => voters.size === weights.size),
    )
    return scenario({
      title: 'Votes are counted',
      nodes: cluster(3, voter()),
      until: 1_000,
      holds: [agree],
      verify: {},
    })
  }

  it('give the same results with any number of shards, and across checkpoints', {
    tags: 'slow',
  }, () => {
    const model = election(Uint8Array.of(1))
    const alone = verify(model, { bounds: {} })
    // Each node has received no vote, one of two, or both in either order.
    expect(alone).toMatchObject({ verdict: 'verified', states: 5 ** 3 })
    expect(summarize(verifyWithShards(2, model))).toEqual(summarize(alone))
    expect(summarize(verifyMoving(3, [2, 1], model, {}))).toEqual(summarize(alone))
    const symmetric = verifyWithShards(2, model, { symmetry: [['n1', 'n2', 'n3']] })
    expect(symmetric.verdict).toBe('verified')
    expect(symmetric.states).toBeLessThan(alone.states / 4)
  })

  it('cannot be sent to another thread if they contain a Buffer', () => {
    expect(() => verifyWithShards(2, election(Buffer.of(1)))).toThrow(
      /the node n\d, got a Buffer at state.bytes/,
    )
  })
})
