import { crash, ms } from 'lightcone'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { encodeToken, parseToken } from '../../../../src/platform/corpus/token.ts'

class Counter {
  count = 0

  onIncrement(_message: unknown): void {
    this.count++
  }
}

async function body(sim: Sim): Promise<void> {
  const server = sim.node('server', (node) => {
    const counter = new Counter()
    node.onMessage((message) => counter.onIncrement(message))
    return counter
  })
  sim.node('client', (node) => node.send('server', { type: 'increment' }))
  await sim.sleep(ms(50))
  await sim.inject(crash('server', { lasts: ms(1) }))
  await sim.sleep(ms(50))
  expect(server.value?.count).toBe(1)
}

function report(options: SimulatedOptions = {}): Promise<string> {
  return simulated({ corpus: false, ...options }, body).then(String, ({ message }) => message)
}

it('a report names the method of a class', { tags: 'slow' }, async () => {
  expect(await report()).toContain('(onIncrement, step-advice.test.ts:10)')
})

it('a replay shrinks only a plan that has not been shrunk', { tags: 'slow' }, async () => {
  const { shrunkFrom, ...record } = parseToken(/lc1_[\w-]+/.exec(await report())![0])
  // As if shrinking had stopped before it removed this fault.
  const faults = [{ at: ms(30), fault: crash('client', { lasts: ms(1) }) }]
  const unfinished = { ...record, plan: { ...record.plan, faults } }
  const replay = (mark: object) => report({ replay: encodeToken({ ...unfinished, ...mark }) })
  expect(await replay({ shrunkFrom })).toContain('fault#1')
  expect(await replay({ isShrunk: true })).toContain('fault#1')
  expect(await replay({})).not.toContain('fault#1')
})
