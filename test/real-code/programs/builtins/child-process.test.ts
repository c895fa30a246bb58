import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { scenario, seconds, simulate } from '../../../../src/engine.ts'
import { program } from '../../../../src/entries/host.ts'
import { listEmitted } from '../../../simulator/kernel/emitted-diagnostics.ts'
import { inlineProgram, runProgram, writeProject } from '../inline-programs.ts'

/** Returns a program that runs the code in an installed package. */
function writePackage(code: string): string {
  const root = writeProject({
    'package.json': '{}',
    'node_modules/tools/index.js': `const children = require('child_process'); ${code}`,
    'main.js': `require('tools')`,
  })
  return join(root, 'main.js')
}

it('a package that looks for a tool at start-up finds none, as in Node', { tags: 'posix' }, () => {
  const file = writePackage(`
    const log = ({ message, code, syscall, path }) => console.log(message, code, syscall, path)
    log(children.spawnSync('missing-tool').error)
    try { children.execFileSync('missing-tool') } catch (error) { log(error) }
    children.spawn('missing-tool').on('error', log).on('close', (code) => {
      console.log(code)
      require('util').promisify(children.execFile)('missing-tool', ['-v']).catch(log)
    })`)
  const real = execFileSync(process.execPath, [file], { encoding: 'utf8', env: {} })
    .trim()
    .split('\n')
  expect(real).toHaveLength(5)
  expect(listEmitted(() => expect(runProgram(file)).toEqual(real))).toContain(
    'not-simulated:child_process',
  )
})

const probe = `new (require('inspector').Session)()`

it('a package that catches the refusal of an API at start-up goes on, with a warning', () => {
  const file = writePackage(`try { ${probe} } catch { console.log('falls back') }`)
  const emitted = listEmitted(() => expect(runProgram(file)).toEqual(['falls back']))
  expect(emitted).toEqual(['not-simulated:inspector'])
})

it.each([
  ['only a listener gets the exception', `process.on('uncaughtException', () => {}); ${probe}`],
  [
    'only a listener gets the rejection',
    `process.on('unhandledRejection', () => {}); Promise.resolve().then(() => ${probe})`,
  ],
  ['it wraps the error', `try { ${probe} } catch (cause) { throw new Error('no', { cause }) }`],
  ['it logs and exits', `try { ${probe} } catch (error) { console.error(error); process.exit(1) }`],
  [
    'start-up is over',
    `require('net').createServer(() => { try { ${probe} } catch {} }).listen(1); require('net').connect(1)`,
  ],
])("a package's probe is refused if %s", (_, code) => {
  expect(() => runProgram(writePackage(code))).toThrow(
    expect.objectContaining({ code: 'unsupported-feature' }),
  )
})

it.each([
  ['the program dies of the exception', `children.execSync('git log')`],
  ['nothing handles the error event', `children.spawn('git')`],
  ['it would run Node', `children.exec(process.execPath + ' worker.js', () => {})`],
  [
    'the program has accepted a connection',
    `require('net').createServer(() => children.exec('convert', () => {})).listen(1); require('net').connect(1)`,
  ],
])("a package's child process is refused if %s", (_, code) => {
  expect(() => runProgram(writePackage(code))).toThrow(
    expect.objectContaining({ code: 'unsupported-feature' }),
  )
})

it.each([
  [
    'TCP',
    `net.createServer((socket) => socket.write('job')).listen(1)`,
    `setTimeout(() => require('net').connect(1, 'queue').on('data', work), 100)`,
  ],
  [
    'UDP',
    `setTimeout(() => require('dgram').createSocket('udp4').send('job', 1, 'worker'), 100)`,
    `require('dgram').createSocket('udp4').on('message', work).bind(1)`,
  ],
])("a package's child process is refused in a worker that got a job by %s", (_, send, receive) => {
  const file = writePackage(`const work = () => children.exec('convert', () => {}); ${receive}`)
  const nodes = { queue: inlineProgram(send), worker: program(file) }
  expect(() =>
    simulate(scenario({ title: 'Jobs', nodes, until: seconds(1) }), { seed: 1 }),
  ).toThrow(
    expect.objectContaining({
      code: 'unsupported-feature',
      message: expect.stringContaining("if 'convert' is optional"),
    }),
  )
})
