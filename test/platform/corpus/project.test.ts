import { resolve, win32 } from 'node:path'
import { expect, it } from 'vitest'
import {
  formatPath,
  getNameWithin,
  restoreLetterCase,
} from '../../../src/platform/corpus/project.ts'

it.each([
  ['D:\\a\\scenarios\\raft\\lock.ts', 'raft/lock'],
  ['d:\\a\\scenarios\\lock.mjs', 'lock'],
  ['D:\\a\\lock.ts', null],
  ['C:\\a\\scenarios\\lock.ts', null],
  ['\\\\server\\share\\lock.ts', null],
])('within D:\\a\\scenarios, %s is named %s', (path, name) => {
  expect(getNameWithin('D:\\a\\scenarios', path, win32)).toBe(name)
})

it.each([
  ['SCENARIOS/Raft/LEADER-crashes.TS', 'scenarios/raft/leader-crashes.ts'],
  ['readme.md', 'README.md'],
  ['Docs/Absent.md', 'docs/Absent.md'],
  ['Absent/Absent.md', 'Absent/Absent.md'],
])('the path %s is stored as %s', (typed, stored) => {
  expect(formatPath(restoreLetterCase(resolve(typed)))).toBe(stored)
})
