import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { removeEarlierSolutions } from '../../src/front-ends/learn/publishing/student-copy.ts'
import { BuiltCommand } from '../front-ends/cli/built-command.ts'
import { exercises } from './exercise-suite.ts'

const squeeze = (code: string) => code.replace(/[\s;]/g, '').replace(/["`]/g, "'")

/** Returns the lines of code that a solution adds to the starter code, except trivial ones. */
function listSecretLines(start: object, solution: object): string[] {
  const given = squeeze(Object.values(start).join())
  return Object.values(solution)
    .flatMap((text) => text.split('\n').map(squeeze))
    .filter((line) => line.length >= 24 && !/^(?:\/|\*|import)/.test(line) && !given.includes(line))
}

it('keeps the imports of each starter when it removes earlier solutions', () => {
  const listImports = ({ start }) =>
    Object.values(start)
      .join()
      .match(/^import [^']*/gm)
  expect(removeEarlierSolutions(exercises).map(listImports)).toEqual(exercises.map(listImports))
})

describe('the student copy of the built-in course', { tags: 'slow' }, () => {
  let command: BuiltCommand
  let output: string
  const texts = new Map<string, string>()
  beforeAll(async () => {
    command = new BuiltCommand()
    output = (await command.run(['learn', '--export', 'copy'])).out
    const folder = join(command.folder, 'copy')
    for (const path of readdirSync(folder, { recursive: true, encoding: 'utf8' }))
      if (statSync(join(folder, path)).isFile() && !path.includes('typescript'))
        texts.set(path.replaceAll('\\', '/'), squeeze(readFileSync(join(folder, path), 'utf8')))
  }, 600_000)
  afterAll(() => command.remove())

  it('has no solution in any file', () => {
    const leaks: string[] = []
    for (const { name, start, solutions, isLab } of exercises) {
      const lines = listSecretLines(start, solutions[0].files)
      for (const [path, text] of texts) {
        const count = lines.filter((line) => text.includes(line)).length
        const isStarter = path.endsWith('/start.ts')
        // A few lines of a lab, or one of a starter, may be common idioms.
        const countMax = isLab ? lines.length / 20 : isStarter ? Math.min(1, lines.length / 2) : 0
        if (count > countMax) leaks.push(`${name} in ${path}`)
      }
    }
    expect(leaks).toEqual([])
    expect(output).not.toContain('starter code')
  })

  it("passes a later exercise once the student's earlier answers are copied in", async () => {
    const read = (name: string) =>
      exercises.find((exercise) => exercise.name === name)!.markedSolution!
    let answer = command.read('copy/raft/figure-8/start.ts').toString()
    const regions = [...answer.matchAll(/<([a-z-]+)>\n *\/\/ TODO: copy your answer to (\S+)/g)]
    expect(regions).toHaveLength(6)
    for (const [, region, name] of [...regions, ['', 'current-term', 'raft/figure-8']]) {
      const pattern = new RegExp(`// <${region}>[^]*// </${region}>`)
      answer = answer.replace(pattern, pattern.exec(read(name))![0])
    }
    command.write('lightcone-course/raft/figure-8.ts', answer)
    expect((await command.run(['learn', 'figure-8', '--course', 'copy'])).code).toBe(0)
  })

  it('lists every exercise', () => {
    expect(texts.get('course.md')!.match(/-\[/g)).toHaveLength(exercises.length)
  })

  it('has the command, but no source maps', () => {
    expect([...texts.keys()]).toContain('dist/cli/main.js')
    expect([...texts.keys()].filter((path) => path.endsWith('.map'))).toEqual([])
  })

  it('can be limited to some exercises', async () => {
    const { out } = await command.run(['learn', 'figure-8,labs/raft', '--export', 'some'])
    expect(out).not.toContain('starter code')
    expect(command.read('some/course.md').toString().match(/^- \[/gm)).toHaveLength(2)
  })
})
