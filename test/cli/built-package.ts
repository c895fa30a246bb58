import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join, resolve } from 'node:path'

const cacheFolder = resolve('node_modules/.cache/lightcone-built')
const configFiles = [
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  ...readdirSync('config', { withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ name }) => join('config', name)),
]

/** Computed once in each process, because it reads every source file. */
let sourcesHash: string | undefined

/**
 * Returns the folder of the built package. It is built once for all test files, and again when the
 * sources change.
 */
export function builtPackage(): string {
  sourcesHash ??= hashSources()
  const built = join(cacheFolder, sourcesHash)
  const unfinished = `${built}.unfinished`
  while (!existsSync(built)) {
    if (tryAcquireBuildLock(unfinished)) {
      for (const name of readdirSync(cacheFolder))
        if (!name.endsWith('.unfinished')) remove(join(cacheFolder, name))
      try {
        build(unfinished)
        renameSync(unfinished, built)
      } finally {
        remove(unfinished)
      }
    } else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100)
  }
  return built
}

/** Returns true if this process should build. Removes the lock of a process that has died. */
function tryAcquireBuildLock(unfinished: string): boolean {
  const builder = join(unfinished, 'builder')
  try {
    mkdirSync(cacheFolder, { recursive: true })
    mkdirSync(unfinished)
    writeFileSync(builder, `${process.pid}`)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
  }
  try {
    process.kill(Number(readFileSync(builder, 'utf8')), 0)
  } catch (error) {
    // The builder has finished, or has not yet written its process ID.
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') remove(unfinished)
  }
  return false
}

function hashSources(): string {
  const sources = readdirSync('src', { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
  const digest = createHash('sha256')
  for (const path of [...sources.sort(), ...configFiles])
    digest.update(`${path}\n`).update(readFileSync(path))
  return digest.digest('hex').slice(0, 16)
}

function build(folder: string): void {
  for (const name of ['package.json', 'LICENSE']) cpSync(name, join(folder, name))
  for (const name of ['course', 'examples', 'scenarios', 'templates'])
    symlinkSync(resolve(name), join(folder, name), 'junction')
  // The folder doubles as npm's global prefix, so that the command counts as installed.
  mkdirSync(join(folder, 'bin'))
  for (const path of ['bin/lightcone', 'lightcone']) writeFileSync(join(folder, path), '')
  const run = (tool: string, ...args: string[]) =>
    execFileSync(process.execPath, [resolve('node_modules', tool), ...args], {
      stdio: 'pipe',
      // Tests set another NODE_ENV, which would produce a debug build of the viewer.
      env: { ...process.env, NODE_ENV: 'production' },
    })
  run('typescript/bin/tsc', '-p', 'src/build.tsconfig.json', '--outDir', join(folder, 'dist'))
  const bundle = (config: string, outDir: string) =>
    run(
      'vite/bin/vite.js',
      'build',
      '--config',
      config,
      '--outDir',
      join(folder, outDir),
      '--logLevel',
      'error',
    )
  bundle('config/library.config.ts', 'dist')
  bundle('config/viewer.config.ts', 'dist/viewer')
  bundle('config/course-site.config.ts', 'dist/classroom')
}

function remove(folder: string): void {
  rmSync(folder, { recursive: true, force: true })
}
