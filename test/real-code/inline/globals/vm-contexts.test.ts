import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { runOnce } from '../run-once.ts'

it('Temporal.Now has the virtual time in a new context', { tags: 'slow' }, () =>
  runOnce(() =>
    expect(String(runInNewContext('Temporal.Now.instant()'))).toBe('2025-01-01T00:00:00Z'),
  ),
)
