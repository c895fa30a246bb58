import fs from 'node:fs'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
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

it.for<[string, () => unknown]>([
  ['a write', () => fs.promises.writeFile('node_modules/absent/file', '')],
  ['a read that truncates', () => fs.readFileSync('node_modules/absent/file', { flag: 'w+' })],
  ['a path that leaves the package', () => fs.readFileSync('./node_modules/../package.json')],
])('%s is refused', async ([, body]) => {
  await expect(runOnce(body)).rejects.toThrow(/called fs\./)
})
