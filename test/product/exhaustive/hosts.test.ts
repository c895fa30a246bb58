// Hosts that pause or starve the process change no verdict.

import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { builtPackage } from '../../front-ends/cli/built-package.ts'

const project = new BuiltCommand()
project.link('node_modules/lightcone', builtPackage())
afterAll(() => project.remove())

const pauseMark = join(project.folder, 'paused')

/** Acts on a process at intervals, until that has ended. */
type Host = (pid: number, signal: (name: NodeJS.Signals) => void) => Promise<void>

function readStatus(pid: number): { isStopped: boolean; cpuMs: number } {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ')
  return { isStopped: fields[0] === 'T', cpuMs: 10 * (Number(fields[11]) + Number(fields[12])) }
}

/** Continues a process some time after it has stopped itself. */
function pauseFor(pauseMs: number): Host {
  rmSync(pauseMark, { force: true })
  return async (pid, signal) => {
    if (!readStatus(pid).isStopped) return
    await sleep(pauseMs)
    signal('SIGCONT')
  }
}

/** Gives a process a tenth of a core, as a container's quota does. */
function throttle(): Host {
  const start = Date.now()
  return async (pid, signal) =>
    signal(readStatus(pid).cpuMs > (Date.now() - start) / 10 ? 'SIGSTOP' : 'SIGCONT')
}

async function runOn(host: Host, args: readonly string[], env = {}) {
  const child = spawn(process.execPath, args, {
    cwd: project.folder,
    env: { ...process.env, ...env },
  })
  onTestFinished(() => {
    child.kill('SIGKILL')
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text))
  const closed = once(child, 'close')
  while (child.exitCode === null && child.signalCode === null) {
    await host(child.pid!, (name) => child.kill(name))
    await sleep(20)
  }
  await closed
  return { status: child.signalCode ?? child.exitCode, output }
}

const runCommand = (host: Host, line: string, env = {}) =>
  runOn(host, [project.main, ...line.split(' ')], env)

const prelude = `import { existsSync, writeFileSync } from 'node:fs'
import { always, defineNode, scenario } from 'lightcone'
function pauseOnce() {
  if (existsSync('paused')) return
  writeFileSync('paused', '')
  process.kill(process.pid, 'SIGSTOP')
}
function compute(rounds) {
  let digest = 1
  for (let round = 0; round < rounds; round++) digest = (Math.imul(digest, 48271) + round) | 0
  return digest
}`

function writeScenario(name: string, top: string, isRight: string): void {
  project.write(
    `${name}.mjs`,
    `${prelude}\n${top}
const node = defineNode('node', {
  initial: () => ({ isRight: true }),
  boot(state, ctx) { state.isRight = ${isRight} },
})
const holds = [always('right', node, ([{ isRight }]) => isRight)]
export default scenario({ title: '${name}', nodes: { n1: node() }, until: 1, holds, verify: {} })`,
  )
}

describe('a pause while a module fills its table', { tags: 'linux' }, () => {
  // Code that is cut off during the pause leaves only the first server in the table.
  writeScenario(
    'table',
    `let servers
function listServers() {
  if (servers) return servers
  servers = ['a']
  pauseOnce()
  compute(1e8)
  servers.push('b')
  return servers
}
const checks = { always: () => false, b: (all) => !all.includes('b'), none: (all) => all.length === 2 }`,
    'checks[process.env.BUG](listServers())',
  )
  const runPaused = async (line: string, BUG: string) => {
    const result = await runCommand(pauseFor(6_000), line, { BUG })
    expect(existsSync(pauseMark)).toBe(true)
    return result
  }

  test.for([
    ['hides no bug', 'b', 1],
    ['blames no correct code', 'none', 0],
  ] as const)('of a saved failure %s', async ([, bug, expected]) => {
    const line = `run table.mjs --corpus ${bug}`
    project.write('paused', '')
    expect((await runCommand(async () => {}, line, { BUG: 'always' })).output).toMatch(
      /Keep: +commit /,
    )
    const { status, output } = await runPaused(line, bug)
    expect(status, output).toBe(expected)
  })

  test('still lets a failure be saved', async () => {
    expect((await runPaused('run table.mjs --corpus new', 'b')).output).toMatch(/Keep: +commit /)
  })

  test.for([
    'replay table.mjs --seed 1',
    'replay table.mjs --seed 1 --at 1us --inject {"type":"crash","node":"n1"}',
    'explain table.mjs --seed 1 --no-corpus',
    'verify table.mjs',
    'diff table.mjs 1 2',
  ])('does not change the result of %s', async (line) => {
    const { status, output } = await runPaused(`${line} --stall 3s`, 'none')
    expect(output).not.toMatch(/✗|violates right/)
    expect(status, output).toBe(0)
  })
})

