import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { runProgram, writeTempFile } from '../inline-programs.ts'

const run = (code: string) => runProgram(writeTempFile(code))

it.for([
  ['crypto.subtle.getPublicKey', 'crypto.subtle.getPublicKey'],
  ['Response#textStream', "new Response('').textStream"],
])('%s is refused', ([name, member]) => {
  expect(() => run(`${member}()`)).toThrow(`got ${name};`)
})

it("a message's signal is aborted when Node's is", { tags: 'slow' }, () => {
  const code = `const http = require('http')
    const { once } = require('events')
    const { text } = require('stream/consumers')
    const agent = new http.Agent({ keepAlive: true })
    const server = http.createServer().listen(0, '127.0.0.1', async () => {
      for (const isEarly of [true, false])
        for (const ending of ['complete', 'request', 'response']) {
          const options = { host: '127.0.0.1', port: server.address().port, agent }
          const outgoing = http.get(options).on('error', () => {})
          const [request, reply] = await once(server, 'request')
          await text(request)
          reply.write('a')
          const [response] = await once(outgoing, 'response')
          const messages = [request, response.on('error', () => {})]
          const closings = messages.map(({ socket }) => new Promise((done) => socket.on('close', done)))
          if (isEarly) console.log(messages.map(({ signal }) => signal.aborted).join())
          if (ending === 'complete') {
            reply.end()
            await text(response)
            agent.destroy()
          } else (ending === 'request' ? outgoing : reply).destroy()
          await Promise.all(closings)
          console.log(ending, messages.map(({ signal }) => signal.aborted).join())
        }
      server.close()
    })`
  const real = execFileSync(process.execPath, ['--eval', code], { encoding: 'utf8' })
  expect(real).toContain('complete false,false\nfalse,false\nrequest true,true')
  expect(run(code)).toEqual(real.trimEnd().split(/\r?\n/))
})

it('a program may assign its own signal to a request', () => {
  const code = `const request = new (require('http').IncomingMessage)()
    request.signal = 1
    console.log(request.signal)`
  expect(run(code)).toEqual(['1'])
})

it('an algorithm that is not emulated is refused', () => {
  const code =
    "crypto.subtle.digest('SHA3-256', Buffer.alloc(1)).catch(({ name }) => console.log(name))"
  expect(() => run(code)).toThrow('got SHA3-256 in crypto.subtle;')
})

it.for([
  ['zlib.ZipFile.openSync', "require('zlib').ZipFile.openSync('a')"],
  ['worker_threads.locks.request', "require('worker_threads').locks.request('a')"],
  ['navigator.locks.request', "navigator.locks.request('a')"],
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

it.for(['statement.close()', 'statement[Symbol.dispose]()', 'db.close()'])(
  '%s ends an unfinished iterator, which releases its lock and saves its commit',
  (ending) => {
    const code = `const { Database } = require('node:sqlite')
      const other = new Database('a')
      other.exec('create table t (n); insert into t values (1), (2)')
      function abandon(sql) {
        const db = new Database('a'), statement = db.prepare(sql)
        statement.iterate().next()
        ${ending}
      }
      abandon('select n from t')
      other.exec('delete from t where n = 1')
      abandon('insert into t values (3), (4) returning n')
      require('fs').copyFileSync('a', 'b')
      console.log(new Database('b').prepare('select group_concat(n) as list from t').get().list)`
    expect(run(code)).toEqual(['2,3,4'])
  },
)
