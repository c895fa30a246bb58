// Inline tests with a bug and its fix. Each ends with calls that must succeed once faults have ended.

import assert from 'node:assert/strict'
import { ms } from 'lightcone'
import type { Sim } from 'lightcone/inline'

/** @param endFaults Resolves when the faults have ended, and the nodes are back. */
type AsyncProgram = (sim: Sim, hasBug: boolean, endFaults: () => Promise<void>) => Promise<void>

/** Dense faults may let no attempt through until the test runs out of time, so this ends them. */
async function retry(
  sim: Sim,
  endFaults: () => Promise<void>,
  task: () => Promise<unknown>,
): Promise<unknown> {
  for (let attempt = 0; attempt < 5; attempt++)
    try {
      return await task()
    } catch {
      await sim.sleep(ms(200))
    }
  await endFaults()
  return task()
}

/** A failed call leaves a flag set. A fault of the last call fails the same assertion. */
const stuckFlag: AsyncProgram = async (sim, hasBug, endFaults) => {
  sim.node('s', (node) => node.onMessage(() => 'ok'))
  let isBusy = false
  const sync = async () => {
    if (isBusy) return false
    isBusy = true
    const isDone = await sim.call('s', { type: 'sync' }).then(
      () => true,
      () => false,
    )
    isBusy = hasBug && !isDone
    return isDone
  }
  for (let count = 0; count < 5; count++) {
    await sync()
    await sim.sleep(ms(10))
  }
  await endFaults()
  assert.ok(await sync(), 'no sync after the faults')
}

/** A late `put` overwrites newer items. The fix sends half as many messages. */
const lostUpdate: AsyncProgram = async (sim, hasBug, endFaults) => {
  sim.node('s', (node) =>
    node.onMessage((message) => {
      const items = node.load('items') ?? []
      if (message.type === 'put') node.save('items', message.items)
      if (message.type === 'add') node.save('items', [...new Set([...items, message.item])])
      return items
    }),
  )
  const get = () => sim.call('s', { type: 'get' })
  const add = async (item: string) =>
    hasBug
      ? sim.call('s', { type: 'put', items: [...new Set([...(await get()), item])] })
      : sim.call('s', { type: 'add', item })
  for (const item of ['a', 'b', 'c']) {
    await retry(sim, endFaults, () => add(item))
    await sim.sleep(ms(10))
  }
  await endFaults()
  assert.equal((await get()).length, 3)
}

/** A repeated increment counts twice. The fix sends one total in place of all increments. */
const doubleCount: AsyncProgram = async (sim, hasBug, endFaults) => {
  sim.node('s', (node) =>
    node.onMessage(({ add = 0, total = (node.load('total') ?? 0) + add }) => {
      node.save('total', total)
      return total
    }),
  )
  for (const message of hasBug ? Array(6).fill({ add: 1 }) : [{ total: 6 }]) {
    await retry(sim, endFaults, () => sim.call('s', { type: 'count', ...message }))
    await sim.sleep(ms(100))
  }
  await endFaults()
  for (let read = 0; read < 6; read++) assert.equal(await sim.call('s', { type: 'count' }), 6)
}

export const asyncPrograms = { stuckFlag, lostUpdate, doubleCount }
