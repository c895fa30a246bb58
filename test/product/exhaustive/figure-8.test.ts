import { type Scenario, simulate, verify } from 'lightcone'
import { expect, it } from 'vitest'
import told from '../../../scenarios/raft/verify/commits-older-term-by-count.ts'
import { rules } from '../../../src/protocols/raft/rules.ts'
import { correctTwin } from '../../scenarios/correct-twin.ts'

const figure8 = told as Scenario

it('R1 commits-older-term-by-count violates leader completeness after 21 steps: Figure 8 without a client', () => {
  const { verdict, violations } = verify(figure8)
  expect(verdict).toBe('shown')
  expect(violations).toMatchObject([{ property: 'leader completeness', depth: 21, replays: true }])
  expect(simulate(figure8, { seed: 1 }).violations).toMatchObject([
    { property: 'leader completeness' },
  ])
})

it('without the bug, the Figure 8 scenario is safe in all 1,270,309 states (§5.4.2)', () => {
  expect(verify(correctTwin(figure8, rules))).toMatchObject({
    verdict: 'verified',
    states: 1_270_309,
    depth: 47,
  })
})
