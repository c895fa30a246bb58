import { describe, expect, test } from 'vitest'
import {
  always,
  at,
  chaos,
  ms,
  parseFault,
  races,
  scenario,
  seconds,
  serviceFaults,
  simulate,
} from '../../../../src/engine.ts'
import { program } from '../../../../src/entries/host.ts'
import { simulated } from '../../../../src/entries/inline.ts'
import { inlineProgram, runAndGetOutput, writeTempFile } from '../inline-programs.ts'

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
    await sim.sleep(seconds(1))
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

test('each change gets one fault, also if both kill and crash are allowed', {
  tags: 'slow',
}, async () => {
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
])('no change is interrupted under %s', { tags: 'slow' }, async ([, source]) => {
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
])('%s is interrupted', { tags: 'slow' }, ([, save]) =>
  expect(
    check({ save, isWhole: `!['', 'bad'].includes(read('a'))` }, sources.kill),
  ).rejects.toThrow('The data is damaged.'),
)

test('a second fault interrupts a recovery that rewrites its file', { tags: 'slow' }, () => {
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

  test('gives the same run if the calls are listed', () => {
    const world = createScenario('kill app for 1 ms, right before `disk write a` #1 on app')
    expect(simulate(world, { seed: 1, recordCalls: true }).hash).toBe(
      simulate(world, { seed: 1 }).hash,
    )
  })

  test('is the only fault that a change allows', () => {
    expect(() =>
      simulate(createScenario('kill app, right after `disk write a` #1 on app'), { seed: 1 }),
    ).toThrow('A disk change allows only')
  })

  test('is refused at any other call of a node', () => {
    expect(() =>
      simulate(createScenario('kill app, right before `writeFile a` #1 on app'), { seed: 1 }),
    ).toThrow('call.before needs a disk change')
  })
})

describe('nothing that follows the interrupted call has an effect', () => {
  /** Runs `save` once, and returns for each run the file's mode and text, and the fake's log. */
  async function listOutcomes(save: string, createQueue = (_log) => ({})) {
    const file = writeTempFile(`
      const [fs, http, queue] = ['fs', 'http', 'queue'].map(require)
      http.createServer(async ({ method }, response) => {
        if (method === 'PUT') { ${save} }
        response.end((fs.statSync('a').mode & 0o200 ? '' : 'sealed ') + fs.readFileSync('a'))
      }).listen(80)`)
    const outcomes = new Set<string>()
    await simulated(
      { seeds: 3, corpus: false, diagnostics: 'off', ...sources.kill },
      async (sim) => {
        const log: string[] = []
        const queue = sim.fake('queue', { async ping() {}, ...createQueue(log) })
        sim.node('app', program(file, { files: { a: 'old' }, modules: { queue } }))
        await sim.sleep(ms(10))
        await fetch('http://app', { method: 'PUT', signal: AbortSignal.timeout(1000) }).catch(
          () => {},
        )
        await sim.endFaults()
        outcomes.add([await (await fetch('http://app')).text(), ...log].join(' '))
      },
    )
    return [...outcomes].sort()
  }

  test('on attributes', { tags: 'slow' }, async () => {
    const save = `fs.appendFileSync('a', '+'); fs.chmodSync('a', 0o444)`
    expect(await listOutcomes(save)).toEqual(['old', 'sealed old+'])
  })

  test('on a fake, also from a finally block', async () => {
    const save = `try { fs.appendFileSync('a', '+') } finally { queue.ack() }`
    const outcomes = await listOutcomes(save, (log) => ({ ack: () => log.push('ack') }))
    expect(outcomes).toEqual(['old', 'old+ ack'])
  })

  test.for([
    ['retries after any error', `for (;;) try { fs.appendFileSync('a', '+'); break } catch {}`],
    [
      'waits for a lock',
      `for (;;) try { fs.writeFileSync('lock', 'pid', { flag: 'wx' }); break } catch {}
      fs.appendFileSync('a', '+')`,
    ],
  ])('in a loop that %s', { tags: 'slow' }, async ([, loop]) => {
    const outcomes = await listOutcomes(`${loop}; queue.ack()`, (log) => ({
      ack: () => log.push('ack'),
    }))
    expect(outcomes).toEqual(['old', 'old+ ack'])
  })

  test.for(['asynchronous', 'synchronous'])(
    "so a callback within a fake's %s method is not interrupted",
    { tags: 'slow' },
    async (kind) => {
      const call = `queue.consume((item) => fs.appendFileSync('a', item))`
      const outcomes = await listOutcomes(`try { await ${call} } catch {}`, (log) => {
        function consume(handle) {
          try {
            handle('+')
          } catch (error) {
            log.push(String(error))
          }
        }
        return { consume: kind === 'synchronous' ? consume : async (handle) => consume(handle) }
      })
      expect(outcomes).toContain('old+')
      expect(outcomes.join()).not.toContain('The process has ended')
    },
  )
})

