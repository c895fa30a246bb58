import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { beforeAll, describe, expect, it } from 'vitest'
import { VitestProject } from '../../corpus/vitest-project.ts'

/** Made up. */
const value = 'madeUp7Qx41LmZp09RtVb3'

const script = `import assert from 'node:assert'
  import { createServer } from 'node:http'
  import * as fc from 'fast-check'
  import { program } from 'lightcone/host'
  import { simulated } from 'lightcone/inline'
  const { CASE, KEY, HOOK } = process.env
  const reversed = [...'${[...value].reverse().join('')}'].reverse().join('')
  const bodies = {
    async traffic() {
      await fetch(HOOK, { method: 'POST', headers: { cookie: 'sid=' + HOOK.split('/').pop() } })
      throw new Error('refused by ' + HOOK)
    },
    operations: () => assert.fail('refused ' + KEY),
    seed: () => assert.fail('refused ' + KEY),
    env: (sim) => sim.node('api', program('./env.mjs', { env: { MAIL: reversed } })),
    file: (sim) => sim.node('api', program('./app/file.mjs', { cwd: './app' })),
  }
  const options = {
    operations: { operations: fc.array(fc.constant(KEY), { minLength: 1, maxLength: 1 }) },
    seed: { seed: KEY, seeds: undefined },
  }
  await simulated({ title: CASE, seeds: 1, ...options[CASE] }, async (sim) => {
    sim.node('chat', () => void createServer((_, response) => response.end()).listen(80))
    await bodies[CASE](sim)
    await sim.sleep(100_000)
    assert.fail('another check fails')
  })`

describe('a generated value', { tags: 'slow' }, () => {
  let project: VitestProject

  beforeAll(() => {
    project = new VitestProject()
    project.link('node_modules/fast-check', 'node_modules/fast-check')
    project.write('cases.mjs', script)
    project.write('env.mjs', "await fetch('http://chat/send?key=' + process.env.MAIL)")
    project.write('app/.env', `MAIL=${value}\n`)
    project.write(
      'app/file.mjs',
      `import { readFileSync } from 'node:fs'
      await fetch('http://chat/send?key=' + readFileSync('.env', 'utf8').slice(5))`,
    )
    return () => project.remove()
  })

  function run(CASE: string, env: Record<string, string>): string {
    rmSync(join(project.folder, '__failures__'), { recursive: true, force: true })
    return project.runNode(['cases.mjs'], { CI: '1', CASE, ...env }).stderr
  }

  function readPage(report: string): string {
    const page = readFileSync(new URL(/Trace viewer: (\S+)/.exec(report)![1]!), 'utf8')
    const recordings = page
      .match(/H4sI[\w+/=]+/g)!
      .map((it) => gunzipSync(Buffer.from(it, 'base64')))
    return [page, ...recordings].join()
  }

  it.each([
    ['traffic', { HOOK: `http://chat/orders-production-v2/${value}` }, 'orders-production-v2/'],
    ['env', {}, 'key='],
    ['file', {}, 'key='],
  ])('in %s reaches neither the report, the saved failure nor the page', (name, env, before) => {
    const report = run(name, env)
    expect(report).toContain(`${before}<secret `)
    const saved = project.read(/Saved as (\S+),/.exec(report)![1]!)
    expect([report, saved, readPage(report)].join()).not.toContain(value.slice(6, 16))
  })

  it('in the operations is saved, and its token replays', () => {
    const report = run('operations', { KEY: value })
    expect(report).toMatch(/refused <secret \w+>.*Saved as/s)
    const token = /LIGHTCONE_REPLAY='?(lc1_[\w-]+)/.exec(report)![1]!
    expect(run('operations', { KEY: value, LIGHTCONE_REPLAY: token })).toMatch(/refused <secret /)
  })

  it('that is the seed stays readable', () => {
    expect(run('seed', { KEY: value })).toContain(`seed: '${value}'`)
  })
})
