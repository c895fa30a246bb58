import { crash, ms, serviceFaults } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { listNeighbours } from '../../../src/failures/regression/neighbours.ts'
import { readCorpus } from '../../../src/platform/corpus/corpus.ts'
import { FaultModel } from '../../../src/search/fault-model/fault-model.ts'
import { findScenario } from '../../../src/simulator/simulation/simulation.ts'
import { createCorpus } from '../../front-ends/testing/temporary-corpus.ts'
import { runOnce } from '../../real-code/inline/run-once.ts'

/** Repeating a payment of 0 is harmless. */
const pay =
  (amounts: number[], isFixed = false) =>
  async (sim: Sim) => {
    let total = 0
    sim.node('ledger', (node) =>
      node.onMessage(({ amount }) => {
        total = isFixed ? amount : total + amount
      }),
    )
    for (const amount of amounts) {
      const send = () => sim.call('ledger', { type: 'pay', amount }).catch(send)
      await send()
    }
    expect(total).toBe(5)
  }

it('a saved fault follows its call past added and removed calls of the same name', {
  tags: 'slow',
}, async () => {
  const { corpus } = createCorpus()
  const options = { faults: [serviceFaults({ kinds: ['drop'] })], seeds: 20, budget: 0 }
  await expect(simulated({ ...options, corpus }, pay([0, 5]))).rejects.toThrow('Keep:   commit')
  const replaying = {
    ...options,
    seeds: 1,
    corpus: false,
    replay: readCorpus(corpus).saved[0]!.path,
  }
  for (const amounts of [[5], [0, 0, 5], [0, 0, 0, 5]])
    await expect(simulated(replaying, pay(amounts))).rejects.toThrow('still fails')
  await simulated(replaying, pay([0, 0, 5], true))
  // The code no longer has to survive a lost reply.
  await simulated({ ...replaying, faults: [serviceFaults({ kinds: ['pause'] })] }, pay([0, 0, 5]))
})

it.each([
  ['crash', [true]],
  ['drop', []],
])(
  'under the kind %s, the neighbours of a crash lose unsynced writes: %j',
  async (kind, losses) => {
    const [run] = await runOnce(pay([5], true), { faults: [serviceFaults({ kinds: [kind] })] })
    const scenario = findScenario(run)!
    const plan = { ...run.plan, faults: [{ at: 1, fault: crash('ledger', { lasts: ms(1) }) }] }
    const neighbours = listNeighbours(new FaultModel(scenario), plan)
    expect(neighbours.map(({ faults }) => faults[0].fault.losesUnsynced)).toEqual(losses)
  },
)
