import { getDisconnectReason } from '../../simulator/node/connection.ts'
import { shortJson } from '../../simulator/trace/short-json.ts'
import type { Happening } from '../../verify/step.ts'

/**
 * Formats a model-checker transition (a `Happening`) as one line. `over` is the connection that it
 * uses.
 */
export function formatStep({ type, node, from, message, timer, file, over }: Happening): string {
  if (type === 'tick') return 'time passes'
  if (type === 'accept') return `connection ${over} reaches ${node}`
  if (type === 'break') return `connection ${over} ${message ? 'is reset' : 'breaks'} at ${node}`
  if (type === 'disconnect')
    return `connection ${over} ends at ${node}: ${getDisconnectReason(message)}`
  if (message !== undefined)
    return `${type} ${from} → ${node} ${shortJson(message)}${over === undefined ? '' : ` over ${over}`}`
  // A newline separates a timer's name from its key.
  if (timer !== undefined) return `${type} ${node} ${timer.replace('\n', ' of ')}`
  if (type === 'synced') return `fsync of ${file} ends at ${node}`
  if (type === 'writeBack') return `${node} writes ${file} back`
  return `${type} ${node}`
}
