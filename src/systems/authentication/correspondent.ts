import { type Arrivals, checkArrivals, evenly } from '../../node/arrivals.ts'
import { configured } from '../../node/configured.ts'
import type { NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import * as is from '../../options/checks.ts'
import { withBug } from '../../problems/planted-bug.ts'
import { type AuthenticationBug, authenticationBugs } from './bugs.ts'
import {
  changeKey,
  type Endpoint,
  type EndpointOptions,
  endpointOptions,
  newEndpoint,
  type Sealed,
  type SealVerdict,
  sealBy,
  unsealBy,
} from './endpoint.ts'
import { rules } from './rules.ts'

/** How a correspondent is set up. */
export interface CorrespondentOptions extends EndpointOptions {
  /** When it writes to one of the others; `evenly(50)` unless told. */
  readonly arrivals?: Arrivals
  /** Who carries its messages, such as a `meddler`; they go straight unless told. */
  readonly via?: NodeId
  /** After how many messages it takes the next secret, while there is one; 100 unless told. */
  readonly changeKeyAfter?: number
  /** A planted bug, by its name in `authenticationBugs`. */
  readonly bug?: AuthenticationBug
}

/** A node that exchanges sealed letters with the others of its kind. */
export interface Correspondent {
  endpoint: Endpoint
  letters: number
  /** What it has sent and received since it started, for properties and the page. */
  readonly log: { readonly fate: 'sent' | SealVerdict; readonly sealed: Sealed }[]
}

const checked = is.settings({
  ...endpointOptions,
  arrivals: checkArrivals(evenly(50)),
  via: is.nullable(is.name()),
  changeKeyAfter: is.integer(100),
  bug: is.nullable(is.name()),
})

function resolveCorrespondentOptions(options: CorrespondentOptions) {
  const { bug, ...settings } = checked(options, 'correspondent')
  return { ...settings, rules: withBug(rules, authenticationBugs, bug ?? undefined) }
}

const node = defineNode<Correspondent, Sealed, ReturnType<typeof resolveCorrespondentOptions>, 'write'>(
  'correspondent',
  {
    initial: ({ secrets, windowSize }, self) => ({
      endpoint: newEndpoint(self, { secrets, windowSize }),
      letters: 0,
      log: [],
    }),
    persistent: ['endpoint', 'letters'],
    boot({ endpoint }, ctx) {
      if (!ctx.options.rules.keepsWindows()) endpoint.inbound = {}
      ctx.after(ctx.options.arrivals, 'write')
    },
    timeout: {
      write(state, ctx) {
        const { endpoint, log } = state
        const { via, changeKeyAfter, secrets } = ctx.options
        ctx.after(ctx.options.arrivals, 'write')
        const letter = { type: 'letter', text: `letter ${++state.letters} of ${ctx.self}` }
        const sealed = sealBy(ctx.options.rules, endpoint, ctx.randomPeer(), letter)
        log.push({ fate: 'sent', sealed })
        ctx.send(via ?? sealed.to, sealed)
        if (state.letters % changeKeyAfter !== 0 || endpoint.keyId + 1 === secrets.length) return
        ctx.note('a key is changed')
        changeKey(endpoint)
      },
    },
    on: {
      sealed({ endpoint, log }, sealed, ctx) {
        const fate = unsealBy(ctx.options.rules, endpoint, sealed)
        log.push({ fate, sealed })
        if (fate !== 'accepted') ctx.note(`a message is refused as ${fate}`)
        else if (sealed.number < endpoint.inbound[sealed.from]!.highest)
          ctx.note('a late message is accepted')
      },
    },
  },
)

/** Writes sealed letters to the others of its kind, and judges what comes. */
export const correspondent: NodeFactory<Correspondent, CorrespondentOptions> = configured(
  node,
  resolveCorrespondentOptions,
)
