import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import * as fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { type FailureRecord, failureFormat } from '../../../src/failures/replay/failure-record.ts'
import { summarizeMessage } from '../../../src/failures/replay/message-summary.ts'
import { emptySchedule } from '../../../src/failures/schedules/schedule.ts'
import {
  corpusPath,
  isReplacedBy,
  listDuplicates,
  readCorpus,
  removeFailure,
  saveFailure,
} from '../../../src/platform/corpus/corpus.ts'
import { UsageError } from '../../../src/simulator/kernel/errors.ts'

const failure: FailureRecord = {
  format: failureFormat,
  engine: '0.1.0',
  scenario: 'raft/votes-forgotten',
  property: 'election safety (§5.2)',
  hash: '0123456789abcdef',
  plan: { seed: '17', faults: [], conditions: [], operations: {} },
}

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lightcone-corpus-'))
})
afterEach(() => rmSync(folder, { recursive: true }))

describe('the corpus', () => {
  it('round-trips a failure under a path of scenario, property and hash', () => {
    const { path, isNew } = saveFailure(folder, failure)
    expect(isNew).toBe(true)
    expect(relative(folder, path)).toBe(
      join('raft', 'votes-forgotten', 'election-safety-5-2-01234567.json'),
    )
    expect(readCorpus(folder)).toEqual({ saved: [{ path, failure }], unreadable: [] })
  })

  it('saves the same failure once, and leaves the file as it is', () => {
    const { path } = saveFailure(folder, failure)
    const text = readFileSync(path, 'utf8')
    expect(saveFailure(folder, { ...failure, ...summarizeMessage('in other words') })).toEqual({
      path,
      isNew: false,
    })
    expect(readFileSync(path, 'utf8')).toBe(text)
    expect(readdirSync(folder, { recursive: true })).toHaveLength(3)
  })

  it('reports a corrupt or newer file and leaves it unchanged', () => {
    saveFailure(folder, failure)
    writeFileSync(join(folder, 'broken.json'), '{"format": ')
    writeFileSync(join(folder, 'newer.json'), '{"format": "lightcone-failure/99"}')
    writeFileSync(join(folder, 'notes.txt'), 'no failure')
    const { saved, unreadable } = readCorpus(folder)
    expect(saved).toHaveLength(1)
    expect(unreadable.map(({ path }) => relative(folder, path))).toEqual([
      'broken.json',
      'newer.json',
    ])
    expect(unreadable[1]!.reason).toMatch(/needs a newer lightcone, and is left as it is/)
    expect(existsSync(join(folder, 'newer.json'))).toBe(true)
  })

  it.each([
    ['UTF-8 with a byte order mark', (text: string) => Buffer.from(`\uFEFF${text}`)],
    ['UTF-16LE', (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
    ['UTF-16BE', (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
    ['a CRLF checkout', (text: string) => Buffer.from(text.replaceAll('\n', '\r\n'))],
  ])('reads a failure in %s', (_encoding, encode) => {
    const { path } = saveFailure(folder, failure)
    writeFileSync(path, encode(readFileSync(path, 'utf8')))
    expect(readCorpus(folder)).toEqual({ saved: [{ path, failure }], unreadable: [] })
  })

  it('points to a merge conflict', () => {
    const { path } = saveFailure(folder, failure)
    writeFileSync(path, readFileSync(path, 'utf8').replace('\n', '\n<<<<<<< HEAD\n'))
    expect(readCorpus(folder).unreadable[0]!.reason).toMatch(
      /marker in line 2\. Resolve the conflict/,
    )
  })

  it('does not use a temporary file that another thread of this process may hold', () => {
    mkdirSync(`${corpusPath(folder, failure)}.${process.pid}.unfinished`, { recursive: true })
    expect(saveFailure(folder, failure).isNew).toBe(true)
  })

  it('has a path that Windows can create for a scenario on another drive', () => {
    expect(corpusPath('corpus', { ...failure, scenario: 'D:/a/lock' })).toMatch(
      /^corpus.D_.a.lock.election/,
    )
  })

  it('is empty where there is no folder, and refuses a file in its place', () => {
    expect(readCorpus(join(folder, 'none'))).toEqual({ saved: [], unreadable: [] })
    writeFileSync(join(folder, 'file'), '')
    expect(() => readCorpus(join(folder, 'file'))).toThrow(UsageError)
  })

  it('removes a failure', () => {
    mkdirSync(join(folder, 'raft'))
    const { path } = saveFailure(folder, failure)
    removeFailure(path)
    expect(readCorpus(folder).saved).toEqual([])
  })

  it('never saves outside of its folder', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.constantFrom('..', '.', '', 'raft', '...'), { minLength: 1 }),
        fc.string(),
        (parts, property) => {
          const path = corpusPath('corpus', { ...failure, scenario: parts.join('/'), property })
          expect(path.split('/')[0]).toBe('corpus')
          expect(path.split('/')).not.toContain('..')
        },
      ),
    )
  })
})

