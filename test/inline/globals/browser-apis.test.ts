import workerThreads from 'node:worker_threads'
import { expect, it, onTestFinished } from 'vitest'
import { listWarnings, runOnce } from '../run-once.ts'

const locks = Object(Reflect.get(globalThis, 'navigator')).locks

const expectRefusal = (api: string, use: () => unknown) =>
  expect(runOnce(use)).rejects.toThrow(new RegExp(`used ${api} at .*recipes/browser-tabs.md`))

it('BroadcastChannel is refused by name inside a run, and works outside', async () => {
  await expectRefusal('BroadcastChannel', () => new BroadcastChannel('a'))
  await expectRefusal('BroadcastChannel', () => new workerThreads.BroadcastChannel('a'))
  const [sender, receiver] = [new BroadcastChannel('a'), new BroadcastChannel('a')]
  for (const channel of [sender, receiver]) onTestFinished(() => channel.close())
  const received = new Promise((resolve) => {
    receiver.onmessage = resolve
  })
  sender.postMessage('outside')
  expect(await received).toHaveProperty('data', 'outside')
  expect(await listWarnings(() => sender.postMessage(1))).toContain(
    'not-simulated:BroadcastChannel',
  )
})

it.runIf(locks)('navigator.locks is refused by name, and no real lock is taken', async () => {
  await expectRefusal('navigator.locks', () => locks.request('a', () => new Promise(() => {})))
  await expectRefusal('navigator.locks', () => locks.query())
  expect(await locks.query()).toEqual({ held: [], pending: [] })
})
