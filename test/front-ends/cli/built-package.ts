import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, relative, resolve, sep } from 'node:path'
import { buildPackage, hashInputs, isUpToDate } from '../../../config/package-build.mjs'

const cacheFolder = resolve('node_modules/.cache/lightcone-built')

/** Computed once in each process, because it reads every source file. */
let sourcesHash: string | undefined

/** A run of the tests marks its build as used, and none lasts this long. */
const unusedMsMax = 12 * 60 * 60 * 1_000

/**
 * Returns the folder of the package, built from the current sources. It needs no lock: each process
 * builds in a folder of its own, and the first to finish publishes it by renaming.
 */
export function builtPackage(): string {
  sourcesHash ??= hashInputs()
  const built = join(cacheFolder, sourcesHash)
  if (!existsSync(built)) publishBuild(built)
  utimesSync(built, new Date(), new Date())
  return built
}

/** vitest's global set-up. Selected files may not need the package, so they build it on first use. */
export function setup(): void {
  if (!process.argv.some((argument) => /^test[\\/]|\.test\b/.test(argument))) builtPackage()
}

function publishBuild(built: string): void {
  mkdirSync(cacheFolder, { recursive: true })
  for (const path of readdirSync(cacheFolder).map((name) => join(cacheFolder, name))) {
    const usedAt = statSync(path, { throwIfNoEntry: false })?.mtimeMs
    if (usedAt !== undefined && Date.now() - usedAt > unusedMsMax) remove(path)
  }
  const own = mkdtempSync(`${built}-`)
  try {
    build(own)
    renameSync(own, built)
  } catch (error) {
    if (!existsSync(built)) throw error
  } finally {
    remove(own)
  }
}

function build(folder: string): void {
  for (const name of ['package.json', 'LICENSE']) cpSync(name, join(folder, name))
  for (const name of ['course', 'examples', 'scenarios', 'templates'])
    symlinkSync(resolve(name), join(folder, name), 'junction')
  // The folder doubles as npm's global prefix, so that the command counts as installed.
  mkdirSync(join(folder, 'bin'))
  for (const path of ['bin/lightcone', 'lightcone']) writeFileSync(join(folder, path), '')
  if (isUpToDate('dist')) copyBuild('dist', join(folder, 'dist'))
  else buildPackage(join(folder, 'dist'), 'pipe')
}

/** Source maps have relative paths, which must still lead to the sources. */
function copyBuild(from: string, to: string): void {
  cpSync(from, to, { recursive: true })
  const names = readdirSync(to, { recursive: true, encoding: 'utf8' })
  for (const name of names.filter((each) => each.endsWith('.js.map'))) {
    const map = JSON.parse(readFileSync(join(to, name), 'utf8'))
    map.sources = map.sources.map((source: string) =>
      relative(join(to, dirname(name)), resolve(from, dirname(name), source)).replaceAll(sep, '/'),
    )
    writeFileSync(join(to, name), JSON.stringify(map))
  }
}

function remove(folder: string): void {
  rmSync(folder, { recursive: true, force: true })
}