describe('failures with the same trace hash', () => {
  const otherPlan = { ...failure.plan, seed: '18' }
  const withRoute = (name: string): FailureRecord => ({
    ...failure,
    schedule: {
      ...emptySchedule,
      milestones: [{ from: 'a', to: 'b', name, nth: 1, phase: 'reply', at: 0 }],
    },
  })
  const withError = (message: string) => ({
    ...failure,
    property: 'no-crash',
    ...summarizeMessage(message),
  })

  it.each([
    ['routes', withRoute],
    ['errors', withError],
  ])('are each saved once if their %s differ', (_, create) => {
    const records = ['a', 'b', 'c'].map(create)
    for (const isNew of [true, false])
      for (const record of records) expect(saveFailure(folder, record).isNew).toBe(isNew)
    expect(readCorpus(folder).saved).toHaveLength(3)
  })

  it('are saved beside a damaged file', () => {
    const { path } = saveFailure(folder, failure)
    writeFileSync(path, '{')
    saveFailure(folder, failure)
    expect(readCorpus(folder)).toMatchObject({ saved: [{ failure }], unreadable: [{ path }] })
  })

  it.each([
    ['equal files', [failure, failure, failure], ['1.json', '2.json']],
    ['a copy without the schedule', [failure, withRoute('a')], ['0.json']],
    ['a copy without the original', [failure, { ...failure, original: otherPlan }], ['0.json']],
    ['different plans', [failure, { ...failure, plan: otherPlan }], []],
    ['different routes', ['a', 'b'].map(withRoute), []],
    ['different errors', ['a', 'b'].map(withError), []],
  ])('are duplicates only if nothing is lost: %s', (_, records, expected) => {
    for (const [index, record] of records.entries())
      writeFileSync(join(folder, `${index}.json`), JSON.stringify(record))
    const duplicates = listDuplicates(readCorpus(folder).saved)
    expect(duplicates.map(({ path }) => relative(folder, path))).toEqual(expected)
  })

  // This needs a real link, which Wine lacks.
  it('are not duplicates if one links to the other', { tags: 'posix' }, () => {
    const { path } = saveFailure(join(folder, 'real'), failure)
    const link = join(folder, 'link')
    symlinkSync(join(folder, 'real'), link, 'junction')
    const linked = { path: corpusPath(link, failure), failure }
    expect(listDuplicates([linked, { path, failure }])).toEqual([])
    const copy = { path: saveFailure(join(folder, 'copy'), failure).path, failure }
    expect(listDuplicates([linked, copy, { path, failure }])).toEqual([copy])
  })

  it('replace only the failure whose plan was saved as their original', () => {
    const records = [failure, { ...failure, hash: 'b', plan: otherPlan }]
    const replaced = records.map((record) => {
      const plan = { ...record.plan, until: 1 }
      const shrunk = saveFailure(folder, { ...record, hash: 'c', plan, original: record.plan })
      return isReplacedBy(saveFailure(folder, record).path, shrunk.path)
    })
    expect(replaced).toEqual([true, false])
  })
})
