import { withBug } from '../../../protocols/problems/planted-bug.ts'
import { type Arrivals, checkArrivals, evenly } from '../../../simulator/node/arrivals.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type AuthenticationBug, authenticationBugs } from './bugs.ts'
import {
  changeKey,
  type Endpoint,
  type EndpointOptions,
  endpointOptions,
  newEndpoint,
  type Sealed,
  type SealVerdict,
  sealWithRules,
  unsealWithRules,
} from './endpoint.ts'
import { rules } from './rules.ts'

/** Options of `correspondent`. */
export interface CorrespondentOptions extends EndpointOptions {
  /**
   * When it sends a message to a random peer.
   * @defaultValue `evenly(50)`
   */
  readonly arrivals?: Arrivals
  /**
   * A relay for its messages, such as a `meddler` (a man in the middle). By default they are sent
   * directly.
   */
  readonly via?: NodeId
  /**
   * Rotates to the next secret, if there is one, after this many messages.
   * @defaultValue 100
   */
  readonly changeKeyAfter?: number
  /** A planted bug, by its name in `authenticationBugs`. */
  readonly bug?: AuthenticationBug
}

/** State of a node that exchanges authenticated messages ("letters") with its peers. */
export interface Correspondent {
  endpoint: Endpoint
  /** Number of messages sent so far. */
  letters: number
  /**
   * Messages sent and received since boot, each with its outcome (`fate`). For properties and the
   * viewer.
   */
  readonly log: { readonly fate: 'sent' | SealVerdict; readonly sealed: Sealed }[]
}

const parseOptions = is.settings({
  ...endpointOptions,
  arrivals: checkArrivals(evenly(50)),
  via: is.nullable(is.name()),
  changeKeyAfter: is.integer({ default: 100 }),
  bug: is.nullable(is.name()),
})

function resolveCorrespondentOptions(options: CorrespondentOptions) {
  const { bug, ...settings } = parseOptions(options, 'correspondent')
  return { ...settings, rules: withBug(rules, authenticationBugs, bug ?? undefined) }
}

const node = defineNode<
  Correspondent,
  Sealed,
  ReturnType<typeof resolveCorrespondentOptions>,
  'write'
>('correspondent', {
  initial: ({ secrets, windowSize }, self) => ({
    endpoint: newEndpoint(self, { secrets, windowSize }),
    letters: 0,
    log: [],
  }),
  persistent: ['endpoint', 'letters'],
  steady: ['write'],
  boot({ endpoint }, ctx) {
    // Only a planted bug discards the replay windows at a restart.
    if (!ctx.options.rules.keepsWindows()) endpoint.inbound = {}
    ctx.after(ctx.options.arrivals, 'write')
  },
  timeout: {
    write(state, ctx) {
      const { endpoint, log } = state
      const { via, changeKeyAfter, secrets } = ctx.options
      ctx.after(ctx.options.arrivals, 'write')
      const letter = { type: 'letter', text: `letter ${++state.letters} of ${ctx.self}` }
      const sealed = sealWithRules(ctx.options.rules, endpoint, ctx.randomPeer(), letter)
      log.push({ fate: 'sent', sealed })
      ctx.send(via ?? sealed.to, sealed)
      if (state.letters % changeKeyAfter !== 0 || endpoint.keyId + 1 === secrets.length) return
      ctx.note('a key is changed')
      changeKey(endpoint)
    },
  },
  on: {
    sealed({ endpoint, log }, sealed, ctx) {
      const verdict = unsealWithRules(ctx.options.rules, endpoint, sealed)
      log.push({ fate: verdict, sealed })
      if (verdict !== 'accepted') ctx.note(`a message is refused as ${verdict}`)
      else if (sealed.number < endpoint.inbound[sealed.from]!.highest)
        ctx.note('a late message is accepted')
    },
  },
})

/** A node that sends authenticated messages to its peers and verifies those it receives. */
export const correspondent = withParsedOptions(node, resolveCorrespondentOptions)
