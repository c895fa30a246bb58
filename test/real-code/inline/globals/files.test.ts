import fs from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { writeProject } from '../../programs/inline-programs.ts'
import { runOnce } from '../run-once.ts'

const path = 'node_modules/immer/package.json'

it("a node reads a package's files in each style, in no time", async () => {
  const text = fs.readFileSync(path, 'utf8')
  const [run] = await runOnce(async () => {
    expect(fs.readFileSync(path, 'utf8')).toBe(text)
    expect(`${await fs.promises.readFile(pathToFileURL(path))}`).toBe(text)
    expect(await promisify(fs.readFile)(path, 'utf8')).toBe(text)
    await expect(fs.promises.stat(`${path}x`)).rejects.toMatchObject({ code: 'ENOENT' })
  })
  expect(run!.endedAt).toBe(0)
})

it('a package may find out which C library the machine has, but read nothing else', async () => {
  const root = writeProject({
    'node_modules/addon/index.js': `module.exports = (path) => {
      try { require('fs').readFileSync(path, 'latin1') } catch {}
    }`,
  })
  const read = createRequire(join(root, 'main.js'))('addon')
  await runOnce(() => read('/proc/self/maps'))
  await expect(runOnce(() => read('package.json'))).rejects.toThrow(/called fs\./)
})

it.for<[string, () => unknown]>([
  ['a write', () => fs.promises.writeFile('node_modules/absent/file', '')],
  ['a read that truncates', () => fs.readFileSync('node_modules/absent/file', { flag: 'w+' })],
  ["a package's probe in the user's code", () => fs.readFileSync('/proc/self/maps')],
  ['a path that leaves the package', () => fs.readFileSync('./node_modules/../package.json')],
])('%s is refused', async ([, body]) => {
  await expect(runOnce(body)).rejects.toThrow(/called fs\./)
})
