import workerThreads from 'node:worker_threads'
import { crash } from 'lightcone'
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

it('each incarnation starts with its own copy of sessionStorage', async () => {
  const saved = sessionStorage
  saved.setItem('setting', 'on')
  onTestFinished(() => saved.clear())
  const addItems = () => {
    const found = { ...saved }
    saved.byProperty = 'yes'
    Storage.prototype.setItem.call(sessionStorage, 'byMethod', 'yes')
    return found
  }
  await runOnce(async (sim) => {
    const node = sim.node('a', addItems)
    expect(addItems()).toEqual({ setting: 'on' })
    await sim.sleep(1)
    expect(node.value).toEqual({ setting: 'on' })
    sessionStorage.clear()
    expect(await node.run(() => [saved.length, saved.getItem('byProperty')])).toEqual([3, 'yes'])
    await sim.inject(crash('a', { lasts: 1 }))
    expect(await node.run((found) => found)).toEqual({ setting: 'on' })
    expect('setting' in saved).toBe(false)
  })
  expect({ ...sessionStorage }).toEqual({ setting: 'on' })
})
