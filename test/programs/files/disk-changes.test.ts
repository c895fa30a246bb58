import { describe, expect, test } from 'vitest'
import {
  at,
  chaos,
  ms,
  parseFault,
  races,
  scenario,
  seconds,
  serviceFaults,
  simulate,
} from '../../../src/engine.ts'
import { simulated } from '../../../src/entries/inline.ts'
import { inlineProgram, runAndGetOutput } from '../inline-programs.ts'

/** Each `save` is right if it runs to its end. `isWhole` is checked at every start. */
const writers = {
  writeFileSync: { save: `fs.writeFileSync('a', 'new')` },
  'writeFileSync with flush': { save: `fs.writeFileSync('a', 'new', { flush: true })` },
  'openSync, writeSync and fsyncSync': {
    save: `const fd = fs.openSync('a', 'w'); fs.writeSync(fd, 'new'); fs.fsyncSync(fd)`,
  },
  writeFile: { save: `await fs.promises.writeFile('a', 'new', { flush: true })` },
  'a file handle': {
    save: `const file = await fs.promises.open('a', 'w'); await file.write('new'); await file.sync()`,
  },
  'a write stream': { save: `fs.createWriteStream('a', { flush: true }).end('new')` },
  copyFileSync: { save: `fs.copyFileSync('source', 'a')` },
  'ftruncateSync before a write': {
    save: `const fd = fs.openSync('a', 'r+'); fs.ftruncateSync(fd); fs.writeSync(fd, 'new'); fs.fsyncSync(fd)`,
  },
  'unlinkSync before a rename': { save: `fs.unlinkSync('a'); fs.renameSync('source', 'a')` },
  'a rename to a backup': { save: `fs.renameSync('a', 'backup'); fs.renameSync('source', 'a')` },
  'a record in two writes': {
    save: `const fd = fs.openSync('a', 'r+'); fs.writeSync(fd, 'n'); fs.writeSync(fd, 'ew'); fs.fsyncSync(fd)`,
  },
  'a new file': {
    save: `fs.writeFileSync('b', 'new', { flush: true })`,
    isWhole: `read('b') !== ''`,
  },
  'a folder before its file': {
    save: `fs.mkdirSync('b'); fs.linkSync('a', 'b/a')`,
    isWhole: `fs.existsSync('b') === fs.existsSync('b/a')`,
  },
}

const replaceAtomically = `
  fs.writeFileSync('temporary', 'new', { flush: true })
  fs.renameSync('temporary', 'a')`

const sources = {
  kill: { faults: [serviceFaults({ kinds: ['kill'] })] },
  crash: { faults: [serviceFaults({ kinds: ['crash'] })] },
  'the default kinds': { faults: [serviceFaults()] },
  // Its whole budget grows with the seeds.
  'chaos()': { faults: [chaos()], healAt: seconds(5), seeds: 20 },
}

function check({ save, isWhole = `['old', 'new'].includes(read('a'))` }, options) {
  const app = inlineProgram(
    `const read = (path) => (fs.existsSync(path) ? fs.readFileSync(path, 'utf8') : null)
    if (!(${isWhole})) throw new Error('The data is damaged.')
    async function save() { ${save} }
    http.createServer((_, response) => save().catch(() => {}).then(() => response.end())).listen(80)`,
    { files: { a: 'old', source: 'new' } },
  )
  const settings = { seeds: 3, corpus: false, diagnostics: 'off', ...options }
  return simulated(settings, async (sim) => {
    sim.node('app', app)
    await sim.sleep(ms(10))
    await fetch('http://app', { method: 'PUT', signal: AbortSignal.timeout(1000) }).catch(() => {})
    await sim.endFaults()
  })
}

describe.each(Object.entries(sources))('under %s', { tags: 'slow' }, (_name, options) => {
  test.for(Object.entries(writers))('%s leaves damaged data', ([, writer]) =>
    expect(check(writer, options)).rejects.toThrow('The data is damaged.'),
  )

  test('an atomic replacement passes', async () => {
    const { failed, callCoverage } = await check({ save: replaceAtomically }, options)
    expect(failed).toBe(0)
    expect(callCoverage.calls).toContain('app: disk rename temporary')
  })
})

const listDiskChanges = ({ callCoverage }) =>
  callCoverage.calls.filter((call) => call.includes(': disk '))

test('each change gets one fault, also if both kill and crash are allowed', async () => {
  const countFaults = async (kinds) => {
    const result = await check({ save: replaceAtomically }, { faults: [serviceFaults({ kinds })] })
    expect(listDiskChanges(result)).toEqual([
      'app: disk create temporary',
      'app: disk write temporary',
      'app: disk rename temporary',
    ])
    return result.callCoverage.possibleFaults
  }
  const separate = (await countFaults(['kill'])) + (await countFaults(['crash']))
  expect(await countFaults(['kill', 'crash'])).toBe(separate - 3)
})

