import { describe, expect, it } from 'vitest'
import { planOf, simulate } from '../../../src/engine.ts'
import { type PlacementSuiteOptions, placementSuite } from '../../../src/entries/conformance.ts'
import { check } from '../../../src/front-ends/testing/fast-check.ts'
import { drawSteps } from '../../../src/protocols/conformance/placement-changes.ts'
import { plainProperties } from '../../../src/protocols/conformance/placement-checks.ts'
import { Random } from '../../../src/simulator/kernel/random.ts'
import { findViolation } from './runs.ts'

function hash(text: string): number {
  let value = 0x811c9dc5
  for (let index = 0; index < text.length; index++)
    value = Math.imul(value ^ text.charCodeAt(index), 0x01000193)
  value = Math.imul(value ^ (value >>> 16), 0x85ebca6b)
  return Math.imul(value ^ (value >>> 13), 0xc2b2ae35) >>> 0
}

const listPoints = (member: string) =>
  Array.from({ length: 60 }, (_, index) => ({ member, at: hash(`${member}#${index}`) >>> 16 }))

/** A correct ring of 16 bits. Its subclasses have one mistake each. */
class Ring {
  points: { member: string; at: number }[] = []

  constructor(members: readonly string[]) {
    for (const member of members) Ring.prototype.join.call(this, member)
  }

  join(member: string) {
    this.points.push(...listPoints(member))
    this.points.sort((a, b) => a.at - b.at || (a.member < b.member ? -1 : 1))
  }

  leave(member: string) {
    this.points = this.points.filter((point) => point.member !== member)
  }

  place(key: string, replicas: number) {
    const { points } = this
    const at = hash(key) >>> 16
    const first = points.findIndex((point) => point.at >= at)
    const found = new Set<string>()
    for (let step = 0; step < points.length && found.size < replicas; step++)
      found.add(points[(Math.max(0, first) + step) % points.length].member)
    return [...found]
  }
}

class DeletesSharedPoints extends Ring {
  leave(member: string) {
    const own = listPoints(member).map(({ at }) => at)
    this.points = this.points.filter(({ at }) => !own.includes(at))
  }
}

class LeavesByPrefix extends Ring {
  leave(member: string) {
    this.points = this.points.filter((point) => !point.member.startsWith(member))
  }
}

class IgnoresReturn extends Ring {
  departed = new Set<string>()
  leave(member: string) {
    this.departed.add(member)
    super.leave(member)
  }
  join(member: string) {
    if (!this.departed.has(member)) super.join(member)
  }
}

/** Caches its last 20 primaries, and keeps them when a member joins. */
class KeepsSmallCache extends Ring {
  cache = new Map<string, string[]>()
  leave(member: string) {
    this.cache.clear()
    super.leave(member)
  }
  place(key: string, replicas: number) {
    if (replicas > 1) return super.place(key, replicas)
    if (!this.cache.has(key)) this.cache.set(key, super.place(key, 1))
    if (this.cache.size > 20) this.cache.delete(this.cache.keys().next().value)
    return this.cache.get(key)
  }
}

/** Misses a join and a leave with no lookup between them. */
class RefreshesBySize extends Ring {
  view = new Ring([])
  place(key: string, replicas: number) {
    if (this.view.points.length !== this.points.length) this.view.points = [...this.points]
    return this.view.place(key, replicas)
  }
}

/** Moves as few slots as possible, so its result depends on history by design. */
class SlotTable {
  slots = new Map<string, number[]>()
  owners: string[] = []

  constructor(members: readonly string[]) {
    this.slots.set(members[0], [...new Array(240).keys()])
    this.owners = new Array(240).fill(members[0])
    for (const member of members.slice(1)) this.join(member)
  }

  join(member: string) {
    this.slots.set(member, [])
    for (let count = 0; count < 240 / this.slots.size; count++)
      this.assign(this.slots.get(this.sortByLoad().at(-1)).pop(), member)
  }

