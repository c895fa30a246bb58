import { defineNode, defineVariant, paxos } from 'lightcone'
import { expect, it } from 'vitest'
import { describeKind } from '../../../../../src/failures/recording/recording.ts'
import { isViewOf } from '../../../../../src/front-ends/viewer/views/shared/protocol-view.ts'

it('a view belongs to a built-in definition and its variants, not to their name', () => {
  const namesake = defineNode('paxos', { initial: () => ({ promised: 1 }) })
  const changes = { initial: () => ({ count: 0 }) }
  const kinds = [paxos, defineVariant(paxos, changes), namesake, defineVariant(namesake, changes)]
  const hasView = kinds.map((kind) => isViewOf({ kinds: ['paxos'] }, describeKind(kind())))
  expect(hasView).toEqual([true, true, false, false])
})
