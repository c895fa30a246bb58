import { describe, expect, test } from 'vitest'
import {
  at,
  diskFault,
  diskFaults,
  ms,
  parseFault,
  races,
  scenario,
  seconds,
  serviceFaults,
} from '../../../../src/engine.ts'
import { simulated } from '../../../../src/entries/inline.ts'
import { RunLog } from '../../../search/probe-scenario.ts'
import { inlineProgram, runAndGetOutput } from '../inline-programs.ts'

const diskErrors = serviceFaults({ kinds: ['disk-error'] })

function check(code: string, options, prepare = (_sim) => {}) {
  const app = inlineProgram(code, { files: { a: 'old.' } })
  return simulated({ seeds: 2, corpus: false, ...options }, async (sim) => {
    sim.node('app', app)
    prepare(sim)
    await sim.sleep(ms(200))
  })
}

describe.each([
  ['open', `'b', 'w'`, ['ENOSPC']],
  ['open', `'a', 'r'`, []],
  ['readFile', `'a'`, []],
  ['mkdir', `'b'`, ['ENOSPC']],
  ['mkdir', `'.', { recursive: true }`, []],
  ['symlink', `'a', 'b'`, ['ENOSPC']],
  ['write', `fd, 'x'`, ['ENOSPC']],
  ['writeFile', `'a', 'new'`, ['short-write', 'ENOSPC']],
  ['appendFile', `'a', 'new', { flush: true }`, ['short-write', 'ENOSPC', 'EIO']],
  ['copyFile', `'a', 'b'`, ['short-write', 'ENOSPC']],
  ['fsync', 'fd', ['EIO']],
  ['rename', `'a', 'b'`, ['EIO']],
  ['link', `'a', 'b'`, ['EIO']],
  ['unlink', `'a'`, ['EIO']],
  ['truncate', `'a'`, ['EIO']],
  ['ftruncate', 'fd', ['EIO']],
])('%s(%s)', { tags: 'slow' }, (name, args, errors) => {
  test.for([
    [name, `fs.${name}(${args}, (error) => error && log(error.code))`],
    [`${name}Sync`, `try { fs.${name}Sync(${args}) } catch ({ code }) { log(code) }`],
  ])('fails only with the errors that it can meet, as %s', ([call, code]) => {
    const opening = args.startsWith('fd') ? `const fd = fs.openSync('a', 'r+');` : ''
    const app = inlineProgram(opening + code, { files: { a: 'old' } })
    for (const error of ['short-write', 'ENOSPC', 'EIO']) {
      const faults = [at(0, parseFault(`inject ${error} into \`fs.${call}\` #1 on app`))]
      expect(
        runAndGetOutput(scenario({ title: error, nodes: { app }, faults, until: seconds(1) })),
      ).toEqual(errors.includes(error) ? [error.replace('short-write', 'ENOSPC')] : [])
    }
  })
})

/** Replaces a file through a temporary one, and checks that it stays whole. */
const replaceWith = (method: string) => `
  async function save() {
    const file = await fs.promises.open('b', 'w')
    await file.${method}('new.').finally(() => file.close())
    await fs.promises.rename('b', 'a')
  }
  setTimeout(async () => {
    await save().catch(() => {})
    if (fs.readFileSync('a').length < 4) throw new Error('The file is truncated.')
  }, 20)`

describe.each([
  ['disk-error', { faults: [diskErrors] }],
  ['disk-error and races()', { faults: [diskErrors, races()] }],
  [
    'a full disk',
    {
      faults: [diskFaults({ kinds: ['full'], every: ms(5), lastFor: [ms(1), ms(5)] })],
      diagnostics: { 'not-exercised:fault restart': 'error' },
      healAt: ms(100),
      seeds: 10,
    },
  ],
])('under %s', { tags: 'slow' }, (_name, options) => {
  test('a writer that ignores the count fails, and the report shows the write', () =>
    expect(check(replaceWith('write'), options)).rejects.toThrow(/stores only 2 of 4 bytes/))

  test('a writer that uses writeFile passes', async () => {
    expect((await check(replaceWith('writeFile'), options)).failed).toBe(0)
  })
})

