import { afterAll, expect, test } from 'vitest'
import { BuiltCommand } from './cli/built-command.ts'
import { commands, files, listKeyPaths } from './json-keys/commands.ts'
import released from './json-keys/released.json' with { type: 'json' }

// released.json holds the keys that the released build printed. Keys may be added, but a missing
// one breaks the programs that read the output, and the type checker cannot see that.

const command = new BuiltCommand()
for (const [path, text] of Object.entries(files)) command.write(path, text)
afterAll(() => command.remove())

async function checkKeys([line, file]: (typeof commands)[number]): Promise<void> {
  const { out } = await command.run(line.split(' '))
  const current = listKeyPaths(file === undefined ? out : command.read(file).toString())
  const expected = (released as Record<string, string[]>)[line]!
  expect(expected.filter((path) => !current.includes(path))).toEqual([])
}

const title = 'lightcone %s keeps its JSON keys'
const isSlow = ([line]: (typeof commands)[number]) => line.startsWith('grade')
test.for(commands.filter((entry) => !isSlow(entry)))(title, checkKeys)
test.for(commands.filter(isSlow))(title, { tags: 'slow' }, checkKeys)
