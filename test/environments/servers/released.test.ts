import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ExampleProject } from './example-project.ts'

const release = 'test/released/059eb116a'
const read = (path: string) => readFileSync(join(release, path), 'utf8')

it('the failures of gRPC calls that 059eb116a saved replay with their hashes', () => {
  const project = new ExampleProject()
  project.write('.', { 'grpc.test.ts': read('grpc.test.ts.txt') })
  const titles = readdirSync(join(release, '__failures__/grpc.test.ts'))
  for (const title of titles) {
    const folder = `__failures__/grpc.test.ts/${title}`
    for (const file of readdirSync(join(release, folder)))
      project.write(folder, { [file]: read(join(folder, file)) })
  }
  const { stderr } = project.run('vitest/vitest.mjs', 'run', '--testTimeout=100000')
  expect(stderr.match(/hash of [\w ]+: \w+/g)).toEqual(read('grpc-hashes.txt').trim().split('\n'))
  for (const title of titles)
    expect(stderr).toMatch(new RegExp(`saved failure.*${title}.* still fails`, 'i'))
})
