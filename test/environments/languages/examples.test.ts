// Needs Go 1.27, Python 3.15, and the adapters that `.ci/run long languages` builds.

import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'

const examples = resolve('examples/languages')
let project: BuiltCommand

beforeEach(() => {
  project = new BuiltCommand()
})

afterEach(() => project.remove())

const run = (line: string) => project.runInNewProcess(line.split(' '))
const runExample = (name: string, flags: string, env = {}) =>
  project.runInNewProcess(
    ['run', `${examples}/scenarios/${name}.ts`, '--no-corpus', ...flags.split(' ')],
    { env },
  )
const failure = (text: string) => ({ code: 1, out: expect.stringContaining(text) })
const expectPass = ({ code, out, err }) => expect(code, out + err).toBe(0)

it.each([
  ['pysyncobj', ''],
  ['omnipaxos', ' --param snapshots=false'],
  ['hashicorp', ' --param snapshots=false --param servers=4'],
  ['broadcast', ''],
  ['lin-kv', ''],
])('%s%s passes, and repeats its runs', async (name, flags) => {
  const result = await runExample(name, `--seeds 2 --strategy random --check-determinism${flags}`)
  expectPass(result)
})

// Without pre-vote, the library can stall.
it('etcd passes with pre-vote, and repeats its runs', async () => {
  const flags = '--seeds 5 --strategy random --check-determinism --param preVote=true'
  expectPass(await runExample('etcd', flags))
})

it('an adapter builds and runs from a copy of the files that the package has', async () => {
  const packed = execFileSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'])
  const prefix = 'examples/languages/'
  for (const { path } of JSON.parse(String(packed))[0].files)
    if (path.startsWith(prefix))
      project.write(`adapters/${path.slice(prefix.length)}`, readFileSync(path, 'utf8'))
  expect(existsSync(join(project.folder, 'adapters/build'))).toBe(false)
  execFileSync('bash', ['adapters/build.sh', 'etcd-3.7.0'], { cwd: project.folder })
  const flags = '--seeds 1 --strategy random --param preVote=true'
  expectPass(await run(`run adapters/scenarios/etcd.ts ${flags}`))
})

it.each([
  ['omnipaxos', 'snapshots match the applied log', {}],
  ['etcd', 'linearizability', { LIBRARY_VERSION: '3.1.0' }],
  ['hashicorp', 'clients make progress', {}],
])('a campaign finds that %s violates %s', async (name, property, env) => {
  expect(await runExample(name, '--seeds 100', env)).toMatchObject(failure(property))
})

it.each([
  ['broadcast', 'attempts=2'],
  ['lin-kv', 'store=seq-kv'],
])('%s fails with %s', async (name, flags) => {
  expect(await runExample(name, `--seeds 5 --param ${flags}`)).toMatchObject({ code: 1 })
})

it.each(['python', 'go'])('the starter in %s passes only without faults', async (language) => {
  await run(`new log --language ${language}`)
  expectPass(await run('run log --seeds 2 --param faults=none'))
  expect(await run('run log --seeds 2 --param faults=lossy')).toMatchObject(
    failure('every server catches up'),
  )
})

function buildInLockstep(env = {}) {
  const options = {
    cwd: project.folder,
    env: { ...process.env, ...env },
    encoding: 'utf8',
  } as const
  return spawnSync(process.execPath, [`${examples}/go/_lockstep/build.mjs`, 'program'], options)
}

it.each([
  ['os', 'os.ReadFile("go.mod")'],
  ['net', 'net.Listen("unix", "socket")'],
])('the Go overlay refuses I/O through %s', async (module, call) => {
  project.write('go.mod', 'module program\ngo 1.27\n')
  project.write('main.go', `package main\nimport "${module}"\nfunc main() { ${call} }\n`)
  project.write(
    'io.ts',
    `import { scenario } from 'lightcone'
import { external } from 'lightcone/external'
import { lockstep } from ${JSON.stringify(`${examples}/go/_lockstep/options.ts`)}
export default scenario({ title: 'I/O', nodes: { n1: external(['./program'], lockstep)() }, until: 1 })`,
  )
  expect(buildInLockstep()).toMatchObject({ status: 0 })
  const { out, err } = await run('run io.ts --seeds 1')
  expect(out + err).toMatch(/are not simulated.*main\.main/s)
})

it('the Go overlay refuses another version', () => {
  project.write('bin/go', `#!/bin/sh\necho '{"GOVERSION":"go1.28.0","GOOS":"linux"}'\n`)
  spawnSync('chmod', ['+x', join(project.folder, 'bin/go')])
  const result = buildInLockstep({ PATH: join(project.folder, 'bin') })
  expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining('go1.28.0') })
})
