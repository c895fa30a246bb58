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
