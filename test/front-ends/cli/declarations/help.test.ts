import { readFileSync } from 'node:fs'
import { Command } from 'commander'
import { describe, expect, it } from 'vitest'
import { REFERENCE_PAGE, updateReference } from '../../../../scripts/command-reference.ts'
import { getCommandPath, getExamples } from '../../../../src/front-ends/cli/declarations/help.ts'
import { declareProgram } from '../../../../src/front-ends/cli/declarations/program.ts'

const withDescendants = (command: Command): Command[] => [
  command,
  ...command.commands.flatMap(withDescendants),
]
const createCommands = () => withDescendants(declareProgram(new Command()))

describe.each(createCommands().map((command) => [getCommandPath(command), command] as const))(
  'the help of lightcone %s',
  (_path, command) => {
    it('fits 80 columns, also in a wider terminal', () => {
      command.configureOutput({ getOutHelpWidth: () => 200 })
      const lines = command.helpInformation().split('\n')
      expect(lines.filter((line) => line.length > 80)).toEqual([])
    })

    it('has examples that parse', () => {
      expect(getExamples(command)).not.toEqual([])
      for (const example of getExamples(command)) {
        const commands = createCommands()
        for (const each of commands) {
          each.configureOutput({ writeOut: () => undefined })
          if (each.commands.length === 0) each.action(() => undefined)
        }
        const words = example.match(/"[^"]*"|\S+/g)!.slice(1)
        const parse = () => commands[0]!.parse(words, { from: 'user' })
        if (words[0] === 'help') expect(parse).toThrow(expect.objectContaining({ exitCode: 0 }))
        else parse()
      }
    })
  },
)

it('every command is listed under a task', () => {
  expect(createCommands()[0]!.helpInformation()).not.toContain('Other commands')
})

it('the common commands, and the common flags of run, come first', () => {
  const listNames = (path: string, pattern: RegExp, count: number) => {
    const command = createCommands().find((each) => getCommandPath(each) === path)!
    return command.helpInformation().match(pattern)!.slice(0, count).join(' ')
  }
  expect(listNames('', /(?<=^ {2})[a-z-]+(?= {2})/gm, 9)).toBe(
    'demo new run explain replay verify play learn grade',
  )
  expect(listNames('run', /(?<=^ {2})--[a-z-]+/gm, 7)).toBe(
    '--seeds --seed --param --for --jobs --report --json',
  )
})

it('the reference in the manual is current (npm run docs:commands)', () => {
  const page = readFileSync(REFERENCE_PAGE, 'utf8')
  expect(page).toBe(updateReference(page))
})
