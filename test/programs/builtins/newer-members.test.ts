import { expect, it } from 'vitest'
import { runProgram, writeTempFile } from '../inline-programs.ts'

const run = (code: string, nodeVersion = '26.15.0') =>
  runProgram(writeTempFile(code), { nodeVersion })

it.for([
  ['crypto.subtle.getPublicKey', 'crypto.subtle.getPublicKey'],
  ['Response#textStream', "new Response('').textStream"],
  ['http.IncomingMessage#signal', "new (require('http').IncomingMessage)().signal"],
  ['fs.Stats#mtimeInstant', "require('fs').statSync('.').mtimeInstant"],
])('%s is refused on Node 26, and missing on Node 20', ([name, member]) => {
  expect(() => run(`${member}()`)).toThrow(`got ${name};`)
  expect(run(`console.log(typeof ${member})`, '20.19.0')).toEqual(['undefined'])
})

it('a program may assign its own signal to a request', () => {
  const code = `const request = new (require('http').IncomingMessage)()
    request.signal = 1
    console.log(request.signal)`
  expect(run(code)).toEqual(['1'])
})

it('a newer algorithm is refused on Node 26, and unknown on Node 20', () => {
  const code =
    "crypto.subtle.digest('SHA3-256', Buffer.alloc(1)).catch(({ name }) => console.log(name))"
  expect(() => run(code)).toThrow('got SHA3-256 in crypto.subtle;')
  expect(run(code, '20.19.0')).toEqual(['NotSupportedError'])
})

it.for([
  ['zlib.ZipFile.openSync', "require('zlib').ZipFile.openSync('a')"],
  ['worker_threads.locks.request', "require('worker_threads').locks.request('a')"],
  ['process.addUncaughtExceptionCaptureCallback', 'process.addUncaughtExceptionCaptureCallback()'],
  ['process.report.writeReport', 'process.report.writeReport()'],
])('%s is refused by name', ([name, code]) => expect(() => run(code!)).toThrow(`got ${name};`))

it('randomUUIDv7 has the virtual time, and follows the seed', () => {
  const code = "setTimeout(() => console.log(require('crypto').randomUUIDv7()), 255)"
  expect(run(code)).toEqual([expect.stringMatching(/^01941f29-7cff-7\w{3}-[89ab]\w{3}-\w{12}$/)])
  expect(run(code)).toEqual(run(code))
})

it('a rejection that is marked as handled ends no process', () => {
  expect(run("require('util').markPromiseAsHandled(Promise.reject(1))")).toEqual([])
})

it('Database of node:sqlite is DatabaseSync', () => {
  const code = `const { Database, DatabaseSync, Statement } = require('node:sqlite')
    console.log(Database === DatabaseSync, new Database('a').prepare('select 1') instanceof Statement)`
  expect(run(code)).toEqual(['true true'])
})
