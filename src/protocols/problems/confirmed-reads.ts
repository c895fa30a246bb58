import { getOrCreate } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import type { AnyMessage, NodeId, NodeKind } from '../../simulator/node/context.ts'
import {
  type ConfiguredNodeView,
  filterByKind,
  type Property,
} from '../../simulator/properties/property.ts'
import { createSendProperty } from '../../simulator/properties/send-property.ts'
import { indexById } from './node-lists.ts'

/** How {@link createReadInvariant} reads the servers of a replicated log. */
interface ReadConfirmation<State, Options> {
  /** Whether a server leads, and has no lease with which it could answer alone. */
  readonly needsQuorum: (server: ConfiguredNodeView<State, Options>) => boolean
  /** Whether `peer` is in a later term or ballot than `leader`. */
  readonly isAhead: (peer: State, leader: State) => boolean
  readonly isQuorum: (servers: readonly NodeId[], leader: State) => boolean
}

/** What one server's messages confirm to another. Queries are numbered in the order of sending. */
interface Link {
  /** The latest query that was sent before a message that has arrived. */
  confirmed: number
  /** The messages that would confirm a later query. */
  inFlight: { readonly message: AnyMessage; readonly confirms: number }[]
}

/**
 * A leader answers a query only once it has received, from a quorum, messages that they sent after
 * the query without having moved to a later term or ballot (Ongaro 2014, §6.4). It reads the
 * messages instead of the leader's own counts, and fails even if the result happens not to be stale.
 */
// @__NO_SIDE_EFFECTS__
export function createReadInvariant<State, Options>(
  kind: NodeKind<State>,
  { needsQuorum, isAhead, isQuorum }: ReadConfirmation<State, Options>,
): Property {
  return createSendProperty('reads are confirmed', [kind], (nodes) => {
    const servers = indexById(filterByKind(nodes, kind))
    /** The number of each query in the order of sending, by its client and call. */
    const queries = new Map<string, number>()
    /** By recipient and sender. */
    const links = new Map<NodeId, Map<NodeId, Link>>()
    const getLink = (from: NodeId, to: NodeId) =>
      getOrCreate(
        getOrCreate(links, to, () => new Map<NodeId, Link>()),
        from,
        (): Link => ({ confirmed: 0, inFlight: [] }),
      )
    return {
      onMessage({ from, to, message, call }) {
        const [sender, recipient] = [servers.get(from), servers.get(to)]
        if (message.type === 'query' && call > 0) queries.set(`${from} ${call}`, queries.size + 1)
        else if (sender && recipient && !isAhead(sender.state, recipient.state)) {
          const { confirmed, inFlight } = getLink(from, to)
          if (queries.size > confirmed) inFlight.push({ message, confirms: queries.size })
        }
        return null
      },
      onDeliver({ from, to, message }) {
        const link = links.get(to)?.get(from)
        // The recipient cannot tell equal messages apart, so the latest one counts.
        const sent = link?.inFlight.findLast((candidate) => equal(candidate.message, message))
        if (link && sent) {
          link.confirmed = sent.confirms
          link.inFlight = link.inFlight.filter(({ confirms }) => confirms > sent.confirms)
        }
        return null
      },
      onSend({ from, to, message, call }, sender) {
        const query = message.type === 'result' ? queries.get(`${to} ${-call}`) : undefined
        if (query === undefined) return null
        const leader = sender as ConfiguredNodeView<State, Options>
        if (!needsQuorum(leader)) return true
        const confirming = [...servers.keys()].filter(
          (id) => id === from || getLink(id, from).confirmed >= query,
        )
        return (
          isQuorum(confirming, leader.state) ||
          `${from} answers a read of ${to}, but since it was sent, only ${confirming.join(' and ')} confirmed that ${from} leads`
        )
      },
    }
  })
}
