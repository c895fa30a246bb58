import { expect, it } from 'vitest'
import {
  acceptedOnce,
  defineNode,
  ms,
  onlySentIsAccepted,
  scenario,
  simulate,
} from '../../../src/engine.ts'

type Lists = { sent: unknown[]; accepted: unknown[] }

/** Takes one step per millisecond, and returns each violation with its time. */
function findViolations(steps: readonly ((lists: Lists) => unknown)[]) {
  const node = defineNode<Lists, never, object, 'step'>('node', {
    initial: () => ({ sent: [], accepted: [] }),
    boot: (_, ctx) => ctx.after(ms(1), 'step'),
    timeout: {
      step(lists, ctx) {
        steps[ctx.now / ms(1) - 1]?.(lists)
        ctx.after(ms(1), 'step')
      },
    },
  })
  const acceptedBy = ({ accepted }: Lists) => accepted
  const holds = [
    onlySentIsAccepted(node, ({ sent }) => sent, node, acceptedBy),
    acceptedOnce(node, acceptedBy),
  ]
  const world = scenario({
    title: 'Lists',
    nodes: { n1: node() },
    until: ms(steps.length + 5),
    holds,
  })
  return simulate(world, { seed: 1, messages: 'trusted' }).violations.map(
    ({ at, message }) => `${at / ms(1)}: ${message}`,
  )
}

const pass = (message: unknown) => (lists: Lists) => [
  lists.sent.push(message),
  lists.accepted.push(message),
]

it.each<[string, (lists: Lists) => unknown, string[]]>([
  [
    'a forgery at once',
    ({ accepted }) => accepted.push(3),
    ['3: 3 was accepted, and nobody has sent it'],
  ],
  ['a replay at once', ({ accepted }) => accepted.unshift(1), ['3: 1 was accepted twice']],
  [
    'a sender that forgets at once',
    ({ sent }) => sent.pop(),
    ['3: 2 was accepted, and nobody has sent it'],
  ],
  ['a changed item at once', ({ accepted }) => accepted.fill(2), ['3: 2 was accepted twice']],
  ['nothing in a list that is only reordered', ({ accepted }) => accepted.reverse(), []],
])('the properties find %s', (_, step, found) => {
  expect(findViolations([pass(1), pass(2), step])).toEqual(found)
})

it('a message that is changed in place, and changed back, is found at once', () => {
  const accepted = { amount: 1 }
  const steps = [
    (lists: Lists) => [lists.sent.push({ amount: 1 }), lists.accepted.push(accepted)],
    pass(2),
    () => accepted.amount++,
    () => accepted.amount--,
  ]
  expect(findViolations(steps)).toEqual([expect.stringMatching(/^3: .* nobody has sent it/)])
})

it('each immutable message is read a constant number of times', () => {
  const reads = (length: number) => {
    let count = 0
    findViolations(
      Array.from({ length }, (_, number) =>
        pass(
          Object.freeze({
            get number() {
              return ++count && number
            },
          }),
        ),
      ),
    )
    return count
  }
  // Both lists are long enough for change tracking, which reads each message a few more times.
  expect(reads(400)).toBe(2 * reads(200))
})
