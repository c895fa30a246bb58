import { execFileSync } from 'node:child_process'
import { builtinModules } from 'node:module'
import { expect, it } from 'vitest'
import { emptyFolder, runProgram, writeTempFile } from '../inline-programs.ts'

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

/**
 * Prints the methods of objects, with the inherited ones and those with a well-known symbol. The
 * classes of many of these objects are not exported.
 */
const listMethods = `
  const [events, fs, http, http2, readline, stream, timers, zlib] =
    'events fs http http2 readline stream timers/promises zlib'.split(' ').map(require)
  const isPublic = (key) => typeof key === 'symbol'
    ? Symbol[key.description?.slice('Symbol.'.length)] === key
    : !/^(_|constructor$)/.test(key)
  function list(name, object) {
    for (let owner = object; owner && owner !== Object.prototype; owner = Object.getPrototypeOf(owner))
      for (const key of Reflect.ownKeys(owner).filter(isPublic))
        if (process.argv[2] !== 'real' || (owner !== object && typeof Object.getOwnPropertyDescriptor(owner, key).value === 'function'))
          console.log(name + '#' + String(key))
  }
  for (const name of ${JSON.stringify(names)})
    for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(require(name))))
      if (/^[A-Z][a-z]/.test(key) && value?.prototype)
        if (value.name === 'refusal') console.log(name + '.' + key, 'refused')
        else list(name + '.' + key, Object.create(value.prototype))
  fs.promises.open('file', 'w').then((FileHandle) => {
    const objects = {
      FileHandle,
      FSWatcher: fs.watch('.'),
      StatWatcher: fs.watchFile('file', () => {}),
      Timeout: setTimeout(() => {}),
      Immediate: setImmediate(() => {}),
      Http2Server: http2.createServer(),
      Statement: new (require('node:sqlite').DatabaseSync)(':memory:').prepare('select 1'),
      'events.on': events.on(new events(), 'a'),
      setInterval: timers.setInterval(1),
      AsyncGenerator: (async function* () {})(),
      performance,
    }
    for (const [name, object] of Object.entries(objects)) list(name, object)
    FileHandle.close()
    objects.FSWatcher.close()
    fs.unwatchFile('file')
  })`

it('every method of an object is emulated or refused, also if its key is a symbol', {
  tags: 'slow',
}, () => {
  const file = writeTempFile(listMethods)
  const options = { cwd: emptyFolder(), encoding: 'utf8', stdio: 'pipe' } as const
  const real = execFileSync(process.execPath, [file, 'real'], options).trim().split(/\r?\n/)
  // Node.js does not document these.
  const internal = ['FileHandle#getAsyncId', 'FSWatcher#start', 'StatWatcher#start']
  const emulated = new Set([...runProgram(file), ...internal])
  expect(real).toContain('http.Server#Symbol(Symbol.asyncDispose)')
  expect(real).toContain('FileHandle#readableWebStream')
  expect(
    real.filter((line) => !emulated.has(line) && !emulated.has(`${line.split('#')[0]} refused`)),
  ).toEqual([])
})
