import { at, defineNode, isolate, ms, type Property, Random, scenario, uniform } from 'lightcone'
import { findTheBug } from 'lightcone/course'
import { drawNames, varyBySeed } from '../../scripted-test.ts'
import type { Message } from './solution.ts'

type Timer = 'beat' | 'silence'

/** The bug, unless `forgives` is set: it never withdraws a suspicion. */
const member = defineNode<{ suspects: string[] }, Message, { forgives: boolean }, Timer>('member', {
  initial: () => ({ suspects: [] }),
  boot(_state, ctx) {
    for (const peer of ctx.peers) ctx.after(ms(30), 'silence', peer)
    ctx.after(ms(10), 'beat')
  },
  on: {
    beat(state, _message, ctx) {
      ctx.after(ms(30), 'silence', ctx.from)
      if (ctx.options.forgives) state.suspects = state.suspects.filter((name) => name !== ctx.from)
    },
  },
  timeout: {
    silence({ suspects }, _ctx, peer) {
      if (!suspects.includes(peer)) suspects.push(peer)
    },
    beat(_state, ctx) {
      ctx.after(ms(10), 'beat')
      ctx.broadcast({ type: 'beat' })
    },
  },
})

/** Isolates a correct member, if there is one, for long enough that all others suspect it. */
function isolateOne(property: Property, random: Random, forgives: readonly boolean[]) {
  // One run that exposes a bug is enough, so a name that an answer hard-codes must never occur.
  const names = drawNames(random, forgives.length).map((name) => `${name}-${random.int(100, 999)}`)
  const isolated = names[Math.max(0, forgives.indexOf(true))]!
  return scenario({
    title: 'Members monitor each other, and one is isolated for a while',
    nodes: Object.fromEntries(
      names.map((id, index) => [id, member({ forgives: forgives[index]! })]),
    ),
    network: { latency: uniform(ms(1), ms(5)) },
    faults: [at(ms(random.int(1, 50)), isolate(isolated))],
    healAt: ms(100),
    until: ms(150),
    holds: [property],
  })
}

const withMembers = (drawMembers: (random: Random) => boolean[]) => (property: Property) =>
  varyBySeed((label) => {
    const random = new Random(label)
    return isolateOne(property, random, drawMembers(random))
  })

/** One buggy member, at each position in a group of each size. */
const singleBugs = [2, 3, 4].flatMap((size) =>
  Array.from(
    { length: size },
    (_, buggy) =>
      [
        `only member ${buggy + 1} of ${size} keeps a suspicion`,
        withMembers(() => Array.from({ length: size }, (_member, index) => index !== buggy)),
      ] as const,
  ),
)

export default findTheBug({
  correct: withMembers((random) => Array(random.int(2, 4)).fill(true)),
  bugs: {
    'no member withdraws a suspicion': withMembers(() => [false, false]),
    ...Object.fromEntries(singleBugs),
    'none of four members withdraws a suspicion': withMembers(() => [false, false, false, false]),
  },
  seeds: 15,
})
