import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { failureFormat } from '../../../../src/failures/replay/failure-record.ts'
import { digestMessage } from '../../../../src/failures/replay/message-summary.ts'
import { readCorpus, saveFailure } from '../../../../src/platform/corpus/corpus.ts'
import { BuiltCommand } from '../built-command.ts'

let command: BuiltCommand

/** A lock whose server loses its holder in a crash unless `remembers` is set. */
function lock(remembers: boolean, property = 'mutual exclusion'): string {
  return `
import { always, cluster, crashes, defineNode, defineProgram, ms, scenario, seconds, uniform } from 'lightcone'
const server = defineNode<{ holder: string | null }, { type: 'acquire' | 'granted' | 'release' }>('server', {
  initial: () => ({ holder: null }),
  ${remembers ? "persistent: ['holder']," : ''}
  on: {
    acquire(state, _message, ctx) {
      state.holder ??= ctx.from
      if (state.holder === ctx.from) ctx.reply({ type: 'granted' })
    },
    release(state, _message, ctx) { if (state.holder === ctx.from) state.holder = null },
  },
})
const client = defineProgram<{ holds: boolean }, { type: 'acquire' | 'granted' | 'release' }>('client', {
  initial: () => ({ holds: false }),
  *run(state, ctx) {
    for (;;) {
      yield* ctx.sleep(ms(10))
      state.holds = (yield* ctx.call('server', { type: 'acquire' }, ms(20))) !== null
      yield* ctx.sleep(ms(50))
      if (state.holds) ctx.send('server', { type: 'release' })
      state.holds = false
    }
  },
})
export default scenario({
  title: 'A lock server that crashes',
  nodes: { server: server(), ...cluster(2, client(), 'c') },
  network: { latency: uniform(ms(1), ms(4)) },
  faults: [crashes({ nodes: ['server'], every: ms(100), downFor: [ms(1), ms(5)] })],
  until: seconds(1),
  holds: [always('${property}', client, (clients) => clients.filter(({ holds }) => holds).length <= 1)],
})
`
}

beforeAll(() => {
  command = new BuiltCommand()
  command.write('lock.ts', lock(false))
})

afterAll(() => command.remove())

const files = () =>
  readdirSync(join(command.folder, 'corpus'), { recursive: true, encoding: 'utf8' }).filter(
    (name) => name.endsWith('.json'),
  )

