import { createRequire } from 'node:module'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { writeProject } from '../../programs/inline-programs.ts'
import { catchFailure, runOnce } from '../run-once.ts'

/** Sends an id at the end of a long message. The test is run twice, and compared. */
const sendId = (createId: () => string) =>
  runOnce(async (sim) => {
    const api = sim.node('api', (node) => node.onMessage(() => {}))
    sim.node('client', (node) => node.send(api.name, `${'x'.repeat(300)} key=${createId()}`))
    await sim.sleep(100_000)
  })

// Vite depends on it. `test/environments/services` has the other versions.
it('the pool of nanoid is emptied before and after a run', async () => {
  const { nanoid } = createRequire(import.meta.resolve('vite'))('nanoid')
  const idsAfterwards = []
  const hashes = []
  for (let count = 0; count < 2; count++) {
    nanoid()
    hashes.push((await sendId(nanoid))[0].hash)
    idsAfterwards.push(nanoid())
  }
  expect(hashes[0]).toBe(hashes[1])
  expect(idsAfterwards[0]).not.toBe(idsAfterwards[1])
})

it("uuid's v7 follows the virtual clock in a run, and the real one outside", async () => {
  const { v7 } = createRequire(import.meta.url)('uuid')
  const readTime = (id: string) => Number.parseInt(id.slice(0, 13).replace('-', ''), 16)
  const before = v7()
  await sendId(() => {
    const ids = [v7(), v7(), v7()]
    expect(ids.map(readTime)).toEqual(Array(3).fill(Date.now()))
    expect([...ids].sort()).toEqual(ids)
    return ids.join()
  })
  expect(readTime(v7())).toBeGreaterThanOrEqual(readTime(before))
})

it('a counter is refused, with the characters that differ', async () => {
  let count = 0
  const { message } = await catchFailure(sendId(() => `id${count++}`))
  expect(message).toMatch(/first run: .*key=id(\d).*\n.*second run: .*key=id(?!\1)\d/)
  expect(message).not.toContain('nanoid')
})

it('an unknown pool is refused, with the name of its package', async () => {
  const root = writeProject({
    'node_modules/short-id/index.js': `let pool = []
      module.exports = () => (pool.length ? pool : (pool = [...require('crypto').randomBytes(256)])).splice(0, 8).join('')`,
  })
  const { message } = await catchFailure(sendId(createRequire(join(root, 'main.js'))('short-id')))
  expect(message).toMatch(/In these runs, short-id drew .*deepHash: false/)
})

it('a package with a counter is named only in a test that uses it', async () => {
  const root = writeProject({
    'node_modules/counted-id/index.js': `let count = 0
      module.exports = () => require('crypto').randomBytes(4).toString('hex') + count++`,
  })
  const createId = createRequire(join(root, 'main.js'))('counted-id')
  expect((await catchFailure(sendId(createId))).message).toContain('In these runs, counted-id drew')
  let count = 0
  expect((await catchFailure(sendId(() => `id${count++}`))).message).not.toContain('counted-id')
})
