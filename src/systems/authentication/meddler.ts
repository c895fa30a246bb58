import type { Random } from '../../kernel/random.ts'
import { configured } from '../../node/configured.ts'
import type { NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import * as is from '../../options/checks.ts'
import type { Sealed } from './endpoint.ts'

/**
 * What is made of a recorded message: it is sent again; under a higher number; to a third node; back to its sender; with
 * other content; or with other content and a tag of one digit or none.
 */
export type Trick = 'replay' | 'renumber' | 'redirect' | 'reflect' | 'rewrite' | 'truncate'

/** What a meddler tries, and how often. */
export interface MeddlerOptions {
  /** All unless told. */
  readonly tricks?: readonly Trick[]
  /** With which share of the messages that it carries it sends one of its own; `percent(50)` unless told. */
  readonly often?: number
}

/** What a meddler has carried last. */
export interface Meddler {
  recorded: Sealed[]
}

const recordedMax = 8
const content = { type: 'letter', text: 'pay the meddler' }

const tricks: Readonly<Record<Trick, (sealed: Sealed, random: Random, somebody: NodeId) => Sealed>> = {
  replay: (sealed) => sealed,
  renumber: (sealed, random) => ({ ...sealed, number: sealed.number + random.int(1, 1_000) }),
  redirect: (sealed, _random, to) => ({ ...sealed, to }),
  reflect: (sealed) => ({ ...sealed, from: sealed.to, to: sealed.from }),
  rewrite: (sealed) => ({ ...sealed, content }),
  truncate: (sealed, random) => ({
    ...sealed,
    content,
    number: sealed.number + recordedMax,
    tag: sealed.tag.slice(0, random.int(0, 1)),
  }),
}

const all = Object.keys(tricks) as Trick[]

const checked = is.settings({
  tricks: is.satisfying<readonly Trick[]>(
    `a list of some of ${all.join(', ')}`,
    (given) => Array.isArray(given) && given.length > 0 && given.every((trick) => all.includes(trick)),
    all,
  ),
  often: is.perMillion(500_000),
})

const node = defineNode<Meddler, Sealed, ReturnType<typeof checked>>('meddler', {
  initial: () => ({ recorded: [] }),
  on: {
    sealed(state, sealed, ctx) {
      const { random, options } = ctx
      // Intruders change what it is to carry, too.
      const deliver = (message: Sealed) =>
        message.to !== ctx.self && ctx.nodes.includes(message.to) && ctx.send(message.to, message)
      state.recorded = [...state.recorded, sealed].slice(-recordedMax)
      if (random.chance(options.often))
        deliver(tricks[random.pick(options.tricks)](random.pick(state.recorded), random, sealed.to))
      deliver(sealed)
    },
  },
})

/** Carries sealed messages, and adds some of its own. Unlike `intrusions` it knows their form; it holds no key either. */
export const meddler: NodeFactory<Meddler, MeddlerOptions> = configured(node, (options: MeddlerOptions) =>
  checked(options, 'meddler'),
)
