import { spawnSync } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { onTestFinished } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { builtPackage } from '../../front-ends/cli/built-package.ts'

/** Returns a function that writes files to a user's project, and gives vitest's results for them. */
export function createVitestProject(project = new BuiltCommand(), variables = {}) {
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
    const report = join(project.folder, 'report.json')
    rmSync(report, { force: true })
    const args = ['run', '--reporter=json', `--outputFile=${report}`, ...filters]
    const vitest = [resolve('node_modules/vitest/vitest.mjs'), ...args]
    const env = { ...process.env, ...variables, NO_COLOR: '1', FORCE_COLOR: undefined }
    spawnSync(process.execPath, vitest, { cwd: project.folder, env })
    return JSON.parse(readFileSync(report, 'utf8'))
  }
}
