import { pathToFileURL } from 'node:url'
import { beforeAll, describe, expect, it } from 'vitest'
import { VitestProject } from '../vitest-project.ts'

const observerUrl = pathToFileURL('src/platform/corpus/region/module-reads.ts').href
const regionUrl = pathToFileURL('src/platform/corpus/region/region.ts').href

/** The body of a module, and the settings that it reads. */
const cases = [
  ['new Date(2025, 0, 15)', 'timeZone'],
  [`new Date('2025-01-15T00:00')`, 'timeZone'],
  [`Date.parse('Jan 15 2025')`, 'timeZone'],
  ['const read = () => new Date(0).getHours(); [0].map(read)', 'timeZone'],
  ['await 0; new Date(0).setDate(1)', 'timeZone'],
  ['class Day { static first = new Date(0).getDay() }', 'timeZone'],
  ['Temporal.Now.timeZoneId()', 'timeZone'],
  [`new Intl.DateTimeFormat('en-US')`, 'timeZone'],
  [`require('minified').readHour()`, 'timeZone'],
  [`require('./local.cjs')`, 'timeZone'],
  ['(1.5).toLocaleString()', 'locale'],
  [`'a'.localeCompare('b', 'default')`, 'locale'],
  ['navigator.language', 'locale'],
  ['String(new Date(0))', 'timeZone locale'],
  [
    `new Date('2025-01-15').getUTCHours() + Date.parse('2025-01-15T00:00Z') + new Date().getTime()`,
    '',
  ],
  [`new Date(0).toLocaleString('de-DE', { timeZone: 'UTC' })`, ''],
  [`require('reading')`, ''],
  ['export const later = () => new Date(2025, 0, 15)', ''],
  [`import { readRegion } from '${regionUrl}'; readRegion()`, ''],
] as const

describe('a module that loads', { tags: 'slow' }, () => {
  let reads: string[]

  beforeAll(() => {
    const project = new VitestProject()
    project.write('node_modules/reading/index.js', 'new Date(2025, 0, 15)')
    project.write(
      'node_modules/minified/index.js',
      'exports.readHour=()=>[0].map(function(t){return new Date(t).getHours()})',
    )
    project.write('local.cjs', 'new Date(2025, 0, 15)')
    const header = `const require = process.getBuiltinModule('module').createRequire(import.meta.url);\n`
    for (const [index, [body]] of cases.entries()) project.write(`${index}.mjs`, header + body)
    project.write(
      'main.mjs',
      `import { runInNewContext } from 'node:vm'
      import { findReadingModule, observeModuleReads } from '${observerUrl}'
      observeModuleReads()
      setImmediate(async () => {
        for (let index = 0; index < ${cases.length}; index++) {
          observeModuleReads(runInNewContext('globalThis'))
          const { later } = await import('./' + index + '.mjs')
          later?.()
          console.log(['timeZone', 'locale'].filter(findReadingModule).join(' '))
        }
      })`,
    )
    reads = project.runNode(['main.mjs']).stdout.split(/\r?\n/)
    return () => project.remove()
  })

  it.each(cases.map(([body, settings], index) => ({ body, settings, index })))(
    'reads $settings with $body',
    ({ settings, index }) => {
      expect(reads[index]).toBe(settings)
    },
  )
})