describe('the corpus', () => {
  it('saves, shrinks and replays a failure, keeps it after the fix, and prunes it once obsolete', {
    tags: 'slow',
  }, async () => {
    const first = await command.run(['run', 'lock.ts', '--seeds', '5'])
    expect(first.code).toBe(1)
    expect(first.out).toMatch(/Keep: +commit corpus\/lock\/mutual-exclusion-\w{8}\.json/)
    const [long] = files()

    const explained = await command.run(['explain', 'lock.ts', '--seed', '1'])
    expect(explained.out).toContain(`Removed corpus/${long}, which this failure replaces.`)
    const [short] = files()
    expect(files()).toHaveLength(1)
    expect(short).not.toBe(long)
    const kept = readFileSync(join(command.folder, 'corpus', short!), 'utf8')
    expect(JSON.parse(kept).plan.faults).toHaveLength(1)

    const again = await command.run(['run', 'lock.ts', '--seeds', '900..900', '--json'])
    expect(again.code).toBe(1)
    expect(again.out).toContain(`"path":"corpus/${short}"`)
    expect(again.err).toContain(`✗ corpus/${short}: 'mutual exclusion' still does not hold`)

    const path = `corpus/${short}`
    command.write(path, JSON.stringify({ ...JSON.parse(kept), property: 'former name' }))
    const successor = await command.run(['run', 'lock.ts', '--seeds', '900..900'])
    expect(successor.out).toContain("'mutual exclusion' does not hold")
    expect(successor.out + successor.err).not.toContain('still does not hold')
    command.write(path, kept)

    command.write('lock.ts', lock(true))
    const fixed = await command.run(['run', 'lock.ts', '--seeds', '5'])
    expect(fixed.code).toBe(0)
    expect(fixed.out).toContain(', 1 saved failure (')
    const listed = await command.run(['corpus', 'list'])
    expect(listed).toMatchObject({ code: 0, err: '' })
    expect(listed.out).toContain(`✓ corpus/${short}  'mutual exclusion' holds now: `)
    expect((await command.run(['corpus', 'prune'])).out).toBe('0 of 1 saved failures removed\n')

    command.write('lock.ts', 'export default scenario({ ')
    const broken = await command.run(['corpus', 'prune'])
    expect(broken.out).toBe('0 of 1 saved failures removed\n')
    expect((await command.run(['corpus', 'list'])).out).toMatch(/^\? .*In lock\.ts: /)

    command.write('lock.ts', lock(true, 'at most one holder'))
    const renamed = await command.run(['run', 'lock.ts', '--seeds', '5'])
    expect(renamed.code).toBe(0)
    expect(renamed.out).toContain("is stale: the scenario has no property 'mutual exclusion'")
    const dry = await command.run(['corpus', 'prune', '--passing', '--dry-run'])
    expect(dry.out).toMatch(/would remove corpus\/lock.*\n1 of 1 saved failures would be removed\n/)
    await command.run(['corpus', 'prune'])
    expect(files()).toHaveLength(1)
    await command.run(['corpus', 'prune', '--passing'])
    expect(files()).toHaveLength(0)
  })

  it('keeps a saved failure whose plan now throws another error', { tags: 'slow' }, async () => {
    const write = (error: string) =>
      command.write(
        'throws.ts',
        lock(false).replace('state.holder ??= ctx.from', `throw new ${error}('oops')`),
      )
    write('TypeError')
    const corpus = ['--corpus', 'thrown']
    const { out } = await command.run(['run', 'throws.ts', '--seeds', '1', ...corpus])
    const path = /commit (\S+\.json)/.exec(out)![1]!
    write('RangeError')
    const other = await command.run(['explain', path, ...corpus])
    expect(other.out).toContain('Uncaught RangeError')
    expect(existsSync(join(command.folder, path))).toBe(true)
    write('TypeError')
    const same = await command.run(['explain', path, ...corpus])
    expect(same.out).toContain(`Removed ${path}, which this failure replaces.`)
    const digests = readCorpus(join(command.folder, 'thrown')).saved.map(
      ({ failure }) => failure.messageDigest,
    )
    for (const error of ['TypeError', 'RangeError'])
      expect(digests).toContain(digestMessage(`a handler of server (server) threw ${error}: oops`))
  })

  it('does not prune failures that only a test can replay', { tags: 'slow' }, async () => {
    const folder = join(command.folder, 'of-tests')
    const plan = { seed: '1', faults: [], conditions: [], operations: {} }
    const failure = { format: failureFormat, engine: '0.3.0', property: 'safe', hash: '0', plan }
    for (const scenario of ['shop.test.ts/orders-936fcc', 'A scenario in a test', 'moved'])
      saveFailure(folder, { ...failure, scenario })
    const { code, err } = await command.run(['corpus', 'prune', '--passing', '--corpus', folder])
    expect(code).toBe(0)
    expect(err.match(/^Kept /gm)).toHaveLength(3)
    expect(readCorpus(folder).saved).toHaveLength(3)
  })

  it.for([
    ['scenarios/twin.js', 'twin.ts'],
    ['scenarios/pair.js', 'scenarios/pair.ts'],
    ['double.js', 'double.ts'],
  ])(
    'does not prune the failures of %s after %s takes its name',
    { tags: 'slow' },
    async ([failing, other]) => {
      const corpus = `corpus-of-${basename(failing)}`
      command.write(failing, createStore({}))
      await command.run(['run', failing, '--jobs', '1', '--corpus', corpus])
      command.write(other, lock(true))
      const { err } = await command.run(['corpus', 'prune', '--passing', '--corpus', corpus])
      expect(readCorpus(join(command.folder, corpus)).saved).toHaveLength(1)
      expect(err).toContain('names both')
    },
  )

  it('reports a corrupt or newer file and leaves it unchanged', async () => {
    command.write('odd/newer.json', '{"format": "lightcone-failure/2"}')
    command.write('lock.ts', lock(true))
    const { code, out } = await command.run(['run', 'lock.ts', '--seeds', '1', '--corpus', 'odd'])
    expect(code).toBe(2)
    expect(out).toContain('it needs a newer lightcone, and is left as it is')
    const listed = await command.run(['corpus', 'list', '--corpus', 'odd'])
    expect(listed).toMatchObject({ code: 64, out: 'No failure is saved in odd.\n' })
    expect(existsSync(join(command.folder, 'odd/newer.json'))).toBe(true)
  })

  it('is neither read nor written with --no-corpus', { tags: 'slow' }, async () => {
    command.write('lock.ts', lock(false))
    const { out } = await command.run(['run', 'lock.ts', '--seeds', '3', '--no-corpus'])
    expect(out).not.toContain('Saved')
    await command.run(['explain', 'lock.ts', '--seed', '1', '--no-corpus'])
    expect(files()).toHaveLength(0)
  })

  it('reports a saved failure that hangs and continues with the next', {
    tags: 'slow',
  }, async () => {
    const loops = lock(false).replace(
      'state.holder ??= ctx.from',
      'if (ctx.from === "c2") for (;;); state.holder ??= ctx.from',
    )
    command.write('lock.ts', lock(false))
    await command.run(['run', 'lock.ts', '--seeds', '1', '--corpus', 'two'])
    command.write('lock.ts', loops)
    const { code, out } = await command.run([
      'corpus',
      'list',
      '--corpus',
      'two',
      '--stall',
      '500ms',
    ])
    expect(code).toBe(0)
    expect(out).toMatch(/^\? two\/lock.*server has been busy with one event for over 0\.5 s/)
  })
})

