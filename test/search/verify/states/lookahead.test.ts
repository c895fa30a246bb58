import * as fc from 'fast-check'
import { alwaysWithMemory } from 'lightcone'
import { expect, it } from 'vitest'
import { Frontier } from '../../../../src/search/verify/order/frontier.ts'
import { CheckedModel } from '../../../../src/search/verify/states/checked-model.ts'
import { Lookahead } from '../../../../src/search/verify/states/lookahead.ts'
import type {
  NextState,
  SuccessorVisitor,
} from '../../../../src/search/verify/states/next-state.ts'
import {
  successorHighOffset,
  successorKeyHighOffset,
  successorKeyLowOffset,
  successorLowOffset,
  successorStride,
  successorVectorOffset,
} from '../../../../src/search/verify/states/successor-batch.ts'
import { TransitionSystem } from '../../../../src/search/verify/states/transition-system.ts'
import { createScenario, randomProtocol, symmetricProtocol, tableNode } from '../random-protocol.ts'

interface Found {
  readonly text: string
  readonly vector: Int32Array
  readonly high: number
  readonly low: number
}

/** Records each successor. */
class SuccessorRecorder implements SuccessorVisitor {
  states: Found[] = []
  stays = 0

  found({ vector, high, low }: NextState): void {
    this.states.push(toKey(vector, high, low))
  }

  stayed(steps: number): void {
    this.stays += steps
  }

  take(): { readonly found: readonly Found[]; readonly stays: number } {
    const { states: found, stays } = this
    this.states = []
    this.stays = 0
    return { found, stays }
  }
}

function toKey(vector: Int32Array, high: number, low: number): Found {
  return { text: `${vector}: ${high} ${low}`, vector: vector.slice(), high, low }
}

it('predicts the successors and fingerprints of a batch, and the successor count of each state', {
  tags: 'slow',
}, async () => {
  await fc.assert(
    fc.property(randomProtocol, fc.boolean(), (protocol, isCached) => {
      const model = createScenario(protocol)
      const system = new TransitionSystem(
        { scenario: model, bounds: model.verify!, operations: {} },
        model.holds,
      )
      const { length } = system
      const lookahead = new Lookahead(system)
      const { batch, successorCounts, unpredicted } = lookahead
      const noting = new SuccessorRecorder()
      system.visitInitial(noting)
      let states = noting.take().found
      for (let depth = 0; depth < 5 && states.length > 0; depth++) {
        const frontier = new Frontier()
        for (const [index, { vector, high, low }] of states.entries())
          frontier.push(vector, length, index, high, low)
        const reader = frontier.createReader()
        const count = reader.countContiguous(states.length)
        const { chunk, nextStart: first, stride } = reader
        // The first prediction fills the caches of steps and of sent messages.
        if (isCached) lookahead.predict(chunk, first, stride, count)
        lookahead.predict(chunk, first, stride, count)
        let stays = lookahead.selfLoops
        const foreseen: string[] = []
        const elsewhere = [...successorCounts.subarray(0, count)]
        for (let at = 0; at < unpredicted.length; at += 2) {
          reader.seek(first + unpredicted.items[at + 1]! * stride)
          system.takeFrom(
            chunk,
            reader.start,
            reader.high,
            reader.low,
            unpredicted.items[at]!,
            noting,
          )
          for (const { text, high, low } of noting.take().found)
            if (high === reader.high && low === reader.low) stays++
            else foreseen.push(text)
        }
        const { items, end } = batch
        const copies = new Frontier()
        copies.addAll(batch, chunk, length)
        lookahead.applySteps(copies.lastChunk)
        for (let at = 0; at < end; at += successorStride) {
          const place = items[at + successorVectorOffset]!
          const vector = copies.lastChunk.slice(place, place + length)
          const taken = toKey(
            vector,
            items[at + successorHighOffset]!,
            items[at + successorLowOffset]!,
          )
          foreseen.push(taken.text)
        }
        const nexts: Found[] = []
        let staysInTurn = 0
        for (const [index, state] of states.slice(0, count).entries()) {
          system.expand(state.vector, 0, state.high, state.low, noting)
          const { found, stays: own } = noting.take()
          const others = found.filter(({ high, low }) => high !== state.high || low !== state.low)
          const moving = others.length
          nexts.push(...others)
          staysInTurn += own + found.length - moving
          const slow = unpredicted.all.filter((state, at) => at % 2 === 1 && state === index).length
          expect(moving).toBeGreaterThanOrEqual(elsewhere[index]!)
          expect(moving).toBeLessThanOrEqual(elsewhere[index]! + slow)
        }
        expect(foreseen.sort()).toEqual(nexts.map(({ text }) => text).sort())
        expect(stays).toBe(staysInTurn)
        states = [...new Map(nexts.map((next) => [next.text, next])).values()].slice(0, 64)
      }
    }),
  )
})

it('predicts the canonical fingerprint that symmetry computes from the whole successor', {
  tags: 'slow',
}, async () => {
  const lastMode = alwaysWithMemory(
    'last mode',
    tableNode({ rows: [], fuel: 0 }),
    () => ({ mode: 0, node: '' }),
    (memory, { mode }, { id }) => Boolean(mode === 0 || Object.assign(memory, { mode, node: id })),
  )
  let renamedCount = 0
  await fc.assert(
    fc.property(symmetricProtocol, (protocol) => {
      const model = createScenario(protocol, { holds: [lastMode] })
      const bounds = { ...model.verify, symmetry: [Object.keys(model.nodes)] }
      const { system, symmetry } = new CheckedModel({ scenario: model, bounds, operations: {} }, {})
      const lookahead = new Lookahead(system, symmetry)
      const { length } = system
      let frontier = new Frontier()
      system.visitInitial({
        found: ({ vector, high, low }) => frontier.push(vector, length, 0, high, low),
        stayed() {},
      })
      for (let depth = 0; depth < 5 && frontier.size > 0; depth++) {
        const reader = frontier.createReader()
        const count = reader.countContiguous(16)
        lookahead.predict(reader.chunk, reader.nextStart, reader.stride, count)
        const { items, end } = lookahead.batch
        if (end === 0) break
        frontier = new Frontier()
        frontier.addAll(lookahead.batch, reader.chunk, length)
        lookahead.applySteps(frontier.lastChunk)
        const predicted: number[] = []
        const computed: number[] = []
        for (let row = 0; row < end; row += successorStride) {
          const vector = frontier.lastChunk.subarray(items[row + successorVectorOffset])
          const high = items[row + successorHighOffset]!
          symmetry!.fingerprint(vector, high, items[row + successorLowOffset]!)
          predicted.push(items[row + successorKeyHighOffset]!, items[row + successorKeyLowOffset]!)
          computed.push(symmetry!.high, symmetry!.low)
          if (symmetry!.high !== high) renamedCount++
        }
        expect(predicted).toEqual(computed)
      }
    }),
    { numRuns: 25 },
  )
  expect(renamedCount).toBeGreaterThan(0)
})