  leave(member: string) {
    const freed = this.slots.get(member)
    this.slots.delete(member)
    for (const slot of freed) this.assign(slot, this.sortByLoad()[0])
  }

  place(key: string) {
    return [this.owners[hash(key) % 240]]
  }

  sortByLoad() {
    return [...this.slots].sort(([, a], [, b]) => a.length - b.length).map(([member]) => member)
  }

  assign(slot: number, member: string) {
    this.slots.get(member).push(slot)
    this.owners[slot] = member
  }
}

const history = 'independent of history'
const createSuite = (Placement, options?: PlacementSuiteOptions) =>
  placementSuite((members) => new Placement(members), options)

/** Runs steps such as `join a`, and returns the first violation. */
function runSteps(suite, ...steps: string[]) {
  const membership = steps.map((step) => {
    const [type, member] = step.split(' ')
    return { type, ...(member && { member }) }
  })
  return simulate(suite, { plan: { ...planOf(suite, 1), operations: { membership } } })
    .violations[0]
}

it('a correct ring passes', { tags: 'slow' }, () => {
  expect(findViolation(createSuite(Ring), 20)).toBeNull()
})

const mistakes = {
  DeletesSharedPoints,
  LeavesByPrefix,
  IgnoresReturn,
  KeepsSmallCache,
  RefreshesBySize,
}

it.for(Object.entries(mistakes))('%s depends on history', { tags: 'slow' }, ([, Placement]) => {
  expect(findViolation(createSuite(Placement), 100)).toBe(history)
})

it('a failure shrinks to the fewest members and changes, and names them', { tags: 'slow' }, () => {
  class NeverLeaves extends Ring {
    leave() {}
  }
  for (const seed of [1, 2])
    expect(() => check(createSuite(NeverLeaves), { seed, corpus: false })).toThrow(
      /built with node-\d+, node-\d+, then node-\d+ leaves\. Key[\s\S]*not\s+a\s+member[\s\S]*except:\s+\['independent\s+of\s+history'\]/,
    )
})

it('an algorithm that depends on history by design passes the rest', { tags: 'slow' }, () => {
  const except = ['independent of join order'] as const
  expect(findViolation(createSuite(SlotTable, { replicas: 1, except }), 20)).toBe(history)
  expect(
    findViolation(createSuite(SlotTable, { replicas: 1, except: [...except, history] }), 60),
  ).toBeNull()
})

describe('the other properties are checked on the changed ring', () => {
  const findAfterJoin = (join) => {
    const suite = placementSuite((members) => Object.assign(new Ring(members), { join }), {
      except: [history],
    })
    return runSteps(suite, 'join a', 'join b', 'absent c', 'lookups', 'join c')
  }

  it('distinct replicas', () => {
    expect(findAfterJoin(() => {})).toMatchObject({ property: 'distinct replicas' })
  })

  it('minimal movement', () => {
    function swapOwners(member) {
      for (const point of this.points) point.member = point.member === 'a' ? 'b' : 'a'
      Ring.prototype.join.call(this, member)
    }
    expect(findAfterJoin(swapOwners)).toMatchObject({
      property: 'minimal movement',
      message: expect.stringContaining('then c joins.'),
    })
  })

  it('balance', () => {
    function addOnePoint(member) {
      this.points.push({ member, at: 65_535 })
    }
    expect(findAfterJoin(addOnePoint)).toMatchObject({ property: 'balance' })
  })
})

it('the order of joins is checked on new rings', () => {
  const suite = placementSuite((members) => ({
    place: (_key, replicas) => members.slice(0, replicas),
    join() {},
    leave() {},
  }))
  expect(runSteps(suite, 'join a', 'join b')).toMatchObject({
    property: 'independent of join order',
  })
})

