import { afterAll, expect, it } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { extractFiles, readManual } from './pages.ts'

const command = new BuiltCommand()
afterAll(() => command.remove())

const examples = readManual().flatMap((page) =>
  extractFiles(page)
    .filter(({ text }) => text.includes('SwarmTest('))
    .map((file) => {
      const claim = new RegExp(`run ${file.name}\` violates \`(.*?)\``).exec(page.text)
      return { ...file, property: claim?.[1] }
    }),
)

it.for(examples)(
  '$name has the result that its page states',
  { tags: 'slow' },
  async ({ name, text, property }) => {
    command.write(name, text)
    // Only a guided run finds the store's stale read.
    const runs = text.includes('storeSwarmTest') ? [] : ['--seeds', '10', '--strategy', 'random']
    const { out } = await command.run(['run', name, ...runs, '--jobs', '1', '--no-corpus'])
    expect(out).toContain(property ? `'${property}' does not hold` : '✓')
  },
)
