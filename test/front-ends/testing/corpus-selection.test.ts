import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import '../../../src/front-ends/testing/vitest.ts'
import { always, cluster, defineNode, scenario, verify } from '../../../src/engine.ts'
import { createFailureRecord } from '../../../src/failures/recording/create-failure-record.ts'
import { check } from '../../../src/front-ends/testing/fast-check.ts'
import { saveFailure } from '../../../src/platform/corpus/corpus.ts'
import { withParameters } from '../../../src/simulator/simulation/scenario/parameters.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { createRare, rareSeed } from './rare-failure.ts'

const base = realpathSync(mkdtempSync(join(tmpdir(), 'lightcone-layouts-')))
afterAll(() => rmSync(base, { recursive: true }))

const imports = `import { createRare } from ${JSON.stringify(resolve('test/front-ends/testing/rare-failure.ts'))}\n`
let projects = 0

/** A project outside the working directory, as a package of a monorepo is. Titles are computed. */
function createProject(files: Record<string, string>): string {
  const root = join(base, `my project (${++projects})`)
  for (const [name, text] of Object.entries({ 'package.json': '{}', ...files })) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(
      join(root, name),
      text.replace('RARE', `createRare('Rare ' + ${projects})`).replace(/^(?=export)/, imports),
    )
  }
  return root
}

const load = async (...path: string[]): Promise<Scenario> => (await import(join(...path))).default

function save(
  root: string,
  name: string,
  scenario = createRare('Rare'),
  property = 'never 7',
): string {
  const failure = createFailureRecord(scenario, planOf(scenario, rareSeed), property, {
    engine: '0',
    scenario: name,
  })
  return saveFailure(join(root, 'corpus'), failure).path
}

function expectFailure(scenario: Scenario, message: string | RegExp, options = {}): void {
  expect(() => expect(scenario).toUphold('never 7', { seeds: 1, budget: 0, ...options })).toThrow(
    message,
  )
  expect(() => check(scenario, { runs: 1, budget: 0, ...options })).toThrow(message)
}

function expectPass(scenario: Scenario, options = {}): void {
  expect(scenario).toUphold('never 7', { seeds: 1, ...options })
  check(scenario, { runs: 1, ...options })
}

describe('a saved failure is replayed', () => {
  it.for([
    ['beside package.json', 'rare.ts', '.', 'rare'],
    ['in scenarios/', 'scenarios/a/rare.mts', '.', 'a/rare'],
    ['in a package, from the root of the monorepo', 'packages/a/rare.ts', '.', 'packages/a/rare'],
    ['in a package, from the package', 'packages/a/rare.ts', 'packages/a', 'rare'],
  ])('for a scenario %s', { tags: 'slow' }, async ([_layout, file, from, name]) => {
    const root = createProject({ [file]: 'export default RARE' })
    const scenario = await load(root, file)
    expectPass(scenario)
    save(join(root, from), name)
    expectFailure(scenario, /json still fails\. Add .*\nReplay: /)
    expectFailure({ ...scenario, events: 1_000 }, 'The saved failure')
    expect(() => check(scenario, { runs: 1, assert: (run) => run.verdict === 'passed' })).toThrow(
      'The saved failure',
    )
    expectPass(scenario, { corpus: false })
  })

  it('if it was saved for a re-export that the test does not import', {
    tags: 'slow',
  }, async () => {
    const root = createProject({
      'src/rare.ts': 'export default RARE',
      'scenarios/alias.ts': "export { default } from '../src/rare.ts'",
    })
    save(root, 'alias')
    expectFailure(await load(root, 'src/rare.ts'), "It was saved for 'alias'")
  })

  it('after the scenario has moved, or if it has no file', { tags: 'slow' }, async () => {
    const root = createProject({ 'rare.ts': 'export default RARE' })
    save(root, 'old-name')
    expectFailure(await load(root, 'rare.ts'), "It was saved for 'old-name'")
    expectFailure(createRare('Inline'), 'The saved failure', { corpus: join(root, 'corpus') })
  })

  it('for a copy of the scenario under another title', { tags: 'slow' }, async () => {
    const root = createProject({ 'rare.ts': 'export default RARE' })
    save(root, 'rare')
    const copy = { ...(await load(root, 'rare.ts')), title: 'A copy' }
    expectFailure(copy, "It was saved for 'rare'", { corpus: join(root, 'corpus') })
  })

  it('and refused if shared memory hides it, although its scenario is uncertain', () => {
    const createScenario = (copy) => {
      const replica = defineNode('replica', {
        initial: () => ({ log: [] }),
        boot(state, ctx) {
          if (ctx.self !== 'n1') return
          ctx.send('n2', { type: 'log', log: copy(state.log) })
          ctx.after(500_000, 'append')
        },
        timeout: { append: (state) => state.log.push(1) },
        on: {
          log(state, { log }) {
            state.log = log
          },
        },
      })
      const holds = [always('never 7', replica, ([a, b]) => a.log.length === b.log.length)]
      return scenario({ title: 'Logs', nodes: cluster(2, replica()), until: 1_000_000, holds })
    }
    const root = createProject({})
    save(root, 'logs', createScenario(structuredClone))
    const sharing = createScenario((log) => log)
    expectFailure(sharing, /cannot be replayed: .*share no memory/, {
      corpus: join(root, 'corpus'),
    })
  })

  it('if a handler threw in it', { tags: 'slow' }, async () => {
    const root = createProject({ 'rare.ts': "export default createRare('Throws', true)" })
    const scenario = await load(root, 'rare.ts')
    save(root, 'rare', scenario, 'no-crash')
    expectFailure(scenario, /Uncaught Error[\s\S]*The saved failure/)
  })
})

