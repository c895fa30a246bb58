import { expect, test } from 'vitest'
import type { Step } from '../../../../src/failures/explain/timeline/steps.ts'
import { findSubject } from '../../../../src/failures/explain/timeline/subject.ts'

test('a failure at slot 31 is not about slot 3, even if it mentions a 3', () => {
  const steps = [31, 3].map((slot) => ({
    event: { node: 'n1', kind: 'deliver', detail: { type: 'accept', slot } },
    changes: [{ kind: 'set', path: ['log', `${slot}`, 'ballot'], before: 2, after: 3 }],
    sends: [],
    children: [],
  })) as unknown as Step[]
  expect(findSubject(steps, 'slot 31 has two values in ballot 3', [])?.value).toBe(31)
})
