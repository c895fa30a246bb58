import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { listEmitted } from '../../simulator/kernel/emitted-diagnostics.ts'
import { runProgram, writeProject, writeTempFile } from './inline-programs.ts'

const run = (code: string, options = {}) => runProgram(writeTempFile(code), options)

describe('the option cwd', () => {
  it('starts an installed program in a copy of the project, with `files` on top', () => {
    const root = writeProject({
      'package.json': '{}',
      'api/.env': 'real',
      'api/config.json': '"production"',
      'node_modules/server/package.json': '{}',
      'node_modules/server/main.js': `const fs = require('fs'); fs.appendFileSync('.env', '!')
        console.log(process.cwd(), fs.readFileSync('.env', 'utf8'), require(process.cwd() + '/config'))`,
    })
    const main = join(root, 'node_modules/server/main.js')
    const cwd = join(root, 'api')
    expect(runProgram(main, { cwd, files: { 'config.json': '"test"' } })).toEqual([
      '/app/api real! test',
    ])
    expect(runProgram(main, { cwd })).toEqual(['/app/api real! production'])
    expect(readFileSync(join(cwd, '.env'), 'utf8')).toBe('real')
  })

  it.each([
    [`fs.readFileSync('config/a.json')`, ['not-simulated:cwd']],
    [`fs.existsSync('config')`, ['not-simulated:cwd']],
    [`require(process.cwd() + '/config/a')`, ['not-simulated:cwd']],
    [`fs.readFileSync('other')`, []],
    [`fs.mkdirSync('config', { recursive: true })`, []],
  ])('is suggested only if it would cure %s', (code, expected) => {
    const root = writeProject({
      'package.json': '{}',
      'config/a.json': '1',
      'main.js': `const fs = require('fs'); try { ${code} } catch {}`,
    })
    expect(listEmitted(() => runProgram(join(root, 'main.js')))).toEqual(expected)
  })

  it('must be a folder', () => {
    expect(() => run('', { cwd: './missing' })).toThrow('the option cwd')
  })
})

it('a program reports Node 26.15.1 or the option nodeVersion, and has the same globals', () => {
  const code =
    'console.log(process.version, process.versions.node, navigator.userAgent, typeof URLPattern)'
  expect(run(code)).toEqual(['v26.15.1 26.15.1 Node.js/26 function'])
  expect(run(code, { nodeVersion: 'v18.1.0' })).toEqual(['v18.1.0 18.1.0 Node.js/18 function'])
  expect(() => run(code, { nodeVersion: 'latest' })).toThrow('process.version')
})

it('the bindings that spdy reads as it loads exist, but their parser is refused', () => {
  const load = `process.binding('stream_wrap'); process.binding('uv'); const { methods, HTTPParser } = process.binding('http_parser')`
  expect(run(`${load}; console.log(methods.includes('GET'))`)).toEqual(['true'])
  expect(() => run(`${load}; new HTTPParser()`)).toThrow('got HTTPParser')
})

it('module hooks are ignored with a warning', () => {
  const emitted = listEmitted(() =>
    expect(run(`require('module').register('tracer'); console.log('on')`)).toEqual(['on']),
  )
  expect(emitted).toEqual(['not-simulated:module.register'])
})

it("a vm context has the process's clock and randomness", () => {
  const code = `[Date.now(), new Function('return Math.random()')()].join()`
  expect(run(`console.log(require('vm').runInNewContext("${code}"))`)).toEqual(
    run(`console.log(${code})`),
  )
})

it('ECDH keys come from the seed, and give both sides one secret', () => {
  const code = `const [a, b] = [1, 2].map(() => require('crypto').createECDH('prime256v1'))
    const [first, second] = [a.generateKeys('hex'), b.generateKeys('hex')]
    console.log(first !== second && a.computeSecret(second, 'hex').equals(b.computeSecret(first, 'hex')))
    console.log(first)`
  expect(run(code)).toEqual(['true', run(code)[1]])
})

describe('an addon that is not listed', () => {
  const runWithAddon = (handler: string) => {
    const root = writeProject({
      'package.json': '{}',
      'node_modules/native/index.node': '',
      'main.js': `try { require('native') } catch (error) { ${handler} }`,
    })
    return runProgram(join(root, 'main.js'))
  }

  it.each([
    'throw error',
    `throw new Error('no binding', { cause: [error] })`,
    'console.error(error.message); process.exit(1)',
  ])('is a usage error if the program ends with: %s', (handler) => {
    expect(() => runWithAddon(handler)).toThrow("addons: ['native']")
  })

  it('lets the program fall back, and is not blamed for another error', () => {
    expect(runWithAddon(`console.log('fallback'); throw new Error('own bug')`)).toEqual([
      'fallback',
      expect.stringContaining('own bug'),
    ])
  })
})

it("a missing global of Node is a usage error, and a misspelt one is the program's crash", () => {
  expect(() => run('PerformanceMark')).toThrow('the global PerformanceMark')
  expect(run('Preformance')).toEqual([expect.stringContaining('Preformance is not defined')])
})
