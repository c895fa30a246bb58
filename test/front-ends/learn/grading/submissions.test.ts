import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { strToU8, zipSync } from 'fflate'
import { afterAll, expect, it } from 'vitest'
import { readCourse } from '../../../../src/front-ends/learn/grading/course-folder.ts'
import { readSubmissions } from '../../../../src/front-ends/learn/grading/submissions.ts'
import { courseFiles } from './counting-course.ts'

const root = mkdtempSync(join(tmpdir(), 'lightcone-submissions-'))
afterAll(() => rmSync(root, { recursive: true }))

function write(files: Record<string, string | Uint8Array>): string {
  const folder = mkdtempSync(join(root, 'class-'))
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), content)
  }
  return folder
}

const course = readCourse(write(courseFiles))
const [exercise, lab] = course.exercises
const zip = (path: string) => zipSync({ [path]: strToU8('mine') })

function read(folder: string, only = exercise, options = {}) {
  const { submissions, strayFiles } = readSubmissions(folder, course, [only], options)
  const rows = submissions.map(({ student, answers, warnings }) => ({
    student,
    answer: answers.get(only)?.['index.ts'],
    warnings: warnings.join('\n'),
  }))
  return { rows, strayFiles }
}

it('finds an answer that is flat, nested, zipped or in a linked folder', () => {
  const folder = write({
    'again/count (1).ts': 'mine',
    'flat/Count.ts': 'mine',
    'inner/upload.zip': zip('work\\small\\count.ts'),
    'nested/homework/1/small/count.ts': 'mine',
    'starter/count.ts': 'mine',
    'starter/small/count.ts': exercise.start['index.ts'],
    'zipped.zip': zip('zipped/small/count.ts'),
  })
  symlinkSync(write({ 'small/count.ts': 'mine' }), join(folder, 'linked'), 'junction')
  const students = ['again', 'flat', 'inner', 'linked', 'nested', 'starter', 'zipped']
  expect(read(folder).rows).toEqual(
    students.map((student) => ({ student, answer: 'mine', warnings: '' })),
  )
})

// This test and the last need a real link, which Wine lacks.
it('names every student and file that it cannot grade', { tags: 'posix' }, () => {
  const folder = write({
    'ann/count.ts': 'first',
    'ann/old/count.ts': 'second',
    'ben/count copy.ts': 'mine',
    'cam.zip': 'not an archive',
    'dee/work.tar.gz': '',
    'eve/notes.txt': '',
    'fay.rar': '',
  })
  symlinkSync(join(folder, 'ann'), join(folder, 'eve/small'), 'junction')
  const row = (student: string, warning: string, answer?: string) => ({
    student,
    answer,
    warnings: expect.stringContaining(warning),
  })
  expect(read(folder)).toEqual({
    rows: [
      row('ann', 'old/count.ts', 'first'),
      row('ben', 'count copy.ts'),
      row('cam', 'cannot read'),
      row('dee', 'work.tar.gz'),
      row('eve', 'link'),
    ],
    strayFiles: ['fay.rar'],
  })
})

it('names a misnamed answer first among the many files of a repository', () => {
  const built = Array.from({ length: 30 }, (_, index) => `dist/${index}.js`)
  const paths = [...built, 'lightcone-course/small/cuont.ts', 'mine.ts']
  const folder = write(Object.fromEntries(paths.map((path) => [path, ''])))
  const [{ warnings }] = read(folder, exercise, { expectsOne: true }).rows
  expect(warnings).toMatch(/: lightcone-course\/small\/cuont\.ts, mine\.ts, .* and 22 more/)
})

it('counts only the files that it reads towards a limit', { tags: 'slow' }, () => {
  const megabyte = new Uint8Array(1_000_000)
  const many = (folder: string) =>
    Object.fromEntries(
      Array.from({ length: 101 }, (_, index) => [`${folder}/${index}.js`, megabyte]),
    )
  const files = {
    'count.ts': strToU8('mine'),
    'demo.mp4': new Uint8Array(120_000_000),
    ...many('dist'),
  }
  const largeLab = {
    'count.ts': strToU8('mine'),
    'counter/index.ts': strToU8('mine'),
    ...many('counter'),
  }
  const folder = write({
    'ann.zip': zipSync(files, { level: 1 }),
    'ben.zip': zipSync(largeLab, { level: 1 }),
  })
  expect(read(folder).rows).toEqual(
    ['ann', 'ben'].map((student) => ({ student, answer: 'mine', warnings: '' })),
  )
  const [, ben] = readSubmissions(folder, course, course.exercises).submissions
  expect(String(ben.answers.get(lab))).toContain('100 MB')
})

it('does not take a class with a loose answer for one student', () => {
  const { rows, strayFiles } = read(write({ 'count.ts': 'loose', 'ann/count.ts': 'mine' }))
  expect([rows, strayFiles]).toMatchObject([[{ student: 'ann' }], ['count.ts']])
})

it('finds a lab in a folder of any name if it is graded alone', () => {
  const folder = write({ 'ann/lab3/index.ts': 'mine', 'ann/lab3/lib/a.ts': 'helper' })
  const [{ answers }] = readSubmissions(folder, course, [lab]).submissions
  expect(answers.get(lab)).toEqual({ 'index.ts': 'mine', 'lib/a.ts': 'helper' })
})

it("follows no link out of one student's upload", { tags: 'posix' }, () => {
  const folder = write({})
  symlinkSync(write({ 'small/count.ts': 'secret' }), join(folder, 'work'), 'junction')
  expect(read(folder, exercise, { expectsOne: true }).rows).toMatchObject([{ answer: undefined }])
})
