// The commands that run one test, under each test runner.

import vm from 'node:vm'
import { packageRunner, quoteShellArgument, toOperand } from '../shell-command.ts'
import { formatPath, isFile } from './project.ts'

export interface TestSelection {
  readonly runner: 'vitest' | 'jest' | 'mocha' | 'node'
  /** Its path or, if that is unknown, its name. */
  readonly file: string
  /** Without the names of its suites. By default, all tests of the file run. */
  readonly name: string | undefined
  /** Those of Node.js or mocha, such as a loader. */
  readonly flags?: readonly string[]
  /** Those of a plain script. */
  readonly args?: readonly string[]
}

const filterFlags = { vitest: '-t', jest: '-t', mocha: '--grep', node: '--test-name-pattern' }

/** Lists the words of the command. vitest takes a part of a path, and Jest a path or a pattern. */
export function listTestCommand(test: TestSelection): string[] {
  const { runner, file, name, flags = [], args = [] } = test
  const path = toOperand(isFile(file) ? formatPath(file) : file)
  const filter = name ? [filterFlags[runner], toPattern(name)] : []
  if (runner === 'node') return ['node', ...flags, ...filter, path, ...args]
  if (runner === 'mocha') return [packageRunner, 'mocha', path, ...flags, ...filter]
  if (runner === 'vitest') return [packageRunner, 'vitest', 'run', path, ...filter]
  const files = isFile(file) ? ['--runTestsByPath', path] : [toPattern(file)]
  return [packageRunner, 'jest', ...files, ...filter]
}

/** Jest runs ES modules only if Node.js has this flag. */
export function getRunnerVariables(runner: TestSelection['runner']): Record<string, string> {
  const needsFlag = runner === 'jest' && 'SourceTextModule' in vm
  return needsFlag ? { NODE_OPTIONS: '--experimental-vm-modules' } : {}
}

/**
 * Returns a regular expression for the text. It escapes with brackets, because shells differ about
 * backslashes. A command line parser would take `-x` for an option, and turn `1e3` into 1000.
 */
function toPattern(text: string): string {
  const isMisread = text.startsWith('-') || !Number.isNaN(Number(text))
  return [...text]
    .map((character, index) => {
      if (character < ' ') return `[\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}]`
      if ('\\^'.includes(character)) return `[\\${character}]`
      const isSpecial = '$.*+?()[{|'.includes(character) || (index === 0 && isMisread)
      return isSpecial ? `[${character}]` : character
    })
    .join('')
}

/** Formats a command with environment variables that apply to it alone. */
export function formatWithVariables(
  variables: Readonly<Record<string, string>>,
  words: readonly string[],
): string {
  const entries = Object.entries(variables)
  const command = words.map((word) => quoteShellArgument(word)).join(' ')
  if (process.platform !== 'win32')
    return [
      ...entries.map(([name, value]) => `${name}=${quoteShellArgument(value)}`),
      command,
    ].join(' ')
  return [
    ...entries.map(([name, value]) => `$env:${name}='${value.replaceAll("'", "''")}'`),
    command,
    ...entries.map(([name]) => `$env:${name}=''`),
  ].join('; ')
}
