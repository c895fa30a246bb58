import { describe, expect, it } from 'vitest'
import { createFailureRecord } from '../../../src/failures/recording/create-failure-record.ts'
import { failureFormat, parseFailure } from '../../../src/failures/replay/failure-record.ts'
import { replay } from '../../../src/failures/replay/replay.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import { forgetfulVoters } from '../shrink/forgetful-voters.ts'

const names = { engine: '0.1.0', scenario: 'voters/forget' }

describe('createFailureRecord', () => {
  it('creates a record that replays identically after a JSON round trip', { tags: 'slow' }, () => {
    const record = createFailureRecord(
      forgetfulVoters,
      planOf(forgetfulVoters, 11),
      'one leader a term',
      names,
    )
    expect(record).toMatchObject({ format: failureFormat, ...names, property: 'one leader a term' })
    expect(record.messageDigest).toMatch(/^[\da-f]+$/)
    expect(JSON.stringify(record)).not.toContain('lead in term')
    expect(replay(forgetfulVoters, parseFailure(JSON.stringify(record), 'x.json')).outcome).toBe(
      'reproduced',
    )
  })

  it('rejects a plan that violates nothing', () => {
    const faultFree = {
      ...planOf(forgetfulVoters, 11),
      faults: [],
      network: { latency: 1_000, pins: [] },
    }
    expect(() =>
      createFailureRecord(forgetfulVoters, faultFree, 'one leader a term', names),
    ).toThrow(/the property holds in its run/)
  })
})
