import { describe, expect, it } from 'vitest'
import {
  countRows,
  formatKeys,
  formatScreen,
} from '../../src/front-ends/cli/output/lesson-screen.ts'
import { renderMarkdown } from '../../src/front-ends/cli/output/terminal-markdown.ts'
import { replaceRegions } from '../../src/front-ends/learn/grading/regions.ts'
import { findMarkedLine } from '../front-ends/learn/grading/throwing-answers.ts'
import { exercises, useGrader } from './exercise-suite.ts'

const grader = useGrader()

/** Grades an exercise's solution with other code in one region. */
async function grade(name: string, region: string, code: string) {
  const exercise = exercises.find((each) => each.name === name)!
  const source = replaceRegions(exercise.markedSolution, new Map([[region, code]]))
  const { verdict, printed } = await grader.grade(exercise, { 'index.ts': source })
  const location = findMarkedLine(`${name.split('/').at(-1)}.ts`, source)
  return { ...verdict, printed, location, story: verdict.run?.story.join('\n') ?? '' }
}

describe('the feedback of the course', { tags: 'slow' }, () => {
  it('names the line at which a handler throws', async () => {
    const code = 'for (const { n } of responses) value = n // here'
    const { found, location } = await grade('paxos/what-was-accepted', 'choose-value', code)
    expect(found).toMatch(
      new RegExp(`At ${location}, a handler of \\w+ \\(paxos\\) threw TypeError`),
    )
  })

  it('names the handler of the step that goes wrong without an exception', async () => {
    const { story } = await grade('paxos/what-was-accepted', 'choose-value', '')
    expect(story).toMatch(/◆ +\d+\. .* gets promise .*\s+\(what-was-accepted\.ts:62\)/)
  })

  it('names the handlers in a run that is listed step by step', async () => {
    const { story } = await grade('two-phase-commit/after-the-crash', 'recover-coordinator', '')
    expect(story).toMatch(/coordinator starts again: .* \(after-the-crash\.ts:\d+\)/)
  })

  it('names a plain function that throws, with the lines that it has printed in that run', async () => {
    const code = `let index = ring.findIndex(({ position }) => position >= positionOf(key))
console.log('from', index)
for (; list.length < replicas; index++)
  list.push(...[ring[index % ring.length].node].filter((node) => !list.includes(node))) // here`
    const { found, location, printed } = await grade(
      'ring/where-a-key-lives',
      'preference-list',
      code,
    )
    expect(found).toContain(`At ${location}, preferenceList threw TypeError`)
    expect(found).not.toMatch(/property|handler/)
    expect(printed).toEqual([expect.stringContaining('earlier lines not shown'), 'from -1'])
  })

  it('shows what a plain function prints in the failing run', async () => {
    const code = 'console.log(key)'
    const { found, story } = await grade('ring/where-a-key-lives', 'preference-list', code)
    expect(story.match(/> key \d+/g)).toEqual([`> ${/key \d+/.exec(found)![0]}`])
  })

  it('blames no property if a test cannot read a result', async () => {
    const { found } = await grade('ring/where-a-key-lives', 'preference-list', 'return null')
    expect(found).toContain('The test cannot read what your code has stored or returned (TypeError')
    expect(found).not.toContain('property')
  })

  it("names the line at which the student's own property throws", async () => {
    const code = `export default always('once', bank, (banks) =>
  banks[0].paid.length < 2, // here
)`
    const { found, location } = await grade('exactly-once/watch-the-bank', 'property', code)
    expect(found).toContain(`At ${location}, your code threw TypeError`)
  })

  it('shows a restart that does nothing, and counts equal timeouts', async () => {
    const { story } = await grade('two-phase-commit/after-the-crash', 'recover-coordinator', '')
    expect(story).toContain(
      'coordinator starts again: your code changes no field and sends nothing',
    )
    expect(story.match(/ann: timeout wait.*/g)).toEqual([expect.stringContaining('(10 times')])
    expect(story).toMatch(/gets decisionReq from ann.*\(20 times, also from bob, until/)
  })

  it('folds the replies to a storm of timeouts', async () => {
    const code = `while (!state.isWelcome)
  state.isWelcome = (yield* ctx.call('bob', { type: 'hello' }, 10)) !== null`
    const { story } = await grade('messages/a-lost-message', 'ask', code)
    expect(story.split('\n').length).toBeLessThan(12)
    expect(story).toMatch(/times out after 10 µs \(100 times.*replies: 0 → 1.*replies: 100 → 101/s)
  })
})

it('a terminal of 100 × 30 has room for each hint beside the longest verdict', () => {
  const size = { columns: 100, rows: 30 }
  const headlines = ['type error', 'verdict'].map((word) => ({
    color: 'red' as const,
    text: `${word} `.repeat(1_000),
  }))
  const prompt = `A notice\n${formatKeys(Array(9).fill('k some action'), size.columns)}`
  for (const hint of exercises.flatMap(({ text }) => text.hints)) {
    const screen = { body: '', status: '', hint: renderMarkdown(hint), headlines, prompt }
    expect(countRows(formatScreen(screen, size), size.columns), hint).toBeLessThan(size.rows)
  }
})
