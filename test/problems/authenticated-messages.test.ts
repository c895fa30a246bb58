import { expect, it } from 'vitest'
import {
  acceptedOnce,
  defineNode,
  ms,
  onlySentIsAccepted,
  scenario,
  simulate,
} from '../../src/index.ts'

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
  return simulate(world, { seed: 1 }).violations.map(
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
  ['a changed item at the end', ({ accepted }) => accepted.fill(2), ['8: 2 was accepted twice']],
  ['nothing in a list that is only reordered', ({ accepted }) => accepted.reverse(), []],
])('the properties find %s', (_, step, found) => {
  expect(findViolations([pass(1), pass(2), step])).toEqual(found)
})

it('the number of list reads grows linearly with the number of messages', () => {
  const reads = (length: number) => {
    let count = 0
    findViolations(
      Array.from({ length }, (_, number) =>
        pass({
          get number() {
            return ++count && number
          },
        }),
      ),
    )
    return count
  }
  expect(reads(200)).toBe(2 * reads(100))
})