test('each possible error is tried once at each call, also at repeated ones', {
  tags: 'slow',
}, async () => {
  const code = `for (let i = 0; i < 7; i++) try { fs.appendFileSync('a', 'xy', { flush: true }) } catch {}`
  const { callCoverage } = await check(code, {
    faults: [diskErrors],
    diagnostics: { 'not-explored': 'error' },
  })
  expect(callCoverage).toMatchObject({ singleFaults: 21, possibleFaults: 21 })
})

test('a second error hits the fallback of a synchronous call', () => {
  const code = `try { fs.renameSync('a', 'b') } catch { fs.copyFileSync('a', 'b') }`
  return expect(check(code, { faults: [diskErrors] })).rejects.toThrow(/into `fs.copyFileSync` #1/)
})

test('a report has a disk error before the call that it fails', () => {
  const code = `setTimeout(() => { try { fs.unlinkSync('a') } catch { setTimeout(process.exit, 5, 1) } }, 5)`
  return expect(check(code, { faults: [diskErrors] })).rejects.toThrow(
    /the disk returns EIO.*fails\s+with\s+EIO/s,
  )
})

test.for([
  ['await', /200 OK at \d/],
  ['void', /200 OK(?! at)/],
])('a report tells whether a reply has waited for its write: %s', ([operator, reply]) => {
  const app = inlineProgram(`http.createServer(async (_, response) => {
    ${operator} fs.promises.writeFile('a', 'new.'); response.end() }).listen(80)`)
  const run = simulated({ seeds: 1, corpus: false }, async (sim) => {
    sim.node('app', app)
    await fetch('http://app/')
    await sim.sleep(ms(50))
    throw new Error('Failed.')
  })
  return expect(run).rejects.toThrow(reply)
})

test('a write that precedes an uncaught error is reported as complete', { tags: 'slow' }, () => {
  const code = `setTimeout(() => { fs.writeFileSync('a', 'new.', { flush: true }); throw new Error('Late.') }, 5)`
  return expect(check(code, { full: true })).rejects.toThrow("writes and syncs a: 'old.' → 'new.'")
})

test('the rest of a short write can be refused', () => {
  const code = `fs.createWriteStream('b').end('new.').on('error', () => {
    if (fs.statSync('b', { throwIfNoEntry: false })?.size) throw new Error('A part is left.')
  })`
  return expect(check(code, { faults: [diskErrors] })).rejects.toThrow(/ENOSPC into `fs.writev` #2/)
})

test('a known failure can name the kind, even if the call throws at once', async () => {
  const { callCoverage } = await check(
    `setTimeout(fs.unlinkSync, 5, 'a')`,
    { faults: [diskErrors] },
    (sim) => sim.knownFailure('no handler', /EIO/, [{ kinds: ['disk-error'] }]),
  )
  expect(callCoverage!.acceptedFaults).toBe(1)
})

test.for([
  [{}, ['disk-error']],
  [{ exclude: ['disk-error'] }, undefined],
])('with %j, the pass of a writer lists %j as not included', async ([options, kinds]) => {
  const { callCoverage } = await check(replaceWith('write'), {
    faults: [serviceFaults({ kinds: ['kill'], ...options })],
  })
  expect(callCoverage!.unusedKinds).toEqual(kinds)
})

test.for([
  ['inject EPERM into `fs.write` #1 on app', /ENOSPC/],
  ['inject EIO into the reply to `fs.write` #1 on app', /own call/],
])('%s is refused', ([text, message]) => {
  const nodes = { app: inlineProgram('') }
  expect(() =>
    scenario({ title: 'Invalid', nodes, faults: [at(0, parseFault(text))], until: 1 }),
  ).toThrow(message)
})

test('races() delays no synchronous call', async () => {
  const { callCoverage } = await check(`try { fs.unlinkSync('a') } catch {}`, {
    faults: [diskErrors, races({ nodes: ['app'] })],
    diagnostics: 'off',
  })
  expect(callCoverage).toMatchObject({ singleFaults: 1, possibleFaults: 1 })
})

test.for([
  [`fs.mkdir('b', () => {})`, 17],
  [`fs.stat('a', () => {})`, 0],
])('on a full disk, %s gets %i short-write runs', async ([code, count]) => {
  const log = new RunLog()
  await check(code, { faults: [at(0, diskFault('app', 'full'))], diagnostics: 'off' }, () =>
    log.add(),
  )
  expect([...log.labels].filter((label) => label.startsWith('short-write'))).toHaveLength(count)
})
