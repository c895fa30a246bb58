import { execFileSync } from 'node:child_process'
import { builtinModules } from 'node:module'
import { expect, it } from 'vitest'
import { runProgram, writeTempFile } from '../inline-programs.ts'

/** Only the main functions of these are there to be refused, since loading them has side effects. */
const unloadable = /^(node:|_|domain|repl)/
const names = builtinModules.filter((name) => !unloadable.test(name))

/** Prints the type of each public member, and each method of the classes that are not refused. */
const listMembers = `
  const list = (path, owner, keys) => keys.filter((key) => !/^(_|k[A-Z]|(prototype|caller|arguments)$)/.test(key))
    .filter((key) => owner[key] != null).map((key) => [path + key, owner[key]])
  const inheritedKeys = (owner) => owner === null || owner === Object.prototype ? []
    : [...Object.getOwnPropertyNames(owner), ...inheritedKeys(Object.getPrototypeOf(owner))]
  const isReal = process.argv[2] === 'real'
  const getKeys = isReal ? Object.getOwnPropertyNames : inheritedKeys
  for (const name of ${JSON.stringify(names)}) {
    const exports = require(name)
    for (const [path, member] of list(name + '.', exports, getKeys(exports))) {
      console.log(path, typeof member)
      if (member.name === 'refusal') console.log(path, 'refused')
      const { prototype } = member
      for (const key of prototype ? getKeys(prototype) : [])
        if (!isReal || (!/^(_|constructor$)/.test(key) && typeof Object.getOwnPropertyDescriptor(prototype, key).value === 'function'))
          console.log(path + '#' + key)
    }
  }`

it('every member of a built-in module is emulated, or refused by its name', {
  tags: 'slow',
}, () => {
  const file = writeTempFile(listMembers)
  const real = execFileSync(process.execPath, [file, 'real'], { encoding: 'utf8', stdio: 'pipe' })
    .trim()
    .split(/\r?\n/)
  const emulated = new Set(runProgram(file))
  expect(real).toContain('module.globalPaths object')
  expect(real).toContain('net.Socket#setNoDelay')
  expect(
    real.filter((line) => !emulated.has(line) && !emulated.has(`${line.split('#')[0]} refused`)),
  ).toEqual([])
})
