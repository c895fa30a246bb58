import { describe, expect, it } from 'vitest'
import {
  type CommitStep,
  commitAgreement,
  commitIfAllVotedYes,
  commitOnlyIfAllVotedYes,
  commitProcess,
  noReversal,
} from '../../../src/protocols/problems/atomic-commit.ts'
import { nonBlocking } from '../../../src/protocols/problems/commit-progress.ts'
import type { Property } from '../../../src/simulator/properties/property.ts'

type Steps = { steps: CommitStep[] }

const processes = [
  commitProcess<Steps>({ kind: 'process' }, ({ steps }) => ({
    length: steps.length,
    at: (index) => steps[index]!,
  })),
]
const yes: CommitStep = {
  type: 'yes',
  transaction: 't',
  coordinator: 'c',
  participants: ['alice', 'bob'],
  work: null,
}
const commit: CommitStep = { type: 'commit', transaction: 't' }
const abort: CommitStep = { type: 'abort', transaction: 't' }

/** Returns the property's result after each of alice's and bob's steps. */
function checkSteps(property: Property, ...steps: [who: 'alice' | 'bob', step: CommitStep][]) {
  const nodes = ['alice', 'bob'].map((id, index) => ({
    id,
    index,
    kind: 'process',
    up: true,
    state: { steps: [] } as Steps,
  }))
  const monitor = property.monitor(nodes)
  return steps.map(([who, step], index) => {
    const node = nodes.find(({ id }) => id === who)!
    node.state.steps.push(step)
    return monitor.changed!(node, index)
  })
}

describe('the properties of atomic commitment (Bernstein, Hadzilacos & Goodman 1987, §7.3)', () => {
  it('AC1 finds two processes that decide differently, and names them', () => {
    expect(checkSteps(commitAgreement(processes), ['alice', commit], ['bob', commit])).toEqual([
      null,
      null,
    ])
    expect(checkSteps(commitAgreement(processes), ['alice', commit], ['bob', abort])).toEqual([
      null,
      'bob decided to abort t, alice to commit it',
    ])
  })

  it('AC2 finds a process that reverses its decision, not one that repeats it', () => {
    expect(checkSteps(noReversal(processes), ['alice', abort], ['alice', abort])).toEqual([
      null,
      null,
    ])
    expect(checkSteps(noReversal(processes), ['alice', abort], ['alice', commit])).toEqual([
      null,
      'alice decided to abort t, and later to commit it',
    ])
  })

  it('AC2 finds a decision that is changed in place', () => {
    const decision = { ...commit }
    const node = { id: 'bob', index: 0, kind: 'process', up: true, state: { steps: [decision] } }
    const monitor = noReversal(processes).monitor([node])
    expect(monitor.changed!(node, 0)).toBeNull()
    decision.type = 'abort'
    expect(monitor.changed!(node, 1)).toBe('bob decided to commit t, and later to abort it')
  })

  it('a vote keeps its deadline when the log before it is discarded', () => {
    const steps: CommitStep[] = [{ ...abort, transaction: 'old' }, yes]
    const node = { id: 'bob', index: 0, kind: 'process', up: true, state: { steps } }
    const monitor = nonBlocking(processes, { within: 10 }).monitor([node])
    monitor.changed!(node, 0)
    steps.shift()
    monitor.changed!(node, 9)
    expect(monitor.changed!(node, 11)).toMatch(/bob is blocked on t/)
  })

  it('AC3 finds a commit without every yes, and says whose is missing', () => {
    const property = commitOnlyIfAllVotedYes(processes)
    expect(checkSteps(property, ['alice', yes], ['bob', yes], ['bob', commit])).toEqual([
      null,
      null,
      null,
    ])
    expect(checkSteps(property, ['alice', yes], ['alice', commit])).toEqual([
      null,
      'alice decided to commit t without a yes of bob',
    ])
    expect(checkSteps(property, ['alice', commit])).toEqual([
      'alice decided to commit t, for which nobody voted',
    ])
  })

  it('AC4 finds an abort after unanimous yes votes, in either order', () => {
    const property = commitIfAllVotedYes(processes)
    const message = 'bob decided to abort t, for which all voted yes'
    expect(checkSteps(property, ['alice', yes], ['bob', yes], ['bob', abort])).toEqual([
      null,
      null,
      message,
    ])
    expect(checkSteps(property, ['bob', abort], ['alice', yes], ['bob', yes])).toEqual([
      null,
      null,
      message,
    ])
    expect(checkSteps(property, ['alice', yes], ['bob', abort])).toEqual([null, null])
  })
})
