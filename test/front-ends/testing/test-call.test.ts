// test/environments/installed/test-runners.test.ts has the same table for Jest and mocha.

import { join } from 'node:path'
import { beforeAll, describe } from 'vitest'
import { VitestProject } from '../../platform/corpus/vitest-project.ts'
import { declareReplayTable } from './replay-table.ts'

let project: VitestProject

beforeAll(() => {
  project = new VitestProject()
  project.link('node_modules/fast-check', 'node_modules/fast-check')
  project.link('node_modules/.bin/vitest', 'node_modules/vitest/vitest.mjs')
  return () => project.remove()
}, 600_000)

describe.each(['vitest', 'node'] as const)('under %s', { tags: ['slow', 'posix'] }, (runner) => {
  declareReplayTable(runner, () => join(project.folder, 'node_modules'))
})
