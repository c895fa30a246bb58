import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { VitestProject } from './vitest-project.ts'

const script = `import assert from 'node:assert'
  import { createServer } from 'node:http'
  import * as fc from 'fast-check'
  import { simulated } from 'lightcone/inline'
  const { VALUE, TITLE } = process.env
  const options = {
    traffic: {},
    operations: { operations: fc.array(fc.constant({ login: VALUE }), { minLength: 1, maxLength: 1 }) },
    parameters: { swarm: { login: [VALUE] } },
  }
  await simulated({ title: TITLE, seeds: 1, ...options[TITLE] }, async (sim) => {
    sim.node('chat', () => void createServer((_, response) => response.end()).listen(80))
    await fetch('http://chat/bot' + VALUE)
    assert.fail("refused '" + VALUE + "'")
  })`

const scenario = `import { always, defineNode, scenario } from 'lightcone'
  process.env.API_KEY = process.env.VALUE
  const client = defineNode('client', {
    initial: () => ({ login: '' }),
    operations: () => [process.env.API_KEY],
    boot: (state, ctx) => void (state.login = ctx.operations[0] ?? ''),
  })
  export default scenario({
    title: 'login',
    nodes: { client: client() },
    until: 1_000,
    seeds: 1,
    holds: [always('is anonymous', client, ([state]) => state.login === '')],
  })`

const value = 'made-up-4711'

describe('a credential of the environment', { tags: 'slow' }, () => {
  let project: VitestProject

  beforeAll(() => {
    project = new VitestProject()
    project.link('node_modules/fast-check', 'node_modules/fast-check')
    project.write('login.mjs', script)
    project.write('scenario.mjs', scenario)
    return () => project.remove()
  })

  function run(TITLE: string, env: Record<string, string>): string {
    rmSync(join(project.folder, '__failures__'), { recursive: true, force: true })
    return project.runNode(['login.mjs'], { CI: '1', TITLE, VALUE: value, ...env }).stderr
  }

  it.each([
    ['by its name', { BOT_TOKEN: value }],
    ['as the password of a URL', { DATABASE_URL: `postgres://app:${value}@db/shop` }],
  ])('is known %s, and hidden where a run uses it without one', (_, env) => {
    const report = run('traffic', env)
    expect(report).toMatch(/GET \/bot<secret \w+>.*Keep: +commit/s)
    expect(report).not.toContain(value)
  })

  it.each(['operations', 'parameters'])('in %s reaches neither a file nor a token', (title) => {
    const report = run(title, { BOT_TOKEN: value })
    expect(report).toMatch(/was not saved: .*variable BOT_TOKEN/)
    expect(report).not.toMatch(/lc1_|__failures__|4711/)
  })

  it('in a file that was saved earlier does not keep it from being replayed', () => {
    run('operations', {})
    const env = { CI: '1', TITLE: 'operations', VALUE: value, BOT_TOKEN: value }
    const report = project.runNode(['login.mjs'], env).stderr
    expect(report).toMatch(/still fails.*has no token: .*variable BOT_TOKEN/s)
    expect(report).not.toMatch(/not saved|lc1_|4711/)
  })

  it.each(['run', 'explain'])('that a scenario sets is kept out of %s', async (command) => {
    const args = [command, 'scenario.mjs', '--seed', '1']
    const { out, err } = await project.runInNewProcess(args, { env: { VALUE: value } })
    expect(out + err).toContain('variable API_KEY')
    expect(out + err).not.toMatch(/lc1_|corpus\/|4711/)
  })

  it.each([
    ['its variable has an ordinary name', { LOCK_TOKEN: value }, value],
    ['it is a plain word', { VALUE: 'postgres', DB_PASSWORD: 'postgres' }, 'postgres'],
    ['it is the word undefined', { VALUE: 'undefined', API_KEY: 'undefined' }, 'undefined'],
    ['it is a small number', { VALUE: '86400000', AUTH: '86400000' }, '86400000'],
    ['the user asks', { BOT_TOKEN: value, LIGHTCONE_SHOW_SECRETS: '1' }, value],
  ])('is printed and saved if %s', (_, env, shown) => {
    expect(run('operations', env)).toMatch(RegExp(`refused '${shown}'.*Keep: +commit`, 's'))
  })
})
