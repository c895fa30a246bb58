import { spawnSync } from 'node:child_process'
import { pathToFileURL } from 'node:url'
import { Worker } from 'node:worker_threads'
import { describe, expect, it } from 'vitest'
import {
  readRegion,
  requireKnownRegion,
  withRegion,
} from '../../../../src/platform/corpus/region/region.ts'

const probesUrl = pathToFileURL('test/platform/corpus/region/probes.mjs').href
const regionUrl = pathToFileURL('src/platform/corpus/region/region.ts').href
const { probeDates, probeLocale } = await import(probesUrl)

describe.each([
  ['Europe/Berlin', 'de-DE'],
  ['America/St_Johns', 'sv-SE'],
  ['Pacific/Apia', 'tr-TR'],
])('in the region %s, %s', { tags: ['slow', 'posix'] }, (timeZone, locale) => {
  const region = { timeZone, locale }
  const imports = `const { probeDates, probeLocale } = await import('${probesUrl}')`
  const probe = '[...probeDates(), ...probeLocale()]'

  function probeRealProcess(): string[] {
    const env = { ...process.env, TZ: timeZone, LC_ALL: `${locale.replace('-', '_')}.UTF-8` }
    const args = ['--input-type=module', '-e', `${imports}; console.log(JSON.stringify(${probe}))`]
    return JSON.parse(spawnSync(process.execPath, args, { env, encoding: 'utf8' }).stdout)
  }

  it('code sees what a process sees there, and the machine’s settings afterwards', () => {
    const probeAll = (): string[] => [...probeDates(), ...probeLocale()]
    const [before, variable] = [probeAll(), process.env.TZ]
    expect(withRegion(region, probeAll)).toEqual(probeRealProcess())
    expect([probeAll(), process.env.TZ]).toEqual([before, variable])
  })

  it('so does code in a thread', async () => {
    const source = `(async () => {
      require('node:module').registerHooks(await import('${pathToFileURL('config/source-hooks.mjs')}'))
      ${imports}
      const { withRegion } = await import('${regionUrl}')
      const probe = () => ${probe}
      require('node:worker_threads').parentPort.postMessage(
        [probe(), withRegion(${JSON.stringify(region)}, probe), probe()])
    })()`
    const [before, during, after] = await new Promise<string[][]>((resolve, reject) =>
      new Worker(source, { eval: true }).once('message', resolve).once('error', reject),
    )
    expect(during).toEqual(probeRealProcess())
    expect(after).toEqual(before)
  })
})

it('an error restores the settings, also for a reference that code has kept', () => {
  const before = readRegion()
  let Format = Intl.NumberFormat
  const fail = () => {
    Format = Intl.NumberFormat
    throw new Error('planted')
  }
  expect(() => withRegion({ timeZone: 'Pacific/Chatham', locale: 'mi-NZ' }, fail)).toThrow(
    'planted',
  )
  expect(readRegion()).toEqual(before)
  expect(new Format().resolvedOptions().locale).toBe(before.locale)
})

it.each([
  [{ timeZone: 'Mars/Olympus' }, () => new Date(0).getHours()],
  [{ timeZone: 'Mars/Olympus' }, () => new Date(2025, 0)],
  [{ timeZone: 'Mars/Olympus' }, () => new Date(0).toLocaleString('en-US')],
  [{ timeZone: 'Mars/Olympus' }, () => Temporal.Now.timeZoneId()],
  [{ locale: 'tlh' }, () => navigator.language],
  [{ locale: 'tlh' }, () => 'a'.localeCompare('b')],
])('a pass in the unknown region %j is undecided only if it has read that', (region, read) => {
  const pass = (work: () => unknown) =>
    withRegion(region, () => {
      work()
      requireKnownRegion()
    })
  expect(() => pass(read)).toThrow('does not know')
  pass(() => [new Date('2025-01-01T00:00Z').getUTCHours(), (1).toLocaleString('en-US')])
})
