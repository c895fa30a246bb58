import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { extractExamples } from './examples.ts'
import { readManual } from './pages.ts'

const page = readManual().find(({ path }) => path === 'docs/cores.md')
const [{ files }, { files: changed }] = extractExamples(page, 'independent')

const closure = `export function Lock(host, { isHeld = false, token = 0 }) {
  return {
    acquire(from) {
      if (isHeld) return
      isHeld = true
      host.save(++token)
      host.grant(from, token)
      host.wait(100)
    },
    expire() { isHeld = false },
    snapshot: () => ({ isHeld, token }),
  }
}`

const classShape = {
  adapter: 'class-adapter.ts',
  core: 'lock.ts',
  source: files['lock.ts'],
  plantBug: (source) => source.replace(/save\(\+\+(.*)\)/, 'save($1++)'),
  token: 'snapshot().token',
  refusedBy: ['verify', 'alwaysStep'],
}
const dataShape = { ...classShape, token: 'token', refusedBy: [] }
const shapes = {
  'a reducer': {
    ...dataShape,
    adapter: 'reducer-adapter.ts',
    core: 'reducer.ts',
    source: files['reducer.ts'],
    plantBug: () => changed['reducer.ts'],
  },
  'a public class': {
    ...classShape,
    source: files['lock.ts'].replaceAll('#', ''),
    refusedBy: ['verify'],
  },
  'a private class': classShape,
  'a closure': { ...classShape, source: closure },
  'a snapshot of a class': { ...dataShape, adapter: 'snapshot-adapter.ts' },
  'an XState machine': {
    ...dataShape,
    adapter: 'machine-adapter.ts',
    core: 'machine.ts',
    source: files['machine.ts'],
    plantBug: (source) =>
      source.replace('{ token: context.token }', '{ token: context.token - 1 }'),
    token: 'context.token',
  },
}

describe.each(Object.entries(shapes))('%s', { tags: 'slow' }, (_name, shape) => {
  const { adapter, core, source, plantBug, token, refusedBy } = shape
  let project: BuiltCommand
  const run = (line) => project.run(line.split(' '))
  function expectFailure({ code, out, err }, feature, text) {
    expect(code).not.toBe(0)
    expect(out + err).toContain(refusedBy.includes(feature) ? 'docs/cores.md' : text)
  }

  beforeAll(() => {
    project = new BuiltCommand()
    project.link('node_modules/xstate', 'node_modules/xstate')
    for (const [folder, text] of Object.entries({ right: source, wrong: plantBug(source) }))
      for (const [name, file] of Object.entries({ ...files, [core]: text }))
        project.write(`${folder}/${name}`, file)
  }, 300_000)
  afterAll(() => project.remove())

  it('passes run, and fails with the bug', async () => {
    expect(await run(`run right/${adapter} --seeds 30 --no-corpus --jobs 1`)).toMatchObject({
      code: 0,
    })
    expectFailure(
      await run(`run wrong/${adapter} --no-corpus --jobs 1`),
      'run',
      'tokens are unique',
    )
  })

  it('has its bug explained by the crash', async () => {
    const found = await run(`run wrong/${adapter} --no-corpus --jobs 1`)
    const { out } = await run(`${/explain \S+ --seed \S+/.exec(found.out)[0]} --no-corpus`)
    expect(out).toContain('server crashes')
    expect(out).not.toContain('changes nothing')
  })

  it('is decided or refused by verify', async () => {
    expect((await run(`verify right/${adapter}`)).code).toBe(refusedBy.includes('verify') ? 64 : 0)
    expectFailure(await run(`verify wrong/${adapter}`), 'verify', 'tokens are unique')
  })

  it('is checked or refused by alwaysStep', async () => {
    project.write(
      'step.ts',
      `import { alwaysStep } from 'lightcone'
import lock, { server } from './right/${adapter}'
const isConstant = (before, after) => !before || !after || before.${token} === after.${token}
export default { ...lock, holds: [alwaysStep('constant', server, ({ core }) => core, isConstant)] }`,
    )
    expectFailure(
      await run('run step.ts --no-corpus --jobs 1'),
      'alwaysStep',
      "violated 'constant'",
    )
  })

  it('is rewound', async () => {
    project.write(
      'rewind.ts',
      `import assert from 'node:assert'
import { cluster, ms, rewind, simulate } from 'lightcone'
import lock from './right/${adapter}'
// Enough events for a checkpoint.
const busy = { ...lock, faults: [], nodes: { ...lock.nodes, ...cluster(1200, lock.nodes.c1, 'c') } }
const { trace } = simulate(busy, { seed: 1, record: true })
assert.deepEqual([750, 750, 50].map((time) => rewind(trace, ms(time)).server.core.${token}), [8, 8, 1])
export default lock`,
    )
    expect(await run('run rewind.ts --seeds 1 --no-corpus')).toMatchObject({ code: 0 })
  })

  it('has mutants that are killed', async () => {
    project.write(
      'positive.ts',
      `import { always } from 'lightcone'
import lock, { server } from './right/${adapter}'
export default { ...lock, holds: [...lock.holds, always('positive', server, ([{ saved }]) => saved >= 0)] }`,
    )
    const { out } = await run(
      `mutate positive.ts --only ${core} --seeds 10 --strategy random --jobs 1`,
    )
    expect(out).toMatch(/^[1-9]\d* of \d+ mutants? killed/m)
  })
})
