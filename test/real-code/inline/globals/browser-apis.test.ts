import workerThreads from 'node:worker_threads'
import { simulated } from 'lightcone/inline'
import { expect, it, onTestFinished } from 'vitest'
import { runInlineScript } from '../inline-script.ts'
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

it.for([
  ['an assignment', 'localStorage.key = 1'],
  ['a method', "localStorage.setItem('key', 1)"],
  ['a deletion', 'delete localStorage.other'],
  ['a saved reference', "saved.setItem('key', 1)"],
])("%s cannot change the file of Node's localStorage", { tags: 'slow' }, ([, change]) => {
  const { stdout, stderr } = runInlineScript(
    `sessionStorage.setItem('key', 1)
    if (typeof localStorage !== 'undefined') stage = localStorage.getItem('other')
    ${change}`,
    {
      before: `globalThis.saved = localStorage
      saved.other = 'passed'
      globalThis.stage = 'stopped'
      process.on('exit', () => console.log(stage, Object.keys(saved).join()))`,
      flags: ['--localstorage-file=storage.db'],
    },
  )
  expect(stderr).toContain("used Node's localStorage")
  expect(stdout).toBe('passed other\n')
})

it('the nodes of a run share sessionStorage, and no other run sees their changes', async () => {
  const saved = sessionStorage
  saved.setItem('key', 'from outside')
  onTestFinished(() => saved.clear())
  const read = () => [saved.length, saved.getItem('key')]
  await simulated({ seeds: 2, corpus: false }, async (sim) => {
    expect(read()).toEqual([1, 'from outside'])
    saved.byProperty = 'yes'
    await sim.node('a', () => {}).run(() => sessionStorage.setItem('key', 'from a'))
    expect(read()).toEqual([2, 'from a'])
  })
  expect(read()).toEqual([1, 'from outside'])
})
