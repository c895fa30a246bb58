import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ExampleProject } from '../servers/example-project.ts'
import { betterSqlite3, drivers } from './drivers.mjs'

const release = 'test/released/e3e495e9'
const read = (path: string) => readFileSync(join(release, path), 'utf8')

const recordedImport = "import { DatabaseSync } from 'node:sqlite'"
const imports = {
  'node:sqlite': recordedImport,
  'better-sqlite3': "import DatabaseSync from 'better-sqlite3'",
}

describe.each(drivers)('%s', (driver) => {
  it('replays the failures that e3e495e9 saved at a commit and after one', () => {
    const project = new ExampleProject({ 'better-sqlite3': betterSqlite3 })
    project.write('.', {
      'bank.mjs': read('bank.mjs').replace(recordedImport, imports[driver]),
      'sqlite.test.ts': read('sqlite.test.ts.txt'),
    })
    const folders = readdirSync(join(release, '__failures__/sqlite.test.ts'))
    for (const name of folders) {
      const folder = `__failures__/sqlite.test.ts/${name}`
      for (const file of readdirSync(join(release, folder)))
        project.write(folder, { [file]: read(join(folder, file)) })
    }
    const { stderr } = project.run('vitest/vitest.mjs', 'run', '--testTimeout=100000')
    expect(folders).toHaveLength(2)
    for (const name of folders)
      expect(stderr).toMatch(new RegExp(`saved failure.*${name}.* fails`, 'i'))
  })
})
