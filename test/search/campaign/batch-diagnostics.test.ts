import { cluster, defineNode, ms, noCrash, type Scenario, scenario } from 'lightcone'
import { placementSuite } from 'lightcone/conformance'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { batchFromRun, emptyBatch, mergeBatches } from '../../../src/search/campaign/batch.ts'
import { listBatchDiagnostics } from '../../../src/search/campaign/batch-diagnostics.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'

const run = (body: (sim: Sim) => unknown, options: SimulatedOptions = {}) =>
  simulated(
    { seeds: 3, corpus: false, diagnostics: { 'identical-runs': 'error' }, ...options },
    body,
  )

const useFake = async () => expect(await Promise.resolve(1)).toBe(1)

async function useNode(sim: Sim): Promise<void> {
  sim.node('store', (node) => node.onMessage(() => 1))
  expect(await sim.call('store', { type: 'get' }).catch(() => 1)).toBe(1)
}

test('a test of in-memory fakes is told to make them nodes, in a note that fails nothing', {
  tags: 'slow',
}, async () => {
  await expect(run(useFake)).rejects.toThrow(/all 3 seeds gave the same run.*sim\.fake/)
  await expect(run(useFake, { diagnostics: 'error' })).resolves.toHaveLength(3)
})

test('there is no note for one seed, for runs that differ, or for an expected failure', async () => {
  await expect(run(useFake, { seeds: 1 })).resolves.toHaveLength(1)
  await expect(run(useNode)).resolves.toHaveLength(3)
  await expect(
    run(() => Promise.reject(new Error('known')), { fails: /known/ }),
  ).resolves.toHaveLength(3)
})

test('there is none if the seeds draw operations', async () => {
  await expect(run(useFake, { operations: (random) => [random.int(1, 99)] })).resolves.toHaveLength(
    3,
  )
})

const createClientWorld = (drawMax: number, swarm?: { size: number[] }) =>
  scenario({ size: 1 }, () => {
    const client = defineNode('client', {
      initial: () => ({}),
      operations: (_options, random) => [random.int(1, drawMax)],
    })
    return { title: 'client', nodes: { client: client() }, until: ms(1), ...(swarm && { swarm }) }
  })

test.for<[string, Scenario, boolean]>([
  [
    'the members of placementSuite',
    placementSuite((members) => () => members, {
      except: ['distinct replicas', 'independent of join order', 'balance'],
    }),
    false,
  ],
  ["a node's operations", createClientWorld(2), false],
  ['the parameters of a swarm', createClientWorld(1, { size: [1, 2] }), false],
  ['nothing, although a node has operations', createClientWorld(1), true],
])('equal events get the note only for equal inputs: seeds draw %s', ([, world, hasNote]) => {
  const batch = mergeBatches(
    ...[1, 2].map((seed) => batchFromRun(world, simulate(world, { seed }))),
  )
  expect(batch).toMatchObject({ passed: 2, commonHash: expect.any(String) })
  const codes = listBatchDiagnostics(world, batch).map(({ code }) => code)
  expect(codes.includes('identical-runs')).toBe(hasNote)
})

test('merged batches have the note only if all their seeds agree, and no search varied the run', () => {
  const idle = defineNode('idle', { initial: () => ({}) })
  const createWorld = (size: number) =>
    scenario({ title: 'idle', nodes: cluster(size, idle()), holds: [noCrash], until: ms(1) })
  const world = createWorld(1)
  const [first, second, other] = [world, world, createWorld(2)].map((it, seed) =>
    batchFromRun(it, simulate(it, { seed })),
  )
  const listCodes = (...batches: Parameters<typeof mergeBatches>) =>
    listBatchDiagnostics(world, mergeBatches(...batches)).map(({ code }) => code)
  expect(listCodes(emptyBatch(world), first!, second!)).toContain('identical-runs')
  const skipped = { calls: [], singleFaults: 0, pairs: 0 }
  const callCoverage = { ...skipped, runs: 2, singleFaults: 1, skipped }
  for (const searches of [{ guidedRuns: 1 }, { roughRuns: 1 }, { callCoverage }])
    expect(listCodes(first!, { ...second!, ...searches })).not.toContain('identical-runs')
  expect(listCodes(mergeBatches(first!, other!), second!)).not.toContain('identical-runs')
})
