import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, constants, openSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { builtPackage } from '../../front-ends/cli/built-package.ts'
import { emptyFolder, writeProject } from '../../real-code/programs/inline-programs.ts'

/** A process that has ended may remain as a zombie. */
const isRunning = (pid: number) =>
  /^\s*[^Z\s]/.test(spawnSync('ps', ['-o', 'stat=', '-p', `${pid}`], { encoding: 'utf8' }).stdout)

/** An external node that outlives its standard input, so only its cleaner can end it. */
const node = `
require('fs').appendFileSync('pids', process.pid + ' ' + process.ppid + '\\n')
require('readline').createInterface({ input: process.stdin }).on('line', (line) =>
  console.log(JSON.stringify({ step: JSON.parse(line).step, protocol: 1 })))
setTimeout(() => {}, 120_000)`

let dist: URL

beforeAll(() => {
  dist = pathToFileURL(join(builtPackage(), 'dist'))
})

/** Starts a process that runs the node, and then waits for its standard input. */
async function startOwner() {
  const main = `
import { scenario, simulate } from '${dist}/lightcone.js'
import { external } from '${dist}/entries/external.js'
const idle = external([process.execPath, 'node.cjs'])
simulate(scenario({ title: 'Idle', nodes: { n1: idle() }, until: 1 }), { seed: 1 })
console.log('ready')
process.stdin.resume()`
  const cwd = writeProject({ 'main.mjs': main, 'node.cjs': node })
  const temporary = emptyFolder()
  const env = { ...process.env, TMPDIR: temporary }
  const owner = spawn(process.execPath, ['main.mjs'], { cwd, env })
  onTestFinished(() => {
    owner.kill('SIGKILL')
  })
  owner.stderr.resume()
  await once(owner.stdout, 'data')
  const pids = readFileSync(join(cwd, 'pids'), 'utf8').trim().split(/\s/).map(Number)
  const listLeftovers = () => [...pids.filter(isRunning), ...readdirSync(temporary)]
  return { owner, cleanerPid: pids[1]!, listLeftovers }
}

test('a killed process leaves no child, no folder and no open standard error', {
  tags: ['slow', 'posix'],
}, async () => {
  const { owner, listLeftovers } = await startOwner()
  expect(listLeftovers()).toContainEqual(expect.stringMatching(/^lightcone-/))
  owner.kill('SIGKILL')
  // Unlike `exit`, this waits until no process holds the pipes of its output.
  await once(owner, 'close')
  await expect.poll(listLeftovers).toEqual([])
})

test('a cleaner needs no end of file on a named pipe, which macOS never reports', {
  tags: ['slow', 'linux'],
}, async () => {
  const { owner, cleanerPid, listLeftovers } = await startOwner()
  const writer = openSync(`/proc/${cleanerPid}/fd/0`, constants.O_WRONLY)
  onTestFinished(() => closeSync(writer))
  owner.stdin.end()
  await once(owner, 'close')
  await expect.poll(listLeftovers).toEqual([])
})
