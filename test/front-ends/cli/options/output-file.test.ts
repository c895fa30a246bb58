import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from 'vitest'
import { requireOutputFile } from '../../../../src/front-ends/cli/options/output-file.ts'
import { renderSweepHtml } from '../../../../src/front-ends/cli/pages/sweep-page.ts'
import { renderChartsSvg } from '../../../../src/simulator/metrics/chart.ts'
import { BuiltCommand } from '../built-command.ts'

const source = readFileSync('test/released/election.ts', 'utf8')
let command: BuiltCommand

beforeAll(() => {
  command = new BuiltCommand()
  command.write('election.ts', source)
  command.write('answers/messages/the-first-message.ts', 'export default {}')
  return () => command.remove()
})

describe('an existing file', () => {
  const formats = ['XML', 'CSV', 'Gradescope', 'checkpoint', 'part', 'export', 'report'] as const
  const listAccepting = (name: string, content: string | Buffer) => {
    const path = join(command.folder, name)
    writeFileSync(path, content)
    return formats.filter((format) => {
      try {
        requireOutputFile(path, '--out', format)
        return true
      } catch {
        return false
      }
    })
  }

  test.each([
    ['empty.ts', '', formats],
    ['truncated', '<?xml version="1.0"?>\n<testsu', ['XML']],
    ['undeclared.xml', '<!-- a -->\n<suites n="1">\n<suite/>\n</suites>\n', ['XML']],
    ['icon.svg', '<svg>\n<path/>\n</svg>\n', []],
    ['source.xml', source, []],
    ['utf-16.xml', Buffer.from('\uFEFF<suites/>\r\n', 'utf16le'), ['XML']],
    ['grades', '\uFEFF"student","points"\r\n"a, ""b""",1\r\n', ['CSV']],
    ['grades.csv', 'student;points\nann;1,5\n', ['CSV']],
    ['data.tsv', 'name\tage\nann\t20\n', []],
    ['names.CSV', 'ann\nben\n', ['CSV']],
    ['results', '\uFEFF{ "score": 1 }\n', ['Gradescope']],
    ['results.json', '{ "tests": [{ "score": 1 }] }', ['Gradescope']],
    ['package.json', '{ "name": "course", "private": true }\n', []],
    ['students.json', '[{ "name": "ann", "score": 1 }]', []],
    ['source.ts', source, []],
    ['source.csv', source, []],
    ['short.cjs', 'const a = f(1,2);\nconst b = f(3,4);\n', []],
    ['notes.txt', 'First, this\nThen, that\n', []],
    ['README.md', '<img src="a.png"/>\n\n# Title\n', []],
    ['centred.md', '<h1>A</h1>\n\n# Title\n\n<h1>B</h1>\n', []],
    ['dates.csv', 'export date,points\n', ['CSV']],
    ['layout.ejs', '<html><%= body %></html>\n', []],
    ['page.html', '<!DOCTYPE html>\n<html></html>\n', []],
    ['site.html', '<meta name="generator" content="lightcone learn --site, 0.11.0">', []],
    ['run.html', '<meta name="generator" content="lightcone 0.1.0">', ['report']],
    ['sweep.html', renderSweepHtml('No charts', [], ''), ['report']],
    ['charts.svg', renderChartsSvg([]), ['export']],
    ['crlf.mmd', 'sequenceDiagram\r\n  participant p0 as n1\r\n', ['export']],
    ['design.mmd', 'sequenceDiagram\n  participant Ann\n', []],
    ['history.edn', '{:type :invoke, :f :read, :value nil, :process 0}\n', []],
    ['history.jsonl', '{"index":0,"type":"invoke","f":"read"}\n', []],
    ['database.csv', 'SQLite format 3\0', []],
  ])('%s is replaced only by its own format', (name, content, expected) => {
    expect(listAccepting(name, content)).toEqual(expected)
  })

  const released = readdirSync('test/released', { recursive: true, encoding: 'utf8' })
  test.each(released.filter((path) => /checkpoint$|part-1/.test(path)))(
    '%s is recognized',
    (path) => {
      expect(listAccepting('released', readFileSync(`test/released/${path}`))).toEqual([
        path.endsWith('checkpoint') ? 'checkpoint' : 'part',
      ])
    },
  )
})

test.each([
  'verify election.ts --states 2 --checkpoint',
  'run election.ts --seeds 2 --reporter junit --output-file',
  'run election.ts --misspelt --reporter junit --output-file',
  'merge missing.jsonl --reporter junit --output-file',
  'run election.ts --seeds 2 --shard 1/2 --part',
  'run election.ts --for 1s --ledger',
  'run election.ts --seeds 2 --format jsonl --export',
  'grade answers --csv',
  'grade answers --junit',
  'grade missing --junit',
  'grade answers --gradescope',
])('%s leaves a source file as it is', async (line) => {
  command.write('mine.ts', source)
  const { code, err } = await command.run([...line.split(' '), 'mine.ts'])
  expect(`${command.read('mine.ts')}`).toBe(source)
  expect([code, err]).toEqual([64, expect.stringMatching(/mine\.ts|misspelt|missing/)])
})

test.each([
  ['grade answers --gradescope', 'class.json'],
  ['grade missing --gradescope', 'class.json'],
  ['replay election.ts --seed 1 --export', 'class.json'],
  ['explain election.ts --seed 1 --export', 'logo.svg'],
  ['sweep election.ts --vary size=3 --export', 'logo.svg'],
  ['sweep election.ts --vary size=3 --report', 'index.html'],
  ['run election.ts --seeds 2 --report', 'index.html'],
  ['replay election.ts --seed 1 --report', 'index.html'],
  ['explain election.ts --seed 1 --report', 'index.html'],
  ['learn --report', 'index.html'],
  ['ledger --report', 'index.html'],
  ['demo --no-open --report', 'index.html'],
])("%s leaves the user's %s as it is", { tags: 'slow' }, async (line, path) => {
  const text = { json: '{ "students": ["ann"] }', svg: '<svg/>', html: '<!doctype html>' }[
    path.split('.')[1]
  ]
  command.write(path, text)
  const { code, err } = await command.run([...line.split(' '), path])
  expect([code, `${command.read(path)}`]).toEqual([64, text])
  expect(err).toMatch(/holds something else|'missing'/)
})

test('a checkpoint is kept once another search replaces it', { tags: 'slow' }, async () => {
  const save = (...args: string[]) =>
    command.run(['verify', 'election.ts', '--jobs', '1', '--checkpoint', 'search', ...args])
  await save('--states', '20')
  await save('--states', '200', '--resume', './search')
  expect(existsSync(join(command.folder, 'search.previous'))).toBe(false)

  const large = command.read('search')
  expect((await save('--states', '2')).err).toContain('search.previous')
  expect(command.read('search.previous')).toEqual(large)
  expect(command.read('search')).not.toEqual(large)

  command.write('search.previous', source)
  expect((await save('--states', '2')).code).toBe(64)
  expect(`${command.read('search.previous')}`).toBe(source)
})
