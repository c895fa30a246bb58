// 0.10.0 had three runtime faults for early timers. The files in `folder` were written by that
// release, and each must keep its run.

import { cpSync, readdirSync, readFileSync } from 'node:fs'
import { describe, expect, onTestFinished, test } from 'vitest'
import { BuiltCommand } from '../front-ends/cli/built-command.ts'
import { listHashes, runInlineTests } from '../front-ends/cli/inline-project.ts'

const folder = 'test/released/059eb116a/timers'
const read = (name: string) => readFileSync(`${folder}/${name}`, 'utf8')
const readLines = (name: string) => read(name).trim().split('\n')

/** Creates a project with the recorded program, and these recorded folders. */
function createProject(...folders: string[]): BuiltCommand {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  project.write('ticker.js', read('ticker.js.txt'))
  for (const name of folders) cpSync(`${folder}/${name}`, `${project.folder}/${name}`, { recursive: true })
  return project
}

const runTests = (project: BuiltCommand) =>
  runInlineTests(project, 'timers.test.ts', read('timers.test.ts.txt'))

describe('the early timers of 059eb116a', { tags: 'slow' }, () => {
  test('saved inline failures replay with their hashes', () => {
    const stderr = runTests(createProject('__failures__'))
    expect(listHashes(stderr)).toEqual(readLines('saved-hashes.txt'))
    for (const title of readdirSync(`${folder}/__failures__/timers.test.ts`))
      expect(stderr).toMatch(new RegExp(`saved failure.*${title}.*\\.json.* fails`, 'i'))
  })

  test.for([
    ['tokens', 'saved-hashes.txt'],
    ['plans', 'plan-hashes.txt'],
  ] as const)('inline %s give the same runs', ([kind, hashes]) => {
    const project = createProject()
    project.write(`${kind}.json`, read(`inline-${kind}.json`))
    const stderr = runTests(project)
    expect(listHashes(stderr)).toEqual(readLines(hashes))
    expect(stderr).not.toContain('Only its shrunk plan')
  })

  test("a scenario's saved failure and token are reproduced", async () => {
    const project = createProject('corpus', 'scenarios')
    const { out } = await project.run(['corpus', 'list', '--json'])
    expect(JSON.parse(out).outcome).toBe('reproduced')
    // A replay that diverges exits with 3.
    expect((await project.run(['replay', read('token.txt').trim()])).code).toBe(1)
  })
})
