import { spawnSync } from 'node:child_process'
import { resolve } from 'node:path'
import type { BuiltCommand } from './built-command.ts'
import { builtPackage } from './built-package.ts'

/** Lists the lines `hash of <name>: <hash>` that a recorded file of tests prints. */
export const listHashes = (text: string): string[] | null => text.match(/hash of [\w -]+: \w+/g)

/** Runs one file of tests under vitest in the project, and returns its standard error. */
export function runInlineTests(
  project: BuiltCommand,
  file: string,
  source: string,
  ...flags: string[]
): string {
  project.link('node_modules/lightcone', builtPackage())
  for (const name of ['vitest', 'fast-check'])
    project.link(`node_modules/${name}`, `node_modules/${name}`)
  project.write('package.json', '{ "type": "module" }')
  project.write(file, source)
  const vitest = [resolve('node_modules/vitest/vitest.mjs'), 'run', '--testTimeout=100000']
  const env = { ...process.env, NO_COLOR: '1' }
  const options = { cwd: project.folder, encoding: 'utf8', env } as const
  return spawnSync(process.execPath, [...vitest, ...flags], options).stderr
}