describe('a saved failure that no longer fits fails the test', () => {
  it.each([
    ['a renamed property', '"never 7"', '"never seven"', /never 7[\s\S]*all properties/],
    [
      'a merge conflict',
      '{\n',
      '{\n<<<<<<< HEAD\n',
      /Resolve the conflict, or delete the file\.\n[^\n]*$/,
    ],
  ])('%s', async (_cause, before, after, message) => {
    const root = createProject({ 'rare.ts': 'export default RARE' })
    const path = save(root, 'rare')
    writeFileSync(path, readFileSync(path, 'utf8').replace(before, after))
    expectFailure(await load(root, 'rare.ts'), message)
  })
})

it('the failures of other scenarios, and unrelated files, are left out', async () => {
  const root = createProject({
    'rare.ts': 'export default RARE',
    'loaded.ts': "export default createRare('Another')",
    'unloaded.ts': "export default scenario({ title: 'A third' })",
    'corpus/words/english.json': '["a", "b"]',
  })
  await load(root, 'loaded.ts')
  save(root, 'loaded')
  save(root, 'unloaded')
  expectPass(await load(root, 'rare.ts'))
})

it('a saved failure of a swarm is replayed only for parameters that can draw it', async () => {
  const root = createProject({
    'swarm.ts': `import { always } from ${JSON.stringify(resolve('src/simulator/properties/always.ts'))}
      import { defineNode } from ${JSON.stringify(resolve('src/simulator/node/define-node.ts'))}
      import { scenario } from ${JSON.stringify(resolve('src/simulator/simulation/scenario/define-scenario.ts'))}
      const node = defineNode('node', { initial: () => ({}), on: {} })
      export default scenario({ limit: 9 }, ({ limit }) => ({
        title: 'Swarm',
        swarm: { limit: [7, 9] },
        nodes: { n1: node() },
        until: 1,
        holds: [always('never 7', node, () => limit !== 7)],
      }))`,
  })
  const swarm = await load(root, 'swarm.ts')
  const plan = { ...planOf(swarm, 1), parameters: { limit: 7 } }
  saveFailure(
    join(root, 'corpus'),
    createFailureRecord(swarm, plan, 'never 7', { engine: '0', scenario: 'swarm' }),
  )
  expectFailure(swarm, 'The saved failure')
  expectFailure(withParameters(swarm, { limit: 7 }), 'The saved failure')
  expectPass(withParameters(swarm, { limit: 9 }))
  // A scenario without parameters cannot run that plan, although it has a property of that name.
  const source = readFileSync(join(root, 'swarm.ts'), 'utf8')
  writeFileSync(
    join(root, 'plain.ts'),
    source
      .replace(/scenario\(\{ limit.*/, 'scenario(((limit) => ({')
      .replace(/swarm:.*/, '')
      .replace("'Swarm'", "'Plain'")
      .replace(/\}\)\)$/, '}))(9))'),
  )
  const plain = await load(root, 'plain.ts')
  rmSync(join(root, 'swarm.ts'))
  expectPass(plain)
})

it('a shrunk failure is skipped if other parameters add a node that its plan lacks', {
  tags: 'slow',
}, async () => {
  const root = createProject({
    'sized.ts': `import { always } from ${JSON.stringify(resolve('src/simulator/properties/always.ts'))}
      import { cluster, defineNode } from ${JSON.stringify(resolve('src/simulator/node/define-node.ts'))}
      import { scenario } from ${JSON.stringify(resolve('src/simulator/simulation/scenario/define-scenario.ts'))}
      const node = defineNode('node', {
        initial: () => ({}),
        boot(_, ctx) { ctx.send(ctx.options.last, { type: 'ping' }) },
        on: { ping() {} },
      })
      export default scenario({ size: 2 }, ({ size }) => ({
        title: 'Sized',
        nodes: cluster(size, node({ last: 'n' + size })),
        until: 1,
        holds: [always('never 7', node, () => size !== 2)],
      }))`,
  })
  const sized = await load(root, 'sized.ts')
  const plan = { ...planOf(sized, 1), nodes: ['n1', 'n2'] }
  saveFailure(
    join(root, 'corpus'),
    createFailureRecord(sized, plan, 'never 7', { engine: '0', scenario: 'sized' }),
  )
  expectFailure(sized, 'The saved failure')
  expectPass(withParameters(sized, { size: 3 }))
})

it('a counterexample of verify is skipped if its parameter is fixed to another value', {
  tags: 'slow',
}, async () => {
  const root = createProject({
    'capped.ts': `import { always, defineNode, scenario } from ${JSON.stringify(resolve('src/engine.ts'))}
      const node = defineNode('node', { initial: () => ({ count: 9 }) })
      export default scenario({ cap: 10 }, ({ cap }) => ({
        title: 'Capped',
        nodes: { a: node() },
        until: 1,
        verify: { parameters: { cap: 4 } },
        holds: [always('never 7', node, ([{ count }]) => count <= cap)],
      }))`,
  })
  const capped = await load(root, 'capped.ts')
  const { plan } = verify(capped).violations[0]
  saveFailure(
    join(root, 'corpus'),
    createFailureRecord(capped, plan, 'never 7', { engine: '0', scenario: 'capped' }),
  )
  expectFailure(capped, 'The saved failure')
  expectPass(withParameters(capped, { cap: 20 }))
})
