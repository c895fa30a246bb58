import { expect, it, onTestFinished } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { extractFiles, readManual } from './pages.ts'

it('the recipe for a contest finds a mistake of Paxos', { tags: 'slow' }, async () => {
  const page = readManual().find(({ path }) => path === 'docs/search-rules.md')!
  const { text } = extractFiles(page).find(({ name }) => name === 'contested.ts')!
  const command = new BuiltCommand()
  onTestFinished(() => command.remove())
  command.write('correct.ts', text)
  command.write(
    'buggy.ts',
    text.replace('paxos()', "paxos({ bug: 'takes-the-first-accepted-value' })"),
  )
  const run = (file: string) =>
    command.run(`run ${file} --seeds 300 --jobs 1 --no-corpus`.split(' '))
  expect(await run('correct.ts')).toMatchObject({ code: 0 })
  expect(await run('buggy.ts')).toMatchObject({
    code: 1,
    out: expect.stringContaining("'agreement'"),
  })
})
