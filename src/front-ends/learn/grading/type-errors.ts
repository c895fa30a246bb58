import { execFile } from 'node:child_process'
import Module from 'node:module'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { formatPath } from '../../../platform/corpus/project.ts'

/** Fixing the first errors often fixes the rest. */
const MAX_REPORTED_ERRORS = 3

/**
 * Type-checks files and returns one message per error. Returns none if TypeScript or lightcone is
 * not installed in `folder`.
 */
export async function findTypeErrors(
  files: readonly string[],
  folder: string,
): Promise<readonly string[]> {
  const compiler = findCompiler(folder)
  if (compiler === null) return []
  try {
    const args = [compiler, '--noEmit', '--pretty', 'false', '-p', '.']
    await promisify(execFile)(process.execPath, args, { cwd: folder })
    return []
  } catch (error) {
    const { stdout = '' } = error as { stdout?: string }
    const names = files.map((file) => formatPath(file, folder))
    const errors = stdout.split('\n').flatMap((line) => {
      const [, path = '', row, message] = /^(.+?)\((\d+),\d+\): error TS\d+: (.*)$/.exec(line) ?? []
      const place = names.length === 1 ? `line ${row}` : `${path}, line ${row}`
      return names.includes(path) ? [`${place}: ${message}`] : []
    })
    return errors.length <= MAX_REPORTED_ERRORS
      ? errors
      : [...errors.slice(0, MAX_REPORTED_ERRORS), `and ${errors.length - MAX_REPORTED_ERRORS} more`]
  }
}

function findCompiler(folder: string): string | null {
  const { resolve } = Module.createRequire(join(folder, 'package.json'))
  try {
    resolve('lightcone')
    return join(dirname(resolve('typescript/package.json')), 'bin', 'tsc')
  } catch {
    return null
  }
}
