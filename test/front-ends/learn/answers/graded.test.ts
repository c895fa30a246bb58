import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { readCourse } from '../../../../src/front-ends/learn/grading/course-folder.ts'
import { useGrader } from '../../../course/exercise-suite.ts'
import { courseFiles, solution } from '../grading/counting-course.ts'
import { findMarkedLine, throwingAnswers } from '../grading/throwing-answers.ts'

const folder = mkdtempSync(join(tmpdir(), 'lightcone-course-'))
afterAll(() => rmSync(folder, { recursive: true }))
for (const [path, text] of Object.entries(courseFiles)) {
  mkdirSync(dirname(join(folder, path)), { recursive: true })
  writeFileSync(join(folder, path), text)
}
const [exercise, lab] = readCourse(folder).exercises
const grader = useGrader()

describe('the feedback names the line of an answer that throws', { tags: 'slow' }, () => {
  it.each(throwingAnswers)('$name', async ({ source, expected }) => {
    const inLab = { 'index.ts': "export * from './server.ts'", 'server.ts': source }
    for (const [target, files, options, file] of [
      [exercise, { 'index.ts': source }, {}, 'count.ts'],
      [exercise, { 'index.ts': source }, { effort: 0 }, 'count.ts'],
      [lab, inLab, { part: 'A' }, 'server.ts'],
    ] as const) {
      const { passed, found, run } = (await grader.grade(target, files, options)).verdict
      expect(passed).toBe(false)
      // While a lab loads, the entry file's import is the caller.
      const direct = found.replace(' (called from index.ts:1)', '')
      expect(direct).toContain(expected(findMarkedLine(file, source)))
      expect([found, ...(run?.story ?? [])].join('\n')).not.toMatch(/property|no-crash|\.js:/)
    }
  })

  it('or loops for ever, with what it has printed there', async () => {
    const source = solution.replace('state.unused = 0', "console.log('in'); for (;;); // here")
    const { verdict, printed } = await grader.grade(exercise, { 'index.ts': source })
    expect(verdict.found).toContain(`It was stopped at ${findMarkedLine('count.ts', source)}.`)
    expect(printed).toEqual(['in'])
  })
})

describe('the lines that an answer prints', { tags: 'slow' }, () => {
  /** Passes the first test, and fails the second, whose third ping goes to `b`. */
  const createWrongAnswer = (code: string) =>
    solution.replace('state.unused = 0', `${code}; if (ctx.self === 'b') state.count = 7`)
  const grade = (source: string, options = {}, target = exercise) =>
    grader.grade(target, { 'index.ts': source }, options)
  const counting = createWrongAnswer('console.log(ctx.self, state.count)')

  it.each([
    ['an exercise', exercise, {}],
    ['a lab', lab, { part: 'A' }],
  ])('are those of the run that %s shows, at their steps', async (_, target, options) => {
    const { verdict, printed } = await grade(counting, options, target)
    expect(printed).toEqual([])
    expect(verdict.run!.printed).toEqual(['a 1', 'a 2', 'b 1'])
    const story = verdict.run!.story.join('\n')
    expect(story).toMatch(/b gets ping[^>]*count: 0 → 7.*\n +> b 1\n/)
    expect(story.match(/> .*\b[ab]:? ?[ab]? \d$/gm)).toHaveLength(3)
  })

  it('are those of the failing run if it is not explained', async () => {
    const { verdict } = await grade(counting, { effort: 0 })
    expect(verdict.run!.printed).toEqual(['a 1', 'a 2', 'b 1'])
  })

  it('end with the last of a step, after a count of those that are cut', async () => {
    const code = "if (ctx.self === 'b') for (let i = 1; i <= 250; i++) console.log(i)"
    const { story } = (await grade(createWrongAnswer(code))).verdict.run!
    const lines = story.map((line) => line.trim()).filter((line) => line.startsWith('>'))
    expect([lines.length, lines[0], lines[1], lines.at(-1)]).toEqual([
      101,
      '> … 150 earlier lines not shown',
      '> 151',
      '> 250',
    ])
  })

  it('show a start that does nothing else', async () => {
    const source = createWrongAnswer('').replace('on: {', "boot: () => console.log('up'), on: {")
    expect((await grade(source)).verdict.run!.story.join('\n')).toMatch(
      /b starts \(\S+\.ts:\d+\)\n +> up\n/,
    )
  })

  it('appear once if they are printed as the answer loads', async () => {
    const { verdict, printed } = await grade(`console.log('loaded')\n${counting}`)
    expect(printed).toEqual(['loaded'])
    expect(verdict.run!.story.join()).not.toContain('loaded')
  })

  it('are those of the last run that prints any if the answer passes', async () => {
    const code = 'if (ctx.now < 200_000) console.log(ctx.self, state.count)'
    const { printed } = await grade(solution.replace('state.unused = 0', code))
    expect(printed).toEqual([
      expect.stringMatching(/^… \d+ earlier lines not shown$/),
      'a 1',
      'a 2',
    ])
  })

  it('may hold any value', async () => {
    const values = "undefined, 1n, new Map([[1, NaN]]), cycle, { get x() { throw 1 } }, '\\x1b[2J'"
    const source = `const cycle = {}; cycle.self = cycle; console.log(${values})\n${solution}`
    const { verdict, printed } = await grade(source)
    expect(verdict.passed).toBe(true)
    expect(printed).toEqual([
      expect.stringMatching(/^undefined 1n Map \{1 => NaN\} \{self: .*\[2J$/),
    ])
    expect(printed[0]).not.toContain('\x1b')
  })

  it('are only counted once there are very many', async () => {
    // A value counts in full, although its line is cut.
    const code = "for (let i = 0; i < 100; i++) console.log('x'.repeat(100_000))"
    const { printed } = await grade(solution.replace('state.unused = 0', code))
    expect(printed[0]).toMatch(/^x{2000}…$/)
    expect(printed.at(-1)).toMatch(/^… [\d,]+ later lines not shown$/)
  })
})
