import { Command } from 'commander'
import { getCommandPath, getExamples } from '../src/front-ends/cli/declarations/help.ts'
import { declareProgram } from '../src/front-ends/cli/declarations/program.ts'
import { formatTable } from './markdown-table.ts'

export const REFERENCE_PAGE = 'docs/command-line.md'

const MARKER = '<!-- The rest of this page is generated: npm run docs:commands -->\n'

const SHARING_COMMANDS_MIN = 3

type Row = [term: string, description: string]

/** Returns the page with everything after its marker generated from the commands. */
export function updateReference(page: string): string {
  const end = page.indexOf(MARKER)
  if (end === -1) throw new Error(`Expected ${REFERENCE_PAGE} to contain ${MARKER}`)
  const commands = listCommands(declareProgram(new Command()))
  const rowsByCommand = commands.map(listRows)
  const shared = findSharedRows(rowsByCommand)
  const sections = [
    '## Commands',
    formatOverview(commands),
    '### Shared options',
    'These mean the same in every command that lists them.',
    formatTable(['Option', 'Description'], shared),
    ...commands.flatMap((command, index) => formatCommand(command, rowsByCommand[index]!, shared)),
  ]
  return `${page.slice(0, end)}${MARKER}\n${sections.join('\n\n')}\n`
}

/** All commands below `parent`, in the order of its help. */
function listCommands(parent: Command): Command[] {
  return parent
    .createHelp()
    .visibleCommands(parent)
    .filter((command) => command.name() !== 'help')
    .flatMap((command) => [command, ...listCommands(command)])
}

function formatOverview(commands: readonly Command[]): string {
  const tasks = new Set(commands.map((command) => command.helpGroup()).filter(Boolean))
  return formatTable(
    ['Task', 'Commands'],
    [...tasks].map((task) => [
      task.replace(/:$/, ''),
      commands
        .filter((command) => command.helpGroup() === task)
        .map((command) => `[\`${command.name()}\`](#${command.name()})`)
        .join(', '),
    ]),
  )
}

function listRows(command: Command): Row[] {
  const help = command.createHelp()
  const toRow = (term: string, text: string): Row => [`\`${term}\``, text.replaceAll('<', '\\<')]
  return [
    ...help
      .visibleArguments(command)
      .map((argument) => toRow(help.argumentTerm(argument), help.argumentDescription(argument))),
    ...help
      .visibleOptions(command)
      .filter(({ long }) => long !== '--help')
      .map((option) => toRow(option.flags, help.optionDescription(option))),
  ]
}

const isSameRow = (one: Row, other: Row): boolean => one[0] === other[0] && one[1] === other[1]

/** The options that enough commands describe in the same words. */
function findSharedRows(rowsByCommand: readonly Row[][]): Row[] {
  const options = rowsByCommand.flat().filter(([term]) => term.startsWith('`--'))
  return options.filter((row) => {
    const copies = options.filter((other) => isSameRow(row, other))
    return copies[0] === row && copies.length >= SHARING_COMMANDS_MIN
  })
}

function formatCommand(command: Command, rows: readonly Row[], shared: readonly Row[]): string[] {
  const isShared = (row: Row) => shared.some((other) => isSameRow(row, other))
  const ownRows = rows.filter((row) => !isShared(row))
  const sharedFlags = rows.filter(isShared).map(([term]) => term.replace(/ .*`$/, '`'))
  return [
    `### ${getCommandPath(command)}`,
    `\`${command.createHelp().commandUsage(command)}\`: ${command.description()}.`,
    ['```sh', ...getExamples(command), '```'].join('\n'),
    ...(ownRows.length === 0 ? [] : [formatTable(['Argument or option', 'Description'], ownRows)]),
    ...(sharedFlags.length === 0 ? [] : [`[Shared](#shared-options): ${sharedFlags.join(', ')}.`]),
  ]
}
