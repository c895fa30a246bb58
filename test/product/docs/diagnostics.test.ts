import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { diagnosticsPage, updateCodeTable } from '../../../scripts/diagnostic-reference.ts'

it('lists the current codes (npm run docs:diagnostics)', () => {
  const page = readFileSync(diagnosticsPage, 'utf8')
  expect(page).toBe(updateCodeTable(page))
})
