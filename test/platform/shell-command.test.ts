import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { formatCommand, quoteShellArgument } from '../../src/platform/shell-command.ts'

it('a shell parses a formatted command back into its arguments', { tags: 'posix' }, () => {
  const words = [
    'raft/leader-crashes',
    "a client's",
    'two words',
    '\'$HOME\' `x` \\ "y"',
    '#1',
    'n1~2',
    '~',
    'é',
    '*',
    '@a,b',
    '50% lost!',
    '',
  ]
  const text = formatCommand(...words).replace('npx lightcone', "printf '%s\\n'")
  expect(execFileSync('sh', ['-c', text], { encoding: 'utf8' })).toBe(`${words.join('\n')}\n`)
  expect(formatCommand('replay', 'raft/leader-crashes', '--seed', '1')).toBe(
    'npx lightcone replay raft/leader-crashes --seed 1',
  )
})

it.each([
  ['mutual exclusion', '"mutual exclusion"'],
  ["a client's", `"a client's"`],
  ['350,720', '"350,720"'],
  ['@scope/lock', '"@scope/lock"'],
  ['part-*.jsonl', '"part-*.jsonl"'],
  ['a & b', '"a & b"'],
])('%s is quoted in the one way that sh, cmd.exe and PowerShell share', (word, quoted) => {
  expect([quoteShellArgument(word, 'linux'), quoteShellArgument(word, 'win32')]).toEqual([
    quoted,
    quoted,
  ])
})

it.each([
  ['corpus\\lock\\safety-1.json', 'corpus/lock/safety-1.json'],
  ['C:\\My Project\\', '"C:/My Project/"'],
  ['..\\..', '../..'],
  ['A \\ B is empty', '"A \\ B is empty"'],
  ['says "no"!', '"says ""no""!"'],
  ["it's $5", "'it''s $5'"],
])('on Windows, %s becomes %s', (word, quoted) => {
  expect(quoteShellArgument(word, 'win32')).toBe(quoted)
})
