// Builds the package, for `npm run build` and for the tests. A build records a hash of its inputs,
// so that the steps of a CI job share one.

import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'

const hashFile = '.inputs-hash'

export function hashInputs() {
  const sources = ['src', 'config']
    .flatMap((folder) => readdirSync(folder, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
  const installedPackages = ['node_modules/.package-lock.json'].filter(existsSync)
  const settings = ['package.json', 'package-lock.json', 'tsconfig.json']
  const digest = createHash('sha256')
  for (const path of [...sources.sort(), ...settings, ...installedPackages])
    digest.update(`${path}\n`).update(readFileSync(path))
  return digest.digest('hex').slice(0, 16)
}

export function isUpToDate(dist) {
  const path = join(dist, hashFile)
  return existsSync(path) && readFileSync(path, 'utf8') === hashInputs()
}

export function buildPackage(dist, stdio) {
  const hash = hashInputs()
  const run = (tool, ...args) =>
    execFileSync(process.execPath, [resolve('node_modules', tool), ...args], {
      stdio,
      // Tests set another NODE_ENV, which would produce a debug build of the viewer.
      env: { ...process.env, NODE_ENV: 'production' },
    })
  // Vite allows one build for each project, but the tests' builds have separate folders.
  const flags = ['--bypass-lock', '--logLevel', 'warn']
  const bundle = (config, outDir) =>
    run('vite/bin/vite.js', 'build', '--config', config, '--outDir', outDir, ...flags)
  rmSync(dist, { recursive: true, force: true })
  run('typescript/bin/tsc', '-p', 'src/build.tsconfig.json', '--outDir', dist)
  bundle('config/library.config.ts', dist)
  bundle('config/viewer.config.ts', join(dist, 'viewer'))
  bundle('config/course-site.config.ts', join(dist, 'classroom'))
  writeFileSync(join(dist, hashFile), hash)
}
