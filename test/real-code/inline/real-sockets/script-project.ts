import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { onTestFinished } from 'vitest'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'
import { builtPackage } from '../../../front-ends/cli/built-package.ts'

/** A project with the built package, for tests that need a process or an import order of their own. */
export function createScriptProject(files: Record<string, string>) {
  const project = new BuiltCommand()
  const ending = new AbortController()
  onTestFinished(() => {
    ending.abort()
    project.remove()
  })
  project.link('node_modules/lightcone', builtPackage())
  for (const [path, text] of Object.entries(files)) project.write(path, text)
  const options = { cwd: project.folder, env: { PATH: process.env.PATH }, signal: ending.signal }
  return {
    project,
    read: (path: string) => readFileSync(join(project.folder, path), 'utf8'),
    async runNode(...args: string[]) {
      const result = await promisify(execFile)(process.execPath, args, options).catch((it) => it)
      return {
        code: result.code ?? result.signal ?? 0,
        stdout: result.stdout,
        stderr: result.stderr,
      }
    },
  }
}
