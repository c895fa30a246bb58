import { expect, it } from 'vitest'
import { always } from '../../../src/simulator/properties/always.ts'
import { alwaysStep } from '../../../src/simulator/properties/always-step.ts'
import { alwaysWithMemory } from '../../../src/simulator/properties/always-with-memory.ts'
import { sometimes } from '../../../src/simulator/properties/sometimes.ts'
import { counter, views } from './properties.ts'

const other = { kind: 'other', id: 'x', index: 2, up: true, state: { count: 99 } }

it('always evaluates all nodes of its kind after each change', () => {
  const nodes = views(1, 2)
  const property = always('sum', counter, (states) => {
    const sum = states.reduce((total, { count }) => total + count, 0)
    return sum <= 5 || `the sum is ${sum}`
  })
  expect(property).toMatchObject({ name: 'sum', type: 'always', kinds: ['counter'] })
  const monitor = property.monitor([...nodes, other])
  expect(monitor.changed!(nodes[0]!, 0)).toBeNull()
  nodes[1]!.state = { count: 5 }
  expect(monitor.changed!(nodes[1]!, 0)).toBe('the sum is 6')
  expect(monitor.exercised()).toBe(2)
})

it('always over several kinds receives the states under the given keys', () => {
  const nodes = views(1, 2)
  const property = always(
    'x',
    { counters: counter, others: { kind: 'other' } },
    ({ counters, others }) => {
      return counters.length === 2 && others.length === 1
    },
  )
  expect(property.kinds).toEqual(['counter', 'other'])
  expect(property.monitor([...nodes, other]).changed!(other, 0)).toBeNull()
  expect(property.monitor(nodes).changed!(nodes[0]!, 0)).toBe('')
})

it("alwaysStep compares each node's state with its own previous state", () => {
  const nodes = views(5, 1)
  const property = alwaysStep(
    'grows',
    counter,
    ({ count }) => count,
    (before, after, { id }) => after >= before || `${id} fell from ${before} to ${after}`,
  )
  const monitor = property.monitor(nodes)
  nodes[1]!.state.count = 2
  expect(monitor.changed!(nodes[1]!, 0)).toBeNull()
  nodes[0]!.state.count = 4
  expect(monitor.changed!(nodes[0]!, 0)).toBe('n1 fell from 5 to 4')
  expect(monitor.changed!(nodes[0]!, 0)).toBeNull()
  expect(monitor.exercised()).toBe(3)
})

it('alwaysWithMemory keeps its memory within a run, but not across runs', () => {
  const nodes = views(7, 7)
  const property = alwaysWithMemory(
    'each count at one node',
    counter,
    () => ({ seen: {} as Record<number, string> }),
    ({ seen }, { count }, { id }) => {
      seen[count] ??= id
      return seen[count] === id || `${id} has ${count}, as ${seen[count]} had`
    },
  )
  const monitor = property.monitor(nodes)
  expect(monitor.changed!(nodes[0]!, 0)).toBeNull()
  expect(monitor.changed!(nodes[1]!, 0)).toBe('n2 has 7, as n1 had')
  expect(property.monitor(nodes).changed!(nodes[1]!, 0)).toBeNull()
})

it('sometimes reports whether a state was reached, or how often a label was noted', () => {
  const nodes = views(1, 2)
  const reached = sometimes('both alike', counter, ([a, b]) => a!.count === b!.count).monitor(nodes)
  expect(reached.changed!(nodes[0]!, 0)).toBeNull()
  expect(reached.exercised()).toBe(0)
  nodes[0]!.state.count = 2
  reached.changed!(nodes[0]!, 0)
  nodes[0]!.state.count = 3
  reached.changed!(nodes[0]!, 0)
  expect(reached.exercised()).toBe(1)
  const noted = sometimes('elected').monitor(nodes)
  expect(noted.ended!({ at: 0, history: [], notes: new Map([['elected', 3]]) })).toBeNull()
  expect(noted.exercised()).toBe(3)
})

it("sometimes is not reached by a predicate's failure message", () => {
  const nodes = views(1)
  const property = sometimes('two', counter, ([first]) => first.count === 2 || 'not yet')
  const monitor = property.monitor(nodes)
  monitor.changed(nodes[0], 0)
  expect(monitor.exercised()).toBe(0)
  nodes[0].state = { count: 2 }
  monitor.changed(nodes[0], 0)
  expect(monitor.exercised()).toBe(1)
})

it('sometimes is not reached by an empty list, and refuses a promise', () => {
  const countReached = (predicate) => {
    const nodes = views(1)
    const monitor = sometimes('goal', counter, predicate).monitor(nodes)
    monitor.changed(nodes[0], 0)
    return monitor.exercised()
  }
  expect(countReached((states) => states.filter(() => false))).toBe(0)
  expect(countReached((states) => states.map(() => false))).toBe(0)
  expect(countReached((states) => states.filter(() => true))).toBe(1)
  expect(() => countReached(async () => false)).toThrow(/returned a promise/)
})
