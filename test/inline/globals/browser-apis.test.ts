import workerThreads from 'node:worker_threads'
import { expect, it, onTestFinished } from 'vitest'
import { listWarnings, runOnce } from '../run-once.ts'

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
