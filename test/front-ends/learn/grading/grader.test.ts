import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { readCourse } from '../../../../src/front-ends/learn/grading/course-folder.ts'
import { validateExercise } from '../../../../src/front-ends/learn/grading/course-validation.ts'
import { useGrader } from '../../../course/exercise-suite.ts'
import { courseFiles, solution } from './counting-course.ts'

const folder = mkdtempSync(join(tmpdir(), 'lightcone-course-'))
afterAll(() => rmSync(folder, { recursive: true }))
for (const [path, text] of Object.entries(courseFiles)) {
  mkdirSync(dirname(join(folder, path)), { recursive: true })
  writeFileSync(join(folder, path), text)
}
const [exercise, lab] = readCourse(folder).exercises
const grader = useGrader()

const grade = async (target, source: string, options = {}) =>
  (await grader.grade(target, { 'index.ts': source }, { effort: 0, ...options })).verdict
const withStatement = (code: string) => solution.replace('state.unused = 0', code)

describe('the grader', { tags: 'slow' }, () => {
  const reply = (count: string) => `ctx.reply({ type: 'pong', count: ${count} })`
  const handlers = (count: string) =>
    `defineNode('server', { initial: () => ({ shared }), on: { ping(state, _, ctx) { ${reply(count)} } } })`
  const program = `defineProgram('server', { initial: () => ({}), *run(_, ctx) {
    for (;;) ctx.replyTo((yield* ctx.receive()).caller, { type: 'pong', count: ++shared.count })
  } })`

  // Part A fails if two nodes share the variable, and part B passes if it survives a restart.
  it.each([
    ['a module variable', handlers('++shared.count')],
    ['a module variable in the initial state', handlers('++state.shared.count')],
    ['a module variable behind a wrapper function', `() => (${handlers('++shared.count')})()`],
    ['a module variable of a generator', program],
    ['globalThis', handlers('(globalThis.count = (globalThis.count ?? 0) + 1)')],
  ])('keeps %s private to a node, and loses it in a crash', async (_, server) => {
    const source = `import { defineNode, defineProgram } from 'lightcone'
      const shared = { count: 0 }
      export const server = ${server}`
    const { parts } = await grade(lab, source)
    expect(parts?.map(({ passed }) => passed)).toEqual([true, false])
  })

  it.each([
    ["import { raft as x } from 'lightcone'", "It imports 'raft'"],
    ["import { paxos as x } from 'lightcone/paxos'", "It imports 'paxos'"],
    ["import * as all from 'lightcone'\nconst x = all['ra' + 'ft']", "It imports 'raft'"],
    ['const x = lightconeModules.lightcone.raft', 'undefined'],
    ["import x from '../solution.ts'", "not one of the answer's files"],
  ])('refuses %s', async (line, message) => {
    expect(await grade(exercise, `${line}\nconsole.log(x.name)\n${solution}`)).toMatchObject({
      passed: false,
      found: expect.stringContaining(message),
    })
  })

  it.each([
    'while (true) try { state.count++ } catch {}',
    'const f = (n) => (n === 0 ? 1 : f(n - 1) + f(n - 1)); state.count = f(99)',
  ])('stops %s after a number of steps', async (code) => {
    const { passed, found } = await grade(exercise, withStatement(code))
    expect([passed, found]).toEqual([false, expect.stringContaining('200 million')])
  })

  it('counts steps without changing what the code does', async () => {
    const code = `const wrap = (a) => (b) => ({ sum: a + b, text: 'é€😀' })
      outer: for (const a of [1, 2]) for (const b of [3, 4]) if (b > 3) continue outer; else state.sum = wrap(a)(b).sum
      do state.sum--; while (state.sum > 3)
      if (state.sum !== 3) throw new Error(String(state.sum))`
    expect(await grade(exercise, withStatement(code))).toMatchObject({ passed: true })
  })

  it('provides TextEncoder, TextDecoder and structuredClone, which behave as in Node', async () => {
    const expression = `JSON.stringify([[...new TextEncoder().encode('aé€😀')],
      [1, 2, 3, 5, 8, 10].map((end) => new TextDecoder().decode(new TextEncoder().encode('aé€😀').slice(0, end))),
      [...structuredClone(new Map([[1, [2]]]))]])`
    const { printed } = await grader.grade(exercise, { 'index.ts': `console.log(${expression})` })
    expect(printed[0]).toBe(new Function(`return ${expression}`)())
  })

  it('draws UUIDs from the seed, other ones in each node and after a restart', async () => {
    // The first test restarts a node between two pings, and the second ends with another node.
    const draw = async (salt: string, failsAt = 'a') => {
      const code = `console.log(crypto.randomUUID()); if (ctx.self === '${failsAt}') state.count = 0`
      const files = { 'index.ts': withStatement(code) }
      return (await grader.grade(exercise, files, { salt, effort: 0 })).verdict.run!.printed!
    }
    const uuids = await draw('one')
    expect(uuids[0]).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/)
    expect(new Set(uuids).size).toBe(2)
    expect(new Set(await draw('one', 'b')).size).toBe(3)
    expect(await draw('one')).toEqual(uuids)
    expect(await draw('two')).not.toEqual(uuids)
  })

  it('refuses a UUID before a node has started, and lets an answer have its own crypto', async () => {
    const { found } = await grade(exercise, `console.log(crypto.randomUUID())\n${solution}`)
    expect(found).toContain('Call it in boot')
    const own = `const crypto = [1]\n${withStatement('crypto.push(2)')}`
    expect(await grade(exercise, own)).toMatchObject({ passed: true })
  })

  it('names a missing export', async () => {
    expect((await grade(exercise, '')).found).toBe("It does not export 'server'.")
  })

  it('reserves the client history for the grader in a lab', async () => {
    const { found } = await grade(lab, withStatement("ctx.invoke('read')"), { part: 'A' })
    expect(found).toContain('ctx.invoke is reserved')
  })

  it("summarizes a lab's failure with the lines of the student's handlers", async () => {
    const source = `import { defineNode } from 'lightcone'
      type Erased = number
      const shared = {}

      export const server = ${handlers('-1 as Erased')}`
    const { run } = await grade(lab, source, { part: 'A', effort: 1_000 })
    expect(run!.story).toContainEqual(expect.stringMatching(/ gets ping .*\(index\.ts:5\)$/))
  })

  it('names the file of a syntax error, and fails every part', async () => {
    const files = { 'index.ts': "export * from './b'", 'b.ts': '\nconst = 1' }
    const { parts } = (await grader.grade(lab, files)).verdict
    const failure = { passed: false, found: expect.stringMatching(/^b\.ts: .*line 2/) }
    expect(parts).toMatchObject([failure, failure])
  })

  it('links the files of a lab, also in a cycle', async () => {
    const files = {
      'index.ts': "export { server } from './lib/server.js'\nexport function one() { return 1 }",
      'lib/server.ts': `import { one } from '../index'\nconst { two } = require('./two.js')\n${withStatement('if (one() + 1 !== two) throw 0')}`,
      'lib/two.js': 'module.exports = { two: 2 }',
    }
    expect((await grader.grade(lab, files)).verdict).toMatchObject({ passed: true })
  })

  it('shortens feedback of any length', async () => {
    const { found } = await grade(exercise, "throw new Error('long '.repeat(1e6))")
    expect(found.length).toBeLessThan(101_000)
  })

  it('reports surviving mutants and too few sample answers', async () => {
    expect(await validateExercise(exercise, grader)).toEqual({
      problems: [],
      warnings: [
        expect.stringContaining('1 of the 5'),
        expect.stringContaining('1 of the 2'),
        expect.stringContaining('`remove state.unused = 0`'),
      ],
    })
  })

  it('reports a planted bug that its part accepts', async () => {
    expect((await validateExercise(lab, grader)).problems).toEqual([])
    const wrong = [{ ...lab.wrong[0], part: 'A' }]
    const { problems } = await validateExercise({ ...lab, wrong }, grader)
    expect(problems).toEqual([expect.stringContaining('accepts the wrong answer')])
  })
})
