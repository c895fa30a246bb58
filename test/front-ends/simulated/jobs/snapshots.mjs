import { existsSync, readFileSync } from 'node:fs'
import { simulated } from 'lightcone/inline'
import { aroundAll, expect, test } from 'vitest'
import { createPacer, isJob, log } from './processes.mjs'

// The job then skips all other hooks, and `--update` would remove the snapshots that it has not used.
aroundAll((runSuite) => (isJob ? log('skipped the suite') : runSuite()))

test('keeps the file', async () => {
  const path = '__snapshots__/snapshots.mjs.snap'
  await simulated({ seeds: 300 }, createPacer('snapshots'))
  expect(existsSync(path) && readFileSync(path, 'utf8')).toContain('obsolete')
})
