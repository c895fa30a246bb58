// Names that a shell, a command line parser or a regular expression would take for something else.

import { spawnSync } from 'node:child_process'

/** The path of a test file without its ending, and the name of its test. */
export const awkwardNames = [
  ['[slug]', '1e3'],
  ['pay (v2)', 'pays $5 (net) for "a+b" at 50%!'],
  ['c++', '-t'],
  ['-b', "it's C:\\temp ^ [0] | {1}?"],
  ['orders/route', 'two\nlines of index.js'],
  ['users/route', 'two\nlines of index.js'],
] as const

/** A test that fails with a message of its own, and one that no command should run. */
export function formatFailingTest(path: string, name: string): string {
  const message = JSON.stringify(`planted in <${path}>`)
  return `test(${JSON.stringify(name)}, () => simulated({ seeds: 1, budget: 1 }, async () => {
      throw new Error(${message})
    }))
    test('other', () => { throw new Error('planted in <other>') })`
}

/** Runs a command in a POSIX shell, and returns its output. */
export function paste(command: string, cwd: string, env: object = {}): string {
  const variables = { ...process.env, NO_COLOR: '1', npm_config_offline: 'true', ...env }
  const { stdout, stderr } = spawnSync('sh', ['-c', command], { cwd, env: variables })
  return `${stdout}${stderr}`
}

export function findReplayCommand(report: string): string {
  return /^ *(?:Replay:)? (LIGHTCONE_REPLAY=lc1_.*)/m.exec(report)![1]!
}

/** Lists the tests whose errors the output has. */
export function listPlantedErrors(output: string): string[] {
  return [
    ...new Set(Array.from(output.matchAll(/^(?:Error:)? +planted in <(.*?)>/gm), ([, it]) => it!)),
  ]
}
