import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import '../../../src/front-ends/testing/vitest.ts'
import { ms, scenario, seconds } from '../../../src/engine.ts'
import { simulated } from '../../../src/entries/inline.ts'
import { inlineProgram } from '../../real-code/programs/inline-programs.ts'

async function fail(code: string, options = {}) {
  let starts = 0
  const api = inlineProgram(`process.pid; ${code}`, {
    env: () => {
      starts++
      return {}
    },
  })
  const error = await simulated({ corpus: false, ...options }, async (sim) => {
    sim.node('api', api)
    while (!(await fetch('http://api').catch(() => null))) await sim.sleep(ms(10))
  }).catch((error) => error)
  return { error, starts }
}

const crash = `log('no SECRET'); setTimeout(() => process.exit(1), 50)`

it('reports a crash at start-up after one run, with the output', async () => {
  const { error, starts } = await fail(crash)
  expect(error.message).toMatch(/exited with 1.*before any request.*stdout: no SECRET/s)
  expect(starts).toBe(1)
})

it.each([
  ['with the option full', crash, { full: true }],
  ['after a request', 'http.createServer(() => process.exit(1)).listen(80)', {}],
])('explains a crash %s', { tags: 'slow' }, async (_, code, options) => {
  const { error } = await fail(code, options)
  expect(error.message).toMatch(/^Found with seed 1\..*\nReplay: /m)
})

it('toUphold explains the crash of a scheduled job', () => {
  const nodes = { job: inlineProgram('setTimeout(() => process.exit(1), 60_000)') }
  const job = scenario({ title: 'Job', nodes, until: seconds(61) })
  expect(() => expect(job).toUphold('no-crash', { seeds: 2, corpus: false, full: true })).toThrow(
    '2 of 2 seeds fail',
  )
})

it('toUphold repeats only the first run of a program that crashes at start-up', () => {
  let starts = 0
  const env = () => {
    starts++
    return {}
  }
  const nodes = { api: inlineProgram(crash, { env }) }
  const service = scenario({ title: 'Service', nodes, until: ms(100) })
  const uphold = (options = {}) =>
    expect(service).toUphold('no-crash', { corpus: false, ...options })
  expect(uphold).toThrow(/exited with 1.*before any request.*stdout: no SECRET/s)
  expect(starts).toBe(2)
  expect(() => uphold({ seeds: 2, full: true })).toThrow('2 of 2 seeds fail')
  expect(service).not.toUphold('no-crash', { seeds: 2, corpus: false })
})

it('reports the last line of a program that exits, and does not save it', async () => {
  const corpus = mkdtempSync(join(tmpdir(), 'lightcone-'))
  onTestFinished(() => rmSync(corpus, { recursive: true }))
  const code = `http.createServer(() => { console.error('key', 'hunter' + 2); process.exit(1) }).listen(80)`
  const { error } = await fail(code, { corpus, save: true })
  expect(error.message).toMatch(/restartAfter\), exited with 1: key hunter2/)
  const [file] = readdirSync(corpus, { recursive: true }).filter((name) => name.endsWith('.json'))
  const saved = readFileSync(join(corpus, file), 'utf8')
  expect(saved).toContain('"messageDigest"')
  expect(saved).not.toMatch(/exited with|hunter/)
})

it('escapes control characters in the output and the error of a crash at start-up', async () => {
  const { error } = await fail(String.raw`log('out\x1b[2J'); throw new Error('thrown\x1b[2J')`)
  expect(error.message).toMatch(/thrown.*before any request.*stdout: out/s)
  expect(error.message).not.toContain('\x1b')
})
