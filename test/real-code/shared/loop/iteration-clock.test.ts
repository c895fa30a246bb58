import { seconds } from 'lightcone'
import { expect, test } from 'vitest'
import { runOnce } from '../../inline/run-once.ts'
import { inlineProgram } from '../../programs/inline-programs.ts'

const plan = { seed: '1', faults: [], conditions: [], operations: {}, throttleLoopsAfter: 1000 }
const poll = () => setImmediate(poll)

test.for([
  ['an async node', () => poll],
  ['a program', () => inlineProgram('const poll = () => setImmediate(poll); poll()')],
] as const)(
  'a setImmediate loop of %s slows down, if the plan says so',
  { tags: 'slow' },
  async ([, createNode]) => {
    const node = createNode()
    const [run] = await runOnce(
      async (sim) => {
        sim.node('poller', node)
        await sim.sleep(seconds(50))
      },
      { seed: undefined, plan, events: 15_000 },
    )
    expect(run!.events).toBeGreaterThan(1000)
  },
)