test.for([
  ['other kinds', serviceFaults({ exclude: ['kill', 'crash'] })],
  ['other nodes', serviceFaults({ nodes: ['test'] })],
  ['races()', races()],
])('no change is interrupted under %s', async ([, source]) => {
  expect(listDiskChanges(await check(writers.writeFileSync, { faults: [source] }))).toEqual([])
})

test.for([
  [
    'a rewrite among many appends',
    `for (let i = 0; i < 150; i++) fs.appendFileSync('a', '.'); fs.writeFileSync('a', 'new')`,
  ],
  [
    'the sixth of equal writes',
    `const fd = fs.openSync('a', 'r+')
    for (const text of ['1', '2', '3', '4', 'bad', 'new', '7', '8']) fs.writeSync(fd, text, 0)`,
  ],
])('%s is interrupted', ([, save]) =>
  expect(
    check({ save, isWhole: `!['', 'bad'].includes(read('a'))` }, sources.kill),
  ).rejects.toThrow('The data is damaged.'),
)

test('a second fault interrupts a recovery that rewrites its file', () => {
  const save = `fs.mkdirSync('saved'); await fs.promises.mkdir('other')`
  const recover = `fs.existsSync('saved') && fs.writeFileSync('a', 'new')`
  return expect(
    check({ save, isWhole: `read('a') !== '' && (${recover}, true)` }, sources.kill),
  ).rejects.toThrow(/fault#2: kill app .*right before `disk write a` #1 on app/)
})

describe('a fault right before a change', () => {
  const code = `
    if (fs.existsSync('started')) log(fs.readdirSync('.').map((name) => name + '=' + fs.readFileSync(name)).join())
    else {
      fs.writeFileSync('started', '')
      fs.writeFileSync('a', 'new')
      fs.renameSync('a', 'b')
      fs.unlinkSync('b')
    }`
  const createScenario = (fault: string) =>
    scenario({
      title: 'Interrupted changes',
      nodes: { app: inlineProgram(code, { files: { a: 'old' } }) },
      faults: [at(0, parseFault(fault))],
      until: seconds(1),
    })

  describe.each(['kill', 'crash'])('%s', (kind) => {
    test.for([
      ['truncate a', 'a=old,started='],
      ['write a', 'a=,started='],
      ['rename a', 'a=new,started='],
      ['remove b', 'b=new,started='],
    ])('before `disk %s` keeps the earlier changes, and no later one', ([change, files]) => {
      const world = createScenario(
        `${kind} app for 1 ms, right before \`disk ${change}\` #1 on app`,
      )
      for (let seed = 1; seed <= 10; seed++) expect(runAndGetOutput(world, seed)).toEqual([files])
    })
  })

  test('loses the earlier changes if the crash says so', () => {
    const fault =
      'crash app for 1 ms and lose all unsynced writes, right before `disk rename a` #1 on app'
    expect(runAndGetOutput(createScenario(fault))).toEqual([])
  })

  test.for(['before', 'after'])('listing the calls does not change a run with `%s`', (word) => {
    const world = createScenario(`kill app for 1 ms, right ${word} \`disk write a\` #1 on app`)
    expect(simulate(world, { seed: 1, recordCalls: true }).hash).toBe(
      simulate(world, { seed: 1 }).hash,
    )
  })

  test('is refused at any other call of a node', () => {
    expect(() =>
      simulate(createScenario('kill app, right before `writeFile a` #1 on app'), { seed: 1 }),
    ).toThrow('call.before needs a disk change')
  })
})

describe('the report', () => {
  const readReport = (writer, options) =>
    check(writer, options).catch(({ message }) => message.replace(/\s+/g, ' '))

  test('names the call that is interrupted', async () => {
    const report = await readReport(writers['unlinkSync before a rename'], sources.kill)
    expect(report).toMatch(/interrupts renameSync\('source', 'a'\).* before it can rename the file/)
  })

  test.for(['a file handle', 'writeFile'])('does not let %s complete or go on', async (name) => {
    const report = await readReport(writers[name], sources.crash)
    expect(report).toMatch(/'new'\) never returns/)
    expect(report).not.toMatch(/completes|fsync/)
  })

  test('does not count the crash after an error as a part of the start', async () => {
    const isWhole = `read('a') === 'old' || [...'abcdefgh'].some((name) => fs.writeFileSync(name, 'x'))`
    const report = await readReport({ ...writers.writeFileSync, isWhole }, sources.kill)
    expect(report).toContain('starts again')
    expect(report).not.toMatch(/lost the unsynced|undid/)
  })
})
