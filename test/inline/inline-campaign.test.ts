import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../cli/built-command.ts'
import { builtPackage } from '../cli/built-package.ts'

describe('work that is unfinished at the end of a run', { tags: 'slow' }, () => {
  let command: BuiltCommand
  /** The title and the warnings of each test in `unfinished-work.mjs`. */
  let results: { title: string; warnings: string }[]

  beforeAll(() => {
    command = new BuiltCommand()
    command.link('node_modules/lightcone', builtPackage())
    command.link('node_modules/vitest', 'node_modules/vitest')
    command.write('work.test.mjs', readFileSync('test/inline/unfinished-work.mjs', 'utf8'))
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [resolve('node_modules/vitest/vitest.mjs'), 'run', '--reporter=verbose'],
      { cwd: command.folder, encoding: 'utf8', env: { ...process.env, NO_COLOR: '1' } },
    )
    expect(status, stderr).toBe(0)
    const blocks = stderr.split(/stderr \| work.test.mjs(?: > )?/)
    results = [...stdout.matchAll(/✓ work.test.mjs > (.+?)(?: \d+ms)?$/gm)].map(([, title]) => ({
      title: title!,
      warnings: [
        ...blocks
          .filter((block) => block.startsWith(`${title}\n`))
          .map((block) => block.slice(title!.length).trim()),
        ...stderr.split('\n').filter((line) => line.startsWith(`Warning: in '${title}'`)),
      ].join('\n'),
    }))
  })

  afterAll(() => command.remove())

  const late = String.raw`^Warning: in '.*', the check at work.test.mjs:\d+ runs only after the test has ended`

  it.for<[string, string, string]>([
    ['is reported if its check passes', 'late', `${late}.* leads to it.$`],
    ['is reported with its failure', 'failing', `${late}.* With seed 1 it would fail: .*1.*2.*$`],
    ['is reported if it is a sleep', 'sleep', 'sim.sleep was not awaited'],
    ['is reported if it still runs at the limit', 'endless', 'dropped before it had finished'],
    ['is not reported in a correct program', 'silent', '^$'],
  ])('%s', ([, group, pattern]) => {
    const selected = results.filter(({ title }) => title.startsWith(`${group}:`))
    expect(selected).not.toEqual([])
    for (const { title, warnings } of selected) expect(warnings, title).toMatch(new RegExp(pattern))
  })
})
