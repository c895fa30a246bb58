import { describe, expect, it } from 'vitest'
import { createScriptProject } from './script-project.ts'

/** Each timer prints its name if it fires after a run has called `save`. */
const store = `import { EventEmitter } from 'node:events'
  import timers from 'node:timers'
  import promises from 'node:timers/promises'
  let isSaved = false
  const flush = (name) => isSaved && console.log('flushed by', name)
  const interval = setInterval(() => flush('interval'), 5)
  timers.setInterval(flush.bind(null, 'bound'), 5).unref()
  const emitter = new EventEmitter().on('flush', () => flush('emitter'))
  setInterval(emitter.emit.bind(emitter, 'flush'), 5).unref()
  const idle = setTimeout(() => flush('refreshed') || idle.refresh(), 5).unref()
  const late = setTimeout(() => isSaved ? flush('unreferenced by the run') : late.refresh(), 5)
  const kept = setTimeout(() => isSaved ? flush('referenced') : kept.refresh(), 5)
  ;(async () => { for await (const _ of promises.setInterval(5, 0, { ref: false })) flush('iterator') })()
  ;(async () => { for (;;) flush(await promises.setTimeout(5, 'sleep', { ref: false })) })()
  export function save() { isSaved = true; late.unref() }
  export async function finish() {
    idle.refresh()
    const signal = AbortSignal.timeout(1)
    await simulate()
    await promises.setTimeout(50)
    console.log('aborted', signal.aborted)
    clearInterval(interval)
  }`

const imports = [
  "import { allowRealServers, simulated } from 'lightcone/inline'",
  "import { finish, save } from './store.mjs'",
]
const body =
  'globalThis.simulate = () => simulated({ seed: 1 }, save); await simulate(); await finish()'
const listFlushes = (stdout: string) => [...new Set(stdout.match(/(?<=flushed by ).*/g))]

describe("a module's timers", { tags: 'slow' }, () => {
  it('are stopped, except referenced timeouts, with one warning each', async () => {
    const main = [...imports, body].join('\n')
    const { runNode } = createScriptProject({ 'store.mjs': store, 'main.mjs': main })
    const { code, stdout, stderr } = await runNode('main.mjs')
    expect({ code, flushes: listFlushes(stdout) }, stderr).toEqual({
      code: 0,
      flushes: ['referenced'],
    })
    expect(stdout).toContain('aborted true')
    expect(stderr.match(/the timer of store.mjs:6\b.*allowRealServers/g)).toHaveLength(1)
  })

  it('go on after an opt-out', async () => {
    const main = [...imports, 'allowRealServers()', body].join('\n')
    const { runNode } = createScriptProject({ 'store.mjs': store, 'main.mjs': main })
    const { stdout, stderr } = await runNode('main.mjs')
    expect(listFlushes(stdout), stderr).toHaveLength(8)
  })

  it.for([
    ['node:test', 'node:test', '', ['a.test.mjs']],
    ['vitest', 'vitest', '', ['node_modules/vitest/vitest.mjs', 'run']],
    ['warmThreads', 'vitest', 'pool: warmThreads', ['node_modules/vitest/vitest.mjs', 'run']],
  ] as const)('are stopped under %s, whose own timeout fires', async ([, runner, pool, args]) => {
    const { project, runNode } = createScriptProject({
      'store.mjs': store,
      'vitest.config.mjs': `import { warmThreads } from 'lightcone/vitest-pool'
        export default { test: { server: { deps: { external: [/lightcone-built/] } }, ${pool} } }`,
      'a.test.mjs': `${imports.join('\n')}
        import { test } from '${runner}'
        test('saves', { timeout: 100_000 }, async () => { ${body} })
        test('hangs', { timeout: 1_000 }, async () => {
          await simulate()
          await new Promise((resolve) => setTimeout(resolve, 1_500))
        })`,
    })
    project.link('node_modules/vitest', 'node_modules/vitest')
    const { stdout, stderr } = await runNode(...args)
    expect(listFlushes(stdout), stderr).toEqual(['referenced'])
    expect(stdout + stderr).toMatch(/timed out (in|after) 1000ms/)
  })
})
