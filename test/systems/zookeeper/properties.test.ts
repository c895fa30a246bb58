import { expect, it } from 'vitest'
import { oneLiveSessionPerLock } from '../../../src/entries/zookeeper.ts'
import type { Property } from '../../../src/index.ts'
import { treesAgree } from '../../../src/systems/zookeeper/properties.ts'
import { applyTransaction, createTree, type Tree } from '../../../src/systems/zookeeper/tree.ts'

/** Shows a property the given nodes one after the other, and returns its first complaint. */
function check(property: Property, ...nodes: (readonly [kind: string, state: object])[]) {
  const views = nodes.map(([kind, state], index) => ({
    id: `n${index + 1}`,
    index,
    up: true,
    kind,
    state,
  }))
  const monitor = property.monitor(views)
  return views.map((view) => monitor.changed!(view, 0)).find((message) => message !== null)
}

function createServer(...sessions: string[]) {
  const tree: Tree = createTree()
  for (const session of sessions)
    applyTransaction(tree, [1, 1], { type: 'createSession', session, timeout: 1 })
  return ['zookeeper', { tree, applied: 2 }] as const
}

const holder = (session: string) =>
  ['zookeeper-lock', { places: { a: { isHeld: true, session } } }] as const

it('oneLiveSessionPerLock fails for two holders only if both sessions are alive', () => {
  expect(check(oneLiveSessionPerLock, createServer('s', 't'), holder('s'), holder('t'))).toBe(
    'n2 and n3 both hold /a',
  )
  expect(check(oneLiveSessionPerLock, createServer('t'), holder('s'), holder('t'))).toBeUndefined()
})

it('treesAgree fails for different trees after the same transactions', () => {
  expect(check(treesAgree, createServer('s'), createServer('t'))).toContain('after entry 2')
})
