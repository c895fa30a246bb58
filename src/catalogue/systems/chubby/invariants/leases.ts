import { computeSafeLeaseDuration } from '../../../../protocols/problems/leases.ts'
import { formatTime, type Micros } from '../../../../simulator/kernel/time.ts'
import type { ConfiguredNodeView } from '../../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../../simulator/properties/send-property.ts'
import { chubby, getDatabase } from '../chubby.ts'
import type { ChubbyMessage, SessionId } from '../messages.ts'
import type { CellSettings } from '../options.ts'
import type { ChubbyReplica } from '../state.ts'

type ReplicaView = ConfiguredNodeView<ChubbyReplica, CellSettings>

/** What a request and its response have in common; `null` for other messages. */
function getExchangeId(message: ChubbyMessage): string | null {
  switch (message.type) {
    case 'call':
    case 'returned':
      return `${message.session} ${message.number}`
    case 'openSession':
    case 'keepAlive':
      return `${message.sent}`
    case 'sessionOpened':
    case 'kept':
      return `${message.granted.sent}`
    default:
      return null
  }
}

/**
 * A master answers no request that was made after a later master had answered one (§2.2 of the
 * Chubby paper), and ends no session while its client may rely on a lease (§2.8). This goes by
 * messages and the simulator's clock, not by any master's record of a lease.
 */
export const mastersHonourLeases = createSendProperty<ChubbyMessage>(
  'masters honour leases',
  [chubby],
  () => {
    /** By client and exchange: when it began, and the latest epoch that had responded by then. */
    const requests = new Map<string, { at: Micros; epoch: number }>()
    const leases = new Map<SessionId, { until: Micros; epoch: number }>()
    let latestEpoch = 0
    return {
      onMessage({ from, at, message }) {
        const id = getExchangeId(message)
        const key = `${from} ${id}`
        if (id !== null && !requests.has(key)) requests.set(key, { at, epoch: latestEpoch })
        return null
      },
      onSend({ from, to, message }, { state: { master }, options }: ReplicaView) {
        const request = requests.get(`${to} ${getExchangeId(message)}`)
        if (request === undefined || master === null) return null
        const { epoch } = master
        latestEpoch = Math.max(latestEpoch, epoch)
        if ('granted' in message) {
          const { session, granted } = message
          const duration = computeSafeLeaseDuration(
            granted.held + granted.lease,
            options.driftBound,
          )
          const until = Math.max(request.at + duration, leases.get(session)?.until ?? 0)
          leases.set(session, { until, epoch })
        }
        return (
          epoch >= request.epoch ||
          `${from} answers ${to} in epoch ${epoch}, though epoch ${request.epoch} had begun`
        )
      },
      onChange({ id, state }: ReplicaView, now) {
        if (state.master === null) return null
        const { sessions } = getDatabase(state)
        for (const [session, { until, epoch }] of leases) {
          if (session in sessions || state.master.epoch < epoch) continue
          if (now < until)
            return `${id} ends ${session} ${formatTime(until - now)} before its lease`
          leases.delete(session)
        }
        return null
      },
    }
  },
)
