import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'

it('lightcone/databases finds vitest without lightcone/inline', { tags: ['slow', 'posix'] }, () => {
  const script = `
    globalThis.__vitest_worker__ = { config: { testTimeout: 5000 } }
    globalThis.__vitest_index__ = { vi: { setConfig: (config) => console.log(config.testTimeout + '') } }
    const { redis } = await import('./src/entries/databases.ts')
    await redis({ bin: 'missing-folder' }).catch(() => {})`
  const args = ['--input-type=module', '--eval', script]
  expect(execFileSync(process.execPath, args, { encoding: 'utf8' })).toBe('300000\n')
})
