import { ms } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { unwrap } from '../../../failures/explain/unwrap.ts'
import { catchFailure, runOnce } from '../run-once.ts'

type Steps = { f: string }[]

const steps: Steps = [{ f: 'push' }, { f: 'pause' }]

async function listRows(operations: unknown[], body: (sim: Sim) => unknown): Promise<string[]> {
  const { message } = await catchFailure(runOnce(body, { operations: () => operations }))
  return unwrap(message).match(/(?<=^. +\d+\. .* ms {2}).*/gm)!
}

it.each<[string, unknown[], (operations: never) => Steps | undefined]>([
  ['a list', steps, (all) => all],
  ['a list in a tuple', [{ limit: 1 }, steps], (all: Steps[]) => all[1]],
  ['a list in a record', [{ steps }], (all: { steps: Steps }[]) => all[0]?.steps],
])('each step of %s names its operation, and the failing call follows', async (_, all, select) => {
  const rows = await listRows(all, async (sim) => {
    const calls: string[] = []
    sim.always(() => calls.join() !== 'push,pause,resume')
    for (const { f } of select(sim.operations as never) ?? []) {
      await sim.sleep(ms(1))
      calls.push(f)
    }
    calls.push('resume')
    await Promise.all([sim.sleep(ms(1))])
  })
  expect(rows.filter((row) => row.includes('{f: '))).toEqual([
    expect.stringMatching(/`calls.push\(f\)` for the operation \{f: "push"\} \(/),
    expect.stringMatching(/\{f: "pause"\}.*runs `calls.push\(.resume.\)`.*sim.always fails/),
  ])
})

it('a sleep after a loop does not belong to its last operation', async () => {
  const rows = await listRows(steps, async (sim) => {
    const calls: unknown[] = []
    for (const step of sim.operations) calls.push(step)
    await sim.sleep(ms(1))
    calls.push('resume')
    await sim.sleep(ms(1))
    expect(calls).not.toHaveLength(3)
  })
  expect(rows[0]).toContain('takes the operation {f: "pause"}')
  expect(rows[1]).toMatch(/continues with `calls.push\(.resume.\)` \(/)
})

it('a quote has semicolons only between statements', async () => {
  const rows = await listRows([], async (sim) => {
    const calls: string[] = []
    await sim.sleep(ms(1))
    for (const { f } of steps)
      if (f) calls.push(f)
      else calls.pop()
    calls.sort()
    await sim.sleep(ms(1))
    expect(calls).toEqual([])
  })
  expect(rows[0]).toContain('of steps) if (f) calls.push(f); else calls.pop(); calls.sort()`')
})

it('a list that is data of an operation is copied and printed with it', async () => {
  const rows = await listRows([{ items: steps }], async (sim) => {
    const db = sim.fake('db', {
      async put({ items }: { items: Steps }) {
        items[0]!.f = 'changed'
      },
    })
    sim.node('peer', (node) => node.onMessage(() => 'ok'))
    for (const operation of sim.operations as { items: Steps }[]) {
      await db.put(operation)
      await sim.call('peer', operation)
      expect.fail()
    }
  })
  expect(rows.join().match(/takes the operation/g)).toHaveLength(1)
  expect(rows[1]).toContain('put({items: [{f: "push"}, {f: "pause"}]})')
})

it('the counterexample has all steps of a nested list', async () => {
  const list = Array.from({ length: 20 }, (_, index) => ({ f: `step${index}` }))
  const { message } = await catchFailure(
    runOnce((sim) => expect(sim.operations).toHaveLength(0), { operations: () => [list] }),
  )
  expect(message.split('Inputs of this run')[1]!.match(/step\d+/g)).toHaveLength(20)
})
