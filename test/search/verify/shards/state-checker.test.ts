import * as fc from 'fast-check'
import { always, sometimes } from 'lightcone'
import { expect, it } from 'vitest'
import { Frontier } from '../../../../src/search/verify/order/frontier.ts'
import { SearchPosition } from '../../../../src/search/verify/shards/findings.ts'
import { StateChecker } from '../../../../src/search/verify/shards/state-checker.ts'
import { VisitedSet } from '../../../../src/search/verify/shards/visited.ts'
import { CheckedModel } from '../../../../src/search/verify/states/checked-model.ts'
import { Lookahead } from '../../../../src/search/verify/states/lookahead.ts'
import {
  successorIdOffset,
  successorNodeOffset,
  successorStride,
  successorVectorOffset,
} from '../../../../src/search/verify/states/successor-batch.ts'
import { createScenario, randomProtocol, tableNode } from '../random-protocol.ts'

const tables = tableNode({ rows: [], fuel: 0 })
const modes = always('one mode', tables, (states) =>
  states.every(({ mode }) => mode === states[0]!.mode),
)
const kept = sometimes('all keep', tables, (states) => states.every((state) => state.kept === 1))

it('checking states in a batch gives the same findings as checking them one by one', async () => {
  await fc.assert(
    fc.property(randomProtocol, (protocol) => {
      const scenario = createScenario(protocol, { holds: [modes], reaches: [kept] })
      const model = new CheckedModel({ scenario, bounds: scenario.verify!, operations: {} }, {})
      const { system } = model
      const level = new Frontier()
      const visited = new VisitedSet()
      system.visitInitial({
        found: ({ vector, length, high, low }) => {
          visited.add(high, low, -1)
          level.push(vector, length, 0, high, low)
        },
        stayed: () => {},
      })
      visited.startLevel(1)
      const reader = level.createReader()
      reader.countContiguous(1)
      const lookahead = new Lookahead(system)
      const { batch } = lookahead
      lookahead.predict(reader.chunk, reader.nextStart, reader.stride, 1)
      visited.makeRoom(batch.end)
      visited.addAll(batch, reader.chunk)
      const next = new Frontier()
      next.addAll(batch, reader.chunk, system.length)
      lookahead.applySteps(next.lastChunk)
      const position = new SearchPosition(visited)
      const { items, end } = batch
      const alone = new StateChecker(model, position)
      for (let at = 0; at < end; at += successorStride) {
        position.moveToSuccessor(items[at + successorIdOffset]!)
        expect(
          alone.checkState(
            next.lastChunk,
            items[at + successorNodeOffset]!,
            items[at + successorVectorOffset]!,
          ),
        ).toBe(true)
      }
      const together = new StateChecker(model, position)
      together.checkBatch(batch, next.lastChunk)
      expect([...together.violations.candidates]).toEqual([...alone.violations.candidates])
      expect([...together.reached.candidates]).toEqual([...alone.reached.candidates])
    }),
  )
})