describe('a process that is interrupted after an fsync', () => {
  const app = `
    if (fs.existsSync('a')) log('restarts')
    else {
      const socket = net.connect(80, 'peer', () => {
        fs.writeFileSync('a', '', { flush: true })
        socket.write('sent')
        fs.writeFileSync('b', '')
      })
    }`
  const peer = `net.createServer((socket) => socket.on('error', () => {}).on('data', (data) => log(String(data)))).listen(80)`
  const run = (options) =>
    runAndGetOutput(
      scenario({
        title: 'An interruption',
        nodes: { peer: inlineProgram(peer), app: inlineProgram(app) },
        storage: { fsync: ms(100) },
        faults: [at(0, parseFault('kill app for 200 ms, right before `disk create b` #1 on app'))],
        until: seconds(1),
        ...options,
      }),
    )

  test('has sent what it wrote to a socket before', () => {
    expect(run({})).toEqual(['sent', 'restarts'])
  })

  test('restarts even if the faults heal during the fsync', () => {
    expect(run({ healAt: ms(80) })).toEqual(['sent', 'restarts'])
  })
})

test('properties do not see the memory of a process halfway through a function', () => {
  const app = inlineProgram(
    `let [sent, saved] = [0, 0]
    probe.expose(() => ({ sent, saved }))
    setTimeout(() => { sent++; fs.writeFileSync('a', ''); saved++ }, 5)`,
    { state: { sent: 0, saved: 0 } },
  )
  const world = scenario({
    title: 'Exposed state',
    nodes: { app },
    faults: [at(0, parseFault('kill app for 1 ms, right before `disk create a` #1 on app'))],
    holds: [always('all is saved', app, ([{ sent, saved }]) => sent === saved)],
    until: seconds(1),
  })
  expect(runAndGetOutput(world)).toEqual([])
})

test('a later crash can lose what an interruption has left unsynced', () => {
  const code = `
    log(fs.existsSync('a'))
    if (!fs.existsSync('a')) for (const name of 'ab') fs.writeFileSync(name, '')`
  const world = scenario({
    title: 'A kill and a crash',
    nodes: { app: inlineProgram(code) },
    faults: [
      at(0, parseFault('kill app for 1 ms, right before `disk create b` #1 on app')),
      at(ms(10), parseFault('crash app for 1 ms')),
    ],
    until: seconds(1),
  })
  const lastStarts = Array.from({ length: 10 }, (_, seed) => runAndGetOutput(world, seed)[2])
  expect(new Set(lastStarts)).toEqual(new Set(['true', 'false']))
})

describe('the report', () => {
  const readReport = (writer, options) =>
    check(writer, options).catch(({ message }) => message.replace(/\s+/g, ' '))

  test('names the call that is interrupted', { tags: 'slow' }, async () => {
    const report = await readReport(writers['unlinkSync before a rename'], sources.kill)
    expect(report).toMatch(/interrupts renameSync\('source', 'a'\).* before the rename/)
  })

  test('says that the file is left empty', { tags: 'slow' }, async () => {
    const report = await readReport(writers.writeFileSync, sources.kill)
    expect(report).toContain('before the write, so the file is left empty')
  })

  test('names a file by its old name if a crash has undone its rename', async () => {
    const isWhole = `!fs.existsSync('temporary') || fs.writeFileSync('temporary', 'again')`
    const crash = 'crash app for 1 ms and lose all unsynced writes'
    const faults = [at(0, parseFault(`${crash}, right after \`rename temporary\` #1 on app`))]
    const report = await readReport({ save: replaceAtomically, isWhole }, { faults })
    expect(report).toMatch(/starts again.* temporary.*again/)
    expect(report).not.toMatch(/writes a .*again/)
  })

  test.for(['a file handle', 'writeFile'])(
    'does not let %s complete or go on',
    { tags: 'slow' },
    async (name) => {
      const report = await readReport(writers[name], sources.crash)
      expect(report).toMatch(/'new'\) never returns/)
      expect(report).not.toMatch(/completes|fsync/)
    },
  )

  test('has no output from after the interruption', async () => {
    const save = `try { fs.writeFileSync('a', 'new') } finally { log('sav' + 'ed') }`
    expect(await readReport({ save }, sources.kill)).not.toContain('saved')
  })

  test('does not count the crash after an error as a part of the start', async () => {
    const save = `for (let i = 0; i < 50; i++) fs.appendFileSync('log', '.'); fs.unlinkSync('a')`
    const faults = [at(ms(500), parseFault('kill app for 1 ms'))]
    const report = await readReport({ save }, { faults })
    expect(report).toContain('starts again')
    expect(report).not.toMatch(/lost the unsynced|undid/)
  })
})
