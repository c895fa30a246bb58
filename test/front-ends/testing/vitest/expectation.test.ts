import { describe, expect, it } from 'vitest'
import '../../../../src/front-ends/testing/vitest.ts'
import { ms } from '../../../../src/simulator/kernel/time.ts'
import { simulate } from '../../../../src/simulator/simulation/simulate.ts'
import lock, { mutualExclusion, persistentLock } from '../lock-server.ts'
import { messageOf } from './message-of.ts'

const failing = simulate(lock, { seed: 1 })
const passing = simulate({ ...persistentLock, until: ms(100) }, { seed: 1 })

describe('a matcher', () => {
  it('works as an asymmetric matcher, also when negated', () => {
    expect({ run: passing }).toEqual({ run: expect.toUphold(mutualExclusion) })
    expect({ run: failing }).toEqual({ run: expect.not.toUphold(mutualExclusion) })
    expect({ run: failing }).not.toEqual({ run: expect.toUphold(mutualExclusion) })
    expect([passing]).not.toContainEqual(expect.not.toReplayIdentically())
    expect([failing, passing]).toEqual([expect.toHaveExercised('crash'), expect.anything()])
  })

  it("puts the user's custom message first", () => {
    expect(messageOf(() => expect(passing, 'at first').not.toUphold(mutualExclusion))).toBe(
      "at first: Expected the run not to uphold 'mutual exclusion', but it does.",
    )
  })
})
