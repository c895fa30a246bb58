import { describe, expect, it } from 'vitest'
import { consistentHashingBugs, placementBugs } from '../../../src/lightcone.ts'
import {
  type ConsistentHashingBug,
  selectRules,
} from '../../../src/protocols/consistent-hashing/bugs.ts'
import { storeRules } from '../../../src/protocols/consistent-hashing/rules.ts'

const names = Object.keys(consistentHashingBugs) as ConsistentHashingBug[]

describe('the planted bugs of consistent hashing', () => {
  it('are those of placement and of the store, each with a unique id', () => {
    expect(names).toEqual(expect.arrayContaining(Object.keys(placementBugs)))
    expect(names.map((name) => consistentHashingBugs[name].id).sort()).toEqual([
      'H1',
      'H2',
      'H3',
      'H4',
      'H5',
      'Q1',
      'Q2',
    ])
  })

  it.each(names)('%s breaks one thing: a rule, a setting or the placement', (name) => {
    const { rules, changes, plant } = consistentHashingBugs[name]
    expect([rules, changes, plant].filter((part) => part !== undefined)).toHaveLength(1)
  })

  it('leave all rules but their own as they are', () => {
    expect(selectRules(undefined)).toBe(storeRules)
    for (const name of names) {
      const { rules = {} } = consistentHashingBugs[name]
      expect(selectRules(name)).toEqual({ ...storeRules, ...rules })
    }
  })
})

describe('the rules', () => {
  it('let a replica accept writes of its own view only; H2 accepts earlier views too', () => {
    const { takesWrites } = selectRules('write-during-handoff-is-lost')
    expect([1, 2, 3].map((view) => storeRules.takesWrites(2, view))).toEqual([false, true, false])
    expect([1, 2, 3].map((view) => takesWrites(2, view))).toEqual([true, true, false])
  })

  it('make a read write back a value that fewer than W replicas have; Q1 never does', () => {
    const { writesBack } = selectRules('read-without-write-back')
    expect([1, 2, 3].map((holders) => storeRules.writesBack(holders, 2))).toEqual([
      true,
      false,
      false,
    ])
    expect([1, 2, 3].map((holders) => writesBack(holders, 2))).toEqual([false, false, false])
  })
})