/** A server that forgets a value in a crash, unless it is fixed. */
function createStore({ warmUp = 10, isFixed = false, version = 1 }): string {
  return `
import { always, crashes, defineNode, defineProgram, ms, scenario, seconds } from 'lightcone'
const server = defineNode('server', {
  initial: () => ({ count: 0 }),
  persistent: ${isFixed ? "['count']" : '[]'},
  on: { next${version}(state, _, ctx) { ctx.reply({ type: 'count', count: ++state.count }) } },
})
const client = defineProgram('client', {
  client: true,
  initial: () => ({ counts: [] }),
  *run(state, ctx) {
    for (const pause of [${warmUp}, 100]) {
      yield* ctx.sleep(ms(pause))
      const reply = yield* ctx.call('server', { type: 'next${version}' }, ms(50))
      if (reply) state.counts.push(reply.count)
    }
  },
})
export default scenario({
  title: 'A counter',
  nodes: { server: server(), client: client() },
  faults: [crashes({ every: ms(200), downFor: [ms(1), ms(5)] })],
  healAt: ms(900),
  until: seconds(1),
  seeds: 10,
  diagnostics: { 'stale-failure': 'error' },
  holds: [always('grows', client, ([{ counts }]) => new Set(counts).size === counts.length)],
})
`
}

it('commands say whether a saved failure recurs, holds or is stale', { tags: 'slow' }, async () => {
  const command = new BuiltCommand()
  onTestFinished(() => command.remove())
  const runWith = (edit, ...args: string[]) => {
    command.write('store.js', createStore(edit))
    return command.run(args)
  }
  const [, path] = /commit (\S+)/.exec((await runWith({}, 'run', 'store.js')).out)
  expect((await runWith({ warmUp: 400 }, 'replay', path)).out).toContain('near this run')
  expect((await runWith({ warmUp: 400 }, 'corpus', 'list')).out).toContain('still fails')
  expect((await runWith({ warmUp: 400 }, 'explain', path, '--no-corpus')).out).toContain(
    'crash server',
  )
  expect((await runWith({ isFixed: true }, 'corpus', 'list')).out).toContain('holds now')
  const withOtherBug =
    "holds: [always('stays short', client, ([{ counts }]) => counts.length < 2), "
  command.write('store.js', createStore({ isFixed: true }).replace('holds: [', withOtherBug))
  expect((await command.run(['corpus', 'list'])).out).toContain('another violation, stays short')
  expect(await command.run(['explain', path])).toMatchObject({
    code: 2,
    out: expect.stringContaining('another violation, stays short'),
  })
  expect((await runWith({ version: 2 }, 'corpus', 'list')).out).toContain('still fails')
  const late = { warmUp: 950 }
  expect((await runWith(late, 'corpus', 'list')).out).toContain('is stale')
  expect((await runWith(late, 'explain', path)).out).toContain(`${path} is stale`)
  expect((await runWith(late, 'explain', path, '--property', 'grows')).code).toBe(64)
  expect(await runWith(late, 'run', 'store.js', '--json')).toMatchObject({
    code: 2,
    out: expect.stringContaining('"code":"stale-failure"'),
  })
})
