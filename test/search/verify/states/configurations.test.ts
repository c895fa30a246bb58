import * as fc from 'fast-check'
import { cluster } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { Configurations } from '../../../../src/search/verify/states/configurations.ts'
import { LocalStates } from '../../../../src/search/verify/states/nodes/local-states.ts'
import { tableNode } from '../random-protocol.ts'

/** Sets up numbered messages on two links to one node. */
function setUp(network: 'unordered' | 'ordered' | 'set') {
  const local = new LocalStates(cluster(3, tableNode({ rows: [], fuel: 0 })), {}, [], {
    dropsUnhandled: true,
  })
  const waiting = { isOrdered: network === 'ordered', isSet: network === 'set' }
  const configurations = new Configurations(local, waiting)
  const envelope = ([from, number]: Sent) =>
    local.envelopes.intern({ from, to: 0, message: { type: `word${number}` } })
  const all = (sent: readonly Sent[]) => sent.map(envelope)
  const addMessage = (before: number, sent: Sent) => {
    const vector = Int32Array.of(before)
    local.transitions.add({ next: 0, sends: [envelope(sent)], history: 0 })
    configurations.send(sent[0], local.transitions.size - 1, vector, 0, null)
    return vector[0]!
  }
  return {
    addMessage,
    local,
    configurations,
    envelope,
    all,
    empty: configurations.internWith(local.getInitialState(0)),
  }
}

type Sent = readonly [from: number, number: number]
const messages = fc.array(fc.tuple(fc.constantFrom(1, 2), fc.integer({ min: 0, max: 3 })), {
  maxLength: 12,
})

describe('a node configuration', () => {
  it('has one id regardless of arrival order in an unordered network', async () => {
    await fc.assert(
      fc.property(
        messages.chain((sent) =>
          fc.tuple(fc.constant(sent), fc.shuffledSubarray(sent, { minLength: sent.length })),
        ),
        fc.constantFrom('unordered', 'set'),
        ([sent, shuffled], network) => {
          const { configurations, all, addMessage, empty } = setUp(network as 'set')
          const one = sent.reduce(addMessage, empty)
          const other = shuffled.reduce(addMessage, empty)
          expect(other).toBe(one)
          const expected = network === 'set' ? new Set(all(sent)) : all(sent)
          expect([...configurations.getMessages(one)].sort()).toEqual([...expected].sort())
        },
      ),
    )
  })

  it('keeps each link in order in an ordered network, and delivers from its head', async () => {
    await fc.assert(
      fc.property(messages, (sent) => {
        const { configurations, all, envelope, addMessage, empty } = setUp('ordered')
        const full = sent.reduce(addMessage, empty)
        const expected = [1, 2].flatMap((link) => sent.filter(([from]) => from === link))
        expect([...configurations.getMessages(full)]).toEqual(all(expected))
        let left = full
        for (const each of expected) left = configurations.after(left, envelope(each), -1)
        expect(left).toBe(empty)
      }),
    )
  })

  it('has a hash that is independent of how it was built', async () => {
    await fc.assert(
      fc.property(messages, fc.constantFrom('unordered', 'set', 'ordered'), (sent, network) => {
        const { local, configurations, all, addMessage, empty } = setUp(network as 'set')
        const one = sent.reduce(addMessage, empty)
        expect(configurations.internWith(local.getInitialState(0), all(sent))).toBe(one)
        const { high, low } = configurations.computeHash(one, local.locals, local.envelopes)
        expect([configurations.high(one), configurations.low(one)]).toEqual([high, low])
        if (!configurations.isAdditive) return
        const sum = all(sent).reduce(
          (half, each) => (half + local.envelopes.high.items[each]!) | 0,
          0,
        )
        expect((high - configurations.high(empty)) | 0).toBe(sum)
      }),
    )
  })
})
