import { readdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { courseFiles, solution } from '../../learn/grading/counting-course.ts'
import { BuiltCommand } from '../built-command.ts'

const command = new BuiltCommand()
afterAll(() => command.remove())

for (const [path, text] of Object.entries(courseFiles)) command.write(`course/${path}`, text)
const course = ['--course', 'course']
const volatile = solution.replace("persistent: ['count'],", '')
const read = (path: string) => command.read(path).toString()

describe('a course with a lab', { tags: 'slow' }, () => {
  it('gives every student a row, whatever the others hand in', { tags: 'posix' }, async () => {
    command.write('class/=ann/small/count.ts', `\uFEFF${solution.replaceAll('\n', '\r\n')}`)
    command.write('class/=ann/labs/counter/index.ts', "export * from './lib/server.js'")
    command.write('class/=ann/labs/counter/lib/server.ts', solution)
    command.write('class/ben "b"/labs/counter/index.ts', volatile)
    command.write('class/ben "b"/progress.json', 'damaged')
    command.write('class/cam/small/count.ts', 'for (;;) {}')
    command.write('class/cam/labs/counter/index.ts', ' '.repeat(1_000_001))
    command.write('class/dee/small/notes.txt', '')
    const reference = join(command.folder, 'course/small/count/solution.ts')
    symlinkSync(reference, join(command.folder, 'class/dee/small/count.ts'))

    const files = ['--csv', 'grades.csv', '--junit', 'grades.xml']
    const { code, out, err } = await command.run(['grade', 'class', ...course, ...files])
    expect(err).toContain('Warning: dee: cannot read small/count.ts')
    expect(err).toContain('Warning: =ann: labs/counter may be a copy')
    expect([code, out]).toEqual([1, expect.stringMatching(/ben "b" +0\/1 +30\/100 +30\/101/)])
    expect(read('grades.csv').split('\r\n')).toEqual([
      '\uFEFF"student","points","maximum","small/count","labs/counter A","labs/counter B"',
      `"'=ann",101,101,1,30,70`,
      '"ben ""b""",30,101,0,30,0',
      '"cam",0,101,0,0,0',
      '"dee",0,101,0,0,0',
      '',
    ])
    expect(read('grades.xml')).toContain('tests="12" failures="8"')
  })

  it('grades a class whose answers and other files are nested too deeply, or too large', async () => {
    const deep = solution + '{'.repeat(10_000)
    command.write('deep/ann/labs/counter/index.ts', solution)
    command.write('deep/ann/labs/counter/unused.ts', deep)
    command.write('deep/ann/labs/counter/bundle.js', ' '.repeat(1_000_001))
    command.write('deep/ben/small/count.ts', deep)
    command.write('deep/ben/labs/counter/index.ts', `console.log(1${'+1'.repeat(50_000)})`)
    const { code, out } = await command.run(['grade', 'deep', ...course])
    expect(out).toMatch(/small\/count .*nested more than 200 levels/)
    expect([code, out]).toEqual([1, expect.stringMatching(/ann .* 100\/101\nben .* 0\/101/)])
  })

  it('names --only if a student has answered what the site offers', async () => {
    command.write('from-site/small/count.ts', solution)
    const grade = async (...more: string[]) =>
      (await command.run(['grade', 'from-site', ...course, ...more])).out
    expect(await grade()).toMatch(/1\/101\n\n.*--only site/)
    expect(await grade('--only', 'site')).toMatch(/from-site +1\/1\n$/)
  })

  it('writes the results of one lab for Gradescope', async () => {
    command.write('submission/index.ts', volatile)
    const options = [
      '--only',
      'counter',
      '--salt',
      'TOPSECRET',
      '--json',
      '--gradescope',
      'results.json',
    ]
    const { out, err } = await command.run(['grade', 'submission', ...course, ...options])
    expect(`${out}${err}${read('results.json')}`).not.toContain('TOPSECRET')
    expect(JSON.parse(read('results.json'))).toMatchObject({
      score: 30,
      tests: [
        { name: 'labs/counter A', score: 30, max_score: 30 },
        { score: 0, max_score: 70, output: expect.stringMatching(/private tests:\n.*\d/) },
      ],
    })
  })

  it('shows its progress in a pipe', async () => {
    // The command's clock advances by minutes whenever it is read.
    command.write(
      'fast-clock.cjs',
      "let time = Date.now()\nif (process.argv.includes('grade')) Date.now = () => (time += 300_000)",
    )
    command.write('piped/count.ts', solution)
    const { code, out, err } = await command.runInNewProcess(
      ['grade', 'piped', ...course, '--only', 'count'],
      { env: { NODE_OPTIONS: '--require ./fast-clock.cjs' }, keepsProgress: true },
    )
    expect(err).toMatch(/^lightcone: 0 of 1 answers graded \[\d+ s\]$/m)
    expect([code, out]).toEqual([0, expect.not.stringContaining('lightcone: ')])
  })

  it('stops without grades if the sandbox cannot start', async () => {
    command.write('missing-node.cjs', "process.execPath = 'missing-node'")
    const { code, err } = await command.runInNewProcess(
      ['grade', 'class', ...course, '--csv', 'none.csv'],
      { env: { NODE_OPTIONS: '--require ./missing-node.cjs' } },
    )
    expect(err).toContain('Could not start the process in which answers are graded')
    expect(code).toBe(64)
    expect(readdirSync(command.folder)).not.toContain('none.csv')
  })

  it.each([
    ['cannot be loaded', "throw new Error('broken')\nexport default {}"],
    ['rejects its own solution', "export default { grade() { throw new Error('broken') } }"],
  ])('stops without grades if a judge %s', async (_, judge) => {
    for (const [path, text] of Object.entries({ ...courseFiles, 'small/count/judge.ts': judge }))
      command.write(`broken/${path}`, text)
    command.write('alone/count.ts', solution)
    const options = ['--course', 'broken', '--only', 'count', '--csv', 'none.csv']
    const { code, err } = await command.run(['grade', 'alone', ...options])
    expect([code, err]).toEqual([64, expect.stringMatching(/judge of small\/count .*broken/)])
    expect(readdirSync(command.folder)).not.toContain('none.csv')
  })

  it('gives an empty submission no points on Gradescope', async () => {
    command.write('empty/notes.txt', '')
    const { code } = await command.run(['grade', 'empty', ...course, '--gradescope', 'zero.json'])
    expect([code, JSON.parse(read('zero.json')).score]).toEqual([1, 0])
  })

  describe('the result for Gradescope', () => {
    const grade = async (folder: string, options: string[] = [], env = {}) => {
      const args = ['grade', folder, ...course, '--gradescope', `${folder}.json`, ...options]
      const { code, err } = await command.runInNewProcess(args, { env })
      return { code, err, ...JSON.parse(read(`${folder}.json`)) }
    }

    it('counts answers in several folders, and warns only the teacher of a copy', async () => {
      command.write('split/task1/count.ts', solution)
      command.write('split/task2/counter/index.ts', solution)
      const { code, score, output, err } = await grade('split')
      expect([code, score, output]).toEqual([0, 101, undefined])
      expect(err).toContain('may be a copy')
    })

    it('names the files that are not graded', async () => {
      command.write('renamed/my-count.ts', solution)
      command.write('renamed/work.rar', '')
      const { output } = await grade('renamed', ['--only', 'count'])
      expect(output).toMatch(/^Warning: .*work\.rar.*my-count\.ts/s)
    })

    it('has the points of a lab with a very long expression', async () => {
      command.write('deep/index.ts', solution)
      command.write('deep/unused.ts', `export const sum = ${'1 + '.repeat(10_000)}1`)
      expect(await grade('deep', ['--only', 'counter'])).toMatchObject({ code: 0, score: 100 })
    })

    it.each([
      ['absent', [], 'is not there'],
      ['unknown', ['--only', 'nothing'], 'nothing'],
      ['misspelt', ['--slat'], '--slat'],
    ])(
      'has the error, and no earlier score, if an argument is %s',
      async (folder, options, text) => {
        command.write(`${folder}.json`, '{ "score": 101 }')
        const output = expect.stringContaining(text)
        expect(await grade(folder, options)).toMatchObject({ code: 64, score: 0, output })
      },
    )

    /** Runs `action` in the grader, just before it starts its nth sandbox. */
    const gradeDisturbed = (folder: string, nth: number, action: string, jobs = '1') => {
      command.write(`${folder}/count.ts`, solution)
      command.write(`${folder}/counter/index.ts`, solution)
      command.write(`${folder}/work.rar`, '')
      command.write(
        `${folder}.cjs`,
        `const processes = require('node:child_process')
        const { spawn } = processes
        let count = 0
        processes.spawn = (...args) => {
          if (++count === ${nth}) ${action}
          return spawn(...args)
        }`,
      )
      return grade(folder, ['--jobs', jobs], { NODE_OPTIONS: `--require ./${folder}.cjs` })
    }

    // The first sandbox lists the lab's parts, the second compiles, and the third grades the exercise.
    it.each([
      ['SIGKILL', 1, 0],
      ['SIGKILL', 4, 1],
      ['SIGTERM', 4, 1],
      ['SIGINT', 4, 1],
    ])(
      'has the points so far after %s at sandbox %i',
      { tags: 'posix' },
      async (signal, nth, score) => {
        const result = await gradeDisturbed(
          `${signal}-${nth}`,
          nth,
          `process.kill(process.pid, '${signal}')`,
        )
        expect(result).toMatchObject({
          score,
          output: expect.stringMatching(/stopped.*work\.rar/s),
        })
        expect(JSON.stringify(result.tests)).not.toContain('Not submitted')
      },
    )

    it.each([2, 3])('keeps the error of sandbox %i when another finishes later', async (nth) => {
      const result = await gradeDisturbed(`failed-${nth}`, nth, "args[0] = 'missing-node'", '2')
      const output = expect.stringContaining('Could not start')
      expect(result).toMatchObject({ code: 64, score: 0, output })
    })
  })

  it('exports a copy without solutions, which grades by part and writes a report', async () => {
    expect(await command.run(['learn', ...course, '--export', 'copy'])).toMatchObject({ code: 0 })
    const paths = readdirSync(join(command.folder, 'copy'), { recursive: true, encoding: 'utf8' })
    for (const path of paths.filter((name) => /^(?!dist).*\./.test(name)))
      expect(read(`copy/${path}`)).not.toMatch(/count \+= 1|count\+\+|The secret/)

    const learn = ['learn', 'counter', '--course', 'copy', '--folder', 'mine']
    expect((await command.run(learn)).out).toMatch(/Count the pings.*Points: 0 of 100/s)
    // The report must allow the same imports as the grader.
    const imports = "import { ms } from 'lightcone'\nexport const delay = ms(1)\n"
    command.write('mine/labs/counter/index.ts', `${imports}${volatile}`)
    expect(await command.run([...learn, '--part', 'A'])).toMatchObject({ code: 0 })
    expect(JSON.parse(read('mine/progress.json')).done).toEqual([])
    expect(await command.run([...learn, '--part', 'Z'])).toMatchObject({ code: 64 })
    const { code, out } = await command.run([...learn, '--report', 'run.html'])
    expect([code, out]).toEqual([1, expect.stringMatching(/HTML report: \S+\n\s*$/)])
    expect(out).toMatch(/The handout: mine.labs.counter.README\.md/)
    expect(out).not.toContain('Count the pings')
    expect(read('run.html')).toContain('counts')
  })
})
