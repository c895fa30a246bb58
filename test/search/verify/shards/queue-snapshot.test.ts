import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { Frontier, frontierHeaderLength } from '../../../../src/search/verify/order/frontier.ts'
import { exportQueue, importQueues } from '../../../../src/search/verify/shards/queue-snapshot.ts'
import { VisitedSet } from '../../../../src/search/verify/shards/visited.ts'
import type {
  NextState,
  SuccessorVisitor,
} from '../../../../src/search/verify/states/next-state.ts'
import { TransitionSystem } from '../../../../src/search/verify/states/transition-system.ts'
import { decodeState, type VisitedState } from '../../../../src/search/verify/visited-state.ts'
import { createScenario, randomProtocol } from '../random-protocol.ts'

interface DecodedState {
  readonly state: VisitedState
  readonly number: number
  readonly high: number
  readonly low: number
}

/** Decodes the states in a frontier. */
function decodeFrontier(system: TransitionSystem, { records }: Frontier): readonly DecodedState[] {
  const kept: DecodedState[] = []
  for (let at = 0; at < records.length; at += frontierHeaderLength + records[at]!) {
    const vector = records.slice(
      at + frontierHeaderLength,
      at + frontierHeaderLength + records[at]!,
    )
    const [number, high, low] = [records[at + 1]!, records[at + 2]!, records[at + 3]!]
    kept.push({ state: decodeState(system, vector), number, high, low })
  }
  return kept
}

/** Pushes each successor onto a frontier. */
class FrontierFiller implements SuccessorVisitor {
  readonly frontier = new Frontier()
  private readonly first: number

  constructor(first: number) {
    this.first = first
  }

  found({ vector, length, high, low }: NextState): void {
    this.frontier.push(vector, length, this.first + this.frontier.size, high, low)
  }

  stayed(): void {}
}

it('queued states have the same meaning in a search with different ids', async () => {
  await fc.assert(
    fc.property(randomProtocol, (protocol) => {
      const model = createScenario(protocol)
      const [system, other] = [1, 2].map(
        () =>
          new TransitionSystem(
            { scenario: model, bounds: model.verify!, operations: {} },
            model.holds,
          ),
      )
      const current = new FrontierFiller(0)
      system!.visitInitial(current)
      const next = new FrontierFiller(current.frontier.size)
      const reader = current.frontier.createReader()
      reader.advance()
      system!.expand(reader.chunk, reader.start, reader.high, reader.low, next)
      const visited = new VisitedSet()
      visited.makeRoom(current.frontier.size + next.frontier.size)
      visited.startLevel(current.frontier.size)
      const beginning = new FrontierFiller(0)
      system!.visitInitial(beginning)
      const waiting = exportQueue(
        system!,
        beginning.frontier.records,
        next.frontier.records,
        visited,
      )
      // Reverse the order, so that their parts get different ids there.
      const { definitions } = waiting
      const turned = definitions.map(({ numbers, values }) => ({
        numbers: [...numbers].reverse(),
        values: [...values].reverse(),
      }))
      const frontiers = { current: new Frontier(), next: new Frontier() }
      importQueues(
        [structuredClone({ ...waiting, definitions: turned })],
        other!,
        frontiers,
        visited,
      )
      expect(decodeFrontier(other!, frontiers.current)).toEqual(
        decodeFrontier(system!, beginning.frontier),
      )
      expect(decodeFrontier(other!, frontiers.next)).toEqual(decodeFrontier(system!, next.frontier))
    }),
  )
})