it('impossible steps are skipped, so the ring is never empty', () => {
  const calls: string[] = []
  const suite = placementSuite(
    (members) => ({
      place: () => members.slice(0, 1),
      join: (member) => calls.push(`join ${member}`),
      leave: (member) => calls.push(`leave ${member}`),
    }),
    { replicas: 1 },
  )
  runSteps(suite, 'absent a', 'join a', 'leave a')
  runSteps(suite, 'join a', 'leave a', 'leave b', 'join a', 'join b', 'leave a', 'join a')
  expect(calls).toEqual(['join b', 'leave a', 'join a'])
})

it('a drawn list has at most ten members, and some members return', () => {
  const lists = Array.from({ length: 30 }, (_, seed) => drawSteps(new Random(`${seed}`)))
  for (const steps of lists)
    expect(new Set(steps.flatMap(({ member }) => member ?? [])).size).toBeLessThanOrEqual(10)
  const texts = lists.map((steps) => steps.map(({ type, member }) => `${type} ${member};`).join(''))
  expect(texts.join('\n')).toMatch(/leave (node-\d+);.*join \1;/)
})

it('an error in a change is a violation that names the change', () => {
  class Throws extends Ring {
    leave() {
      throw new RangeError('No such point.')
    }
  }
  expect(runSteps(createSuite(Throws), 'join a', 'join b', 'leave a')).toMatchObject({
    property: history,
    message: expect.stringMatching(/then a leaves\. It threw RangeError/),
  })
})

it('an error that a new ring throws too is not blamed on history', () => {
  class NeedsMembers extends Ring {
    place(key: string, replicas: number) {
      const found = super.place(key, replicas)
      if (found.length < replicas) throw new RangeError('Too few members.')
      return found
    }
  }
  const steps = ['join a', 'join b', 'join c', 'leave a']
  expect(runSteps(createSuite(NeedsMembers), ...steps).property).toBe('distinct replicas')
  expect(runSteps(createSuite(NeedsMembers, { except: plainProperties }), ...steps).property).toBe(
    history,
  )
})

describe('the contract', () => {
  it('lists the property of history only for a ring that can change', () => {
    const listNames = (suite) => suite.holds.map(({ name }) => name)
    const plain = (members) => () => members
    expect(listNames(createSuite(Ring))).toContain(history)
    expect(listNames(placementSuite(plain))).not.toContain(history)
    expect(listNames(placementSuite(plain, { except: [history] }))).toHaveLength(4)
  })

  it('refuses an object that lacks a method', () => {
    expect(() => placementSuite(() => ({ place: () => [], join() {} }))).toThrow(/without leave/)
  })

  it('gives the error of a ring that could not be built when the suite was defined', () => {
    let isLoaded = false
    const suite = placementSuite((members) => {
      if (!isLoaded) throw new RangeError('Not loaded.')
      return new Ring(members)
    })
    isLoaded = true
    expect(simulate(suite, { seed: 1 }).violations[0].message).toMatch(/At that time.*Not loaded/)
  })

  it('reports the error of a ring that refuses ten members', () => {
    const suite = placementSuite((members) => {
      if (members.length > 2) throw new RangeError('Too many.')
      return new Ring(members)
    })
    expect(runSteps(suite, 'join a', 'join b', 'join c').message).toMatch(/It threw RangeError/)
  })

  it.each([
    ['a promise from a change', { leave: () => Promise.resolve() }, /synchronous/],
    ['a lookup that returns no array', { place: () => 'a' }, /replicas: 1/],
    ['Math.random in a change', { leave: () => Math.random() }, /function of its members/],
  ])('explains %s', (_name, methods, expected) => {
    const suite = placementSuite((members) => Object.assign(new Ring(members), methods))
    expect(runSteps(suite, 'join a', 'join b', 'leave a')).toMatchObject({
      message: expect.stringMatching(expected),
    })
  })

  it('fails a function whose form depends on its members, whose changes would go untested', () => {
    const suite = placementSuite((members) =>
      members.length === 10
        ? (key, count) => new Ring(members).place(key, count)
        : new Ring(members),
    )
    expect(findViolation(suite, 5)).toBe('distinct replicas')
  })
})