describe('a pause', { tags: 'linux' }, () => {
  test('within an async context does not abort Node', async () => {
    writeScenario(
      'traced',
      `import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks'
const storage = new AsyncLocalStorage()
const work = () => pauseOnce() ?? compute(1e8)`,
      'Number.isInteger(storage.run(1, AsyncResource.bind(work)))',
    )
    const { status, output } = await runCommand(pauseFor(6_000), 'run traced.mjs --seeds 2')
    expect(status, output).toBe(0)
  })

  test.for([
    ['does not use up the default time', [], 32_000, 0],
    ['uses up a given --budget', ['--budget', '3s'], 5_000, 2],
  ] as const)('%s of check-history', async ([, flags, pauseMs, expected]) => {
    // Standard input stays open until after the pause.
    const events = ['invoke', 'ok'].map((type) => ({ process: 0, type, f: 'read', value: null }))
    project.write(
      'late-input.mjs',
      `import { isMainThread } from 'node:worker_threads'
if (isMainThread) setTimeout(() => {
  process.kill(process.pid, 'SIGSTOP')
  setTimeout(() => process.stdin.push(${JSON.stringify(JSON.stringify(events))}) && process.stdin.push(null), 1_500).unref()
}, 1_500).unref()`,
    )
    const args = [project.main, 'check-history', '-', '--model', 'register', ...flags]
    const { status, output } = await runOn(pauseFor(pauseMs), [
      '--import=./late-input.mjs',
      ...args,
    ])
    expect(status, output).toBe(expected)
  })
})

describe('on a tenth of a core', { tags: 'linux', timeout: 600_000 }, () => {
  test('a long handler is no endless loop', async () => {
    // By the real clock, it takes five times the limit.
    const work = `function work() {
  for (const start = process.cpuUsage(); process.cpuUsage(start).user < 1.5e6; ) compute(1e6)
  return true
}`
    writeScenario('heavy', work, 'work()')
    const { status, output } = await runCommand(throttle(), 'run heavy.mjs --seed 1 --stall 3s')
    expect(status, output).toBe(0)
  })

  test('an inline test survives the probe in its regular expressions', async () => {
    project.write(
      'scan.mjs',
      `import 'lightcone/hermetic'
import { simulated } from 'lightcone/inline'
function scan(text, words) {
  new RegExp('^(?:a|b|ab )*$').exec(text)
  for (let word = 0; word < words; word++) /(?:a|b|ab )*c/.test('abababababab')
}
await simulated({ seed: 1, diagnostics: 'off' }, async () => {
  for (let round = 0; round < 20_000; round++) scan('abab', 10)
  for (let round = 0; round < 16; round++) scan('ab'.repeat(1_400_000), 200_000)
})`,
    )
    const { status, output } = await runOn(throttle(), ['scan.mjs'])
    expect(status, output).toBe(0)
  })
})

describe('a native addon', { tags: 'linux' }, () => {
  const body =
    'NODE_SET_METHOD(exports, "get", [](const v8::FunctionCallbackInfo<v8::Value>& call) { call.GetReturnValue().Set(7); });'

  test.for([
    ['supports', `NODE_MODULE_INIT() { ${body} }`, false],
    [
      'lacks',
      `void init(v8::Local<v8::Object> exports) { ${body} } NODE_MODULE(addon, init)`,
      true,
    ],
  ] as const)('that %s threads works', async ([name, source, needsMainThread]) => {
    project.write('addon.cc', `#include <node.h>\n${source}`)
    const headers = join(process.execPath, '../../include/node')
    const flags = ['-std=c++20', '-shared', '-fPIC', '-w', `-I${headers}`, '-o', `${name}.node`]
    execFileSync('g++', [...flags, 'addon.cc'], { cwd: project.folder })
    writeScenario('addon', `import addon from './${name}.node'`, 'addon.get() === 7')
    for (const line of ['run addon.mjs --seeds 4 --jobs 2', 'replay addon.mjs --seed 1']) {
      const { status, output } = await runCommand(async () => {}, line)
      expect(output.includes('runs on the main thread')).toBe(needsMainThread)
      expect(status, output).toBe(0)
    }
  })
})
