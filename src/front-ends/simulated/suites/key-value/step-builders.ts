// The vocabulary in which episodes are written.

import type { Tolerance } from '../../../../protocols/conformance/fault-profiles.ts'
import type { Random } from '../../../../simulator/kernel/random.ts'
import type { ChangeMethod } from './membership/members.ts'
import type { KeyChoice, Role, Step } from './steps.ts'

/** A connection breaks when its data has been unacknowledged for this many timeouts. */
export const connectionTimeouts = 6

export interface Episode {
  /** The faults without which it is pointless. Its other faults are skipped unless tolerated. */
  readonly needs: readonly (keyof Tolerance)[]
  /** Whether it stops a server between two changes of its files, which only programs have. */
  readonly needsFiles?: true
  /** Whether only linearizability says what its requests must return. */
  readonly needsLinearizability?: true
  /** Whether only the adapter's `members` can show its bugs. */
  readonly needsMemberLists?: true
  /** Set if it changes the members: the function of the adapter without which it is pointless. */
  readonly needsMethod?: ChangeMethod
  /**
   * For a rough episode: its runs in 50 seeds. One that draws much of its course needs several.
   * @defaultValue 1
   */
  readonly runs?: number | 'each-size'
  draw(random: Random, tolerates: Tolerance, serverCount: number): Step[]
}

export const leader: readonly Role[] = ['leader']
export const first: readonly Role[] = ['first']
export const second: readonly Role[] = ['second']
export const followers = [...first, ...second]
export const all = [...leader, ...followers]

export const put = (to: readonly Role[], key: KeyChoice = 'fresh'): Step => ({
  type: 'put',
  to,
  key,
})
export const get = (to: readonly Role[], key: KeyChoice = 'acknowledged'): Step => ({
  type: 'get',
  to,
  key,
})
export const cas = (to: readonly Role[]): Step => ({ type: 'cas', to, key: 'shared' })
export const write = (to: Role, key: KeyChoice = 'fresh'): Step => ({ type: 'write', to, key })
export const poll = (to: readonly Role[], request: 'put' | 'get'): Step => ({
  type: 'poll',
  to,
  request,
})
export const cut = (from: readonly Role[], to: readonly Role[]): Step => ({
  type: 'partition',
  from,
  to,
})
export const wait = (lasts: number): Step => ({ type: 'wait', lasts })
export const awaitReplies = (lasts = 1): Step => ({ type: 'await-replies', lasts })
export const heal: Step = { type: 'heal' }
export const slow: Step = { type: 'slow' }

export function drawStop(random: Random, { powerLoss }: Tolerance): 'kill' | 'crash' {
  return powerLoss === false ? 'kill' : random.pick(['kill', 'crash'] as const)
}
