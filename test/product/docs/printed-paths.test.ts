import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { listAnchors } from './pages.ts'

const packedPaths: string[] = JSON.parse(readFileSync('package.json', 'utf8')).files

function expectInPackage(path: string): void {
  const [file, anchor] = path.split('#') as [string, string?]
  const isBelow = (folder: string) => `${file}/`.startsWith(`${folder}/`)
  expect(packedPaths.some(isBelow), path).toBe(true)
  expect(packedPaths.some((entry) => entry[0] === '!' && isBelow(entry.slice(1)))).toBe(false)
  const anchors = listAnchors(file)
  if (anchor !== undefined) expect(anchors, path).toContain(anchor)
}

test('the package has every page that its sources and templates name', { tags: 'slow' }, () => {
  const paths = ['src', 'templates', 'course'].flatMap((folder) =>
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'))
      .flatMap((text) => text.match(/\bdocs\/[\w/-]+\.md(?:#[\w-]+)?/g) ?? []),
  )
  expect(paths).toContain('docs/fake-rules.md#consumers')
  for (const path of new Set(paths)) expectInPackage(path)
})
