import { execFile } from 'node:child_process'
import Module from 'node:module'
import { dirname, join, relative } from 'node:path'
import { promisify } from 'node:util'

/** How many are told: mending the first often mends the others. */
const mostTold = 3

/**
 * What TypeScript says of a file, a sentence each; nothing where there is no TypeScript, or nothing to take lightcone's types
 * from.
 */
export async function typeErrorsIn(file: string, folder: string): Promise<readonly string[]> {
  const compiler = compilerFor(folder)
  if (compiler === null) return []
  try {
    const args = [compiler, '--noEmit', '--pretty', 'false', '-p', '.']
    await promisify(execFile)(process.execPath, args, { cwd: folder })
    return []
  } catch (error) {
    const { stdout = '' } = error as { stdout?: string }
    const name = relative(folder, file).replaceAll('\\', '/')
    const told = stdout.split('\n').flatMap((line) => {
      const [, path, row, message] = /^(.+?)\((\d+),\d+\): error TS\d+: (.*)$/.exec(line) ?? []
      return path === name ? [`line ${row}: ${message}`] : []
    })
    return told.length <= mostTold ? told : [...told.slice(0, mostTold), `and ${told.length - mostTold} more`]
  }
}

function compilerFor(folder: string): string | null {
  const { resolve } = Module.createRequire(join(folder, 'package.json'))
  try {
    resolve('lightcone')
    return join(dirname(resolve('typescript/package.json')), 'bin', 'tsc')
  } catch {
    return null
  }
}
