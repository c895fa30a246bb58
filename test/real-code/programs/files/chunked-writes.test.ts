import { describe, expect, test } from 'vitest'
import {
  at,
  ms,
  parseFault,
  races,
  scenario,
  seconds,
  serviceFaults,
  simulate,
} from '../../../../src/engine.ts'
import { simulated } from '../../../../src/entries/inline.ts'
import { inlineProgram, runAndGetOutput } from '../inline-programs.ts'

// `files.node.mjs` compares the results of these calls with those of Node.js.

const createScenario = (code: string, faults = []) =>
  scenario({ title: 'Chunks', nodes: { app: inlineProgram(code) }, faults, until: seconds(1) })

describe.each([
  ['a large buffer', 'Buffer.alloc(1_100_000)'],
  ['an iterable', `['a', 'b', 'c']`],
])('the chunks of %s', (_name, data) => {
  const listNames = (written: string) => {
    const world = createScenario(`fs.promises.writeFile('a', ${written}, { flush: true })`)
    return simulate(world, { seed: 1, recordCalls: true }).calls.map(({ name }) => name)
  }

  test('shift no name that a small write has', () => {
    const names = listNames(data)
    expect(names.filter((name) => !name.includes('chunk'))).toEqual(listNames(`'abc'`))
    expect(names.filter((name) => name === 'disk write chunk a')).toHaveLength(2)
    expect(names).toContain('writeFile chunk a')
  })
})

test('a kill between two chunks keeps the first, and runs no more code of the source', () => {
  const code = `
    function* source() { try { yield* 'abc' } finally { log('ended') } }
    if (fs.existsSync('a')) log(fs.readFileSync('a', 'utf8'))
    else fs.promises.writeFile('a', source())`
  const kill = parseFault('kill app for 1 ms, right before `disk write chunk a` #1 on app')
  expect(runAndGetOutput(createScenario(code, [at(0, kill)]))).toEqual(['a'])
})

/** Runs `save` once, and then crashes the program unless `isWhole`. */
function check(save: string, isWhole: string, source) {
  const app = inlineProgram(`
    const { appendFile, writeFile } = fs.promises
    const read = () => (fs.existsSync('a') ? fs.readFileSync('a', 'utf8') : null)
    async function save() { ${save} }
    save().catch(() => {}).then(() => { if (!(${isWhole})) throw new Error('The data is damaged.') })`)
  const options = {
    seeds: 3,
    corpus: false,
    diagnostics: 'off',
    full: true,
    faults: [source],
  } as const
  return simulated(options, async (sim) => {
    sim.node('app', app)
    await sim.sleep(seconds(5))
    await sim.endFaults()
    await sim.sleep(ms(100))
  })
}

test('a report says that an interrupted streamed write never returns', {
  tags: 'slow',
}, async () => {
  const save = `if (read() === null) await writeFile('a', ['a', 'b'])`
  const kill = parseFault('kill app for 1 ms, right before `disk write chunk a` #1 on app')
  const { message } = await check(save, `read() === 'ab'`, at(0, kill)).catch((error) => error)
  expect(message.replace(/\s+/g, ' ')).toMatch(
    /never returns.* before the write of a further chunk/,
  )
})

describe('two large appends', { tags: 'slow' }, () => {
  const append = `(id) => appendFile('a', id.repeat(600_000))`
  const isWhole = `read().match(/a+|b+/g).length === 2`

  test('are interleaved if they are concurrent, and the report shows their chunks', async () => {
    const save = `await Promise.all(['a', 'b'].map(${append}))`
    const { message } = await check(save, isWhole, races()).catch((error) => error)
    expect(message).toContain('The data is damaged.')
    expect(message.replace(/\s+/g, ' ')).toContain('writes a chunk')
  })

  test('are whole if one waits for the other', async () => {
    const save = `for (const id of 'ab') await (${append})(id)`
    const { callCoverage } = await check(save, isWhole, races())
    expect(callCoverage.calls).toContain('app: fs.appendFile chunk')
  })
})

test.for([
  [
    'a failed copy leaves no file',
    `fs.copyFileSync(__filename, 'a')`,
    `read()?.endsWith(')') ?? true`,
  ],
  [
    'a streamed write that fails leaves a first part',
    `await writeFile('a', ['ab', 'cd'])`,
    `'abcd'.startsWith(read() ?? '')`,
  ],
])('under disk errors, %s', async ([, save, isWhole]) => {
  const { callCoverage } = await check(save, isWhole, serviceFaults({ kinds: ['disk-error'] }))
  expect(callCoverage.singleFaults).toBeGreaterThan(1)
})
