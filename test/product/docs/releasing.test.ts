import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { expect, it } from 'vitest'
import { readManual } from './pages.ts'

const complete = { name: 'a', version: '1.2.3', repository: 'r', homepage: 'h', bugs: 'b' }

function checkRelease({ manifest = complete, heading = '1.2.3', tag = 'v1.2.3' }) {
  const folder = mkdtempSync(join(tmpdir(), 'release-'))
  writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest))
  writeFileSync(join(folder, 'CHANGELOG.md'), `# Changelog\n\n## ${heading}\n\n## 1.2.3\n`)
  const args = [resolve('.ci/check-release.mjs'), tag]
  const result = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8' })
  rmSync(folder, { recursive: true })
  return result
}

it('accepts a complete package under its tag', () => {
  expect(checkRelease({}).status).toBe(0)
})

it('lists everything that keeps a package from being published', () => {
  const manifest = { name: 'a', version: '1.2.3' }
  const { status, stderr } = checkRelease({ manifest, heading: 'Unreleased', tag: 'v1.2.4' })
  expect(status).toBe(1)
  for (const problem of ['v1.2.4', '"Unreleased"', '"repository"', '"homepage"', '"bugs"'])
    expect(stderr).toContain(problem)
})

// A wildcard would not do: the shell sorts 0.9.0 after 0.10.0, and npm installs the last tarball.
it('the manual names the tarball of this version, and no other', () => {
  const { version } = JSON.parse(readFileSync('package.json', 'utf8'))
  const others = readManual().flatMap(({ path, text }) =>
    (text.match(/lightcone-[\d.*]+\.tgz/g) ?? [])
      .filter((name) => name !== `lightcone-${version}.tgz`)
      .map((name) => `${path}: ${name}`),
  )
  expect(others).toEqual([])
})
