import { spawnSync } from 'node:child_process'
import { resolve } from 'node:path'
import { onTestFinished } from 'vitest'
import { BuiltCommand } from '../cli/built-command.ts'
import { builtPackage } from '../cli/built-package.ts'

/** Returns a function that writes files to a user's project, and gives vitest's results for them. */
export function createVitestProject(project = new BuiltCommand()) {
  onTestFinished(() => project.remove())
  project.link('node_modules/lightcone', builtPackage())
  project.write(
    'vitest.config.mjs',
    'export default { test: { server: { deps: { external: [/dist/] } } } }',
  )
  for (const path of ['node_modules/vitest', 'node_modules/fast-check']) project.link(path, path)
  project.write('package.json', '{ "type": "module" }')
  return (files, ...filters: string[]) => {
    for (const [name, text] of Object.entries(files)) project.write(name, text)
    const vitest = [resolve('node_modules/vitest/vitest.mjs'), 'run', '--reporter=json', ...filters]
    const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined }
    return JSON.parse(
      spawnSync(process.execPath, vitest, { cwd: project.folder, env, encoding: 'utf8' }).stdout,
    )
  }
}
