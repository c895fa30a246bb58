import { reasonOfEnd } from '../../node/connection.ts'
import { shortJson } from '../../trace/short-json.ts'
import type { Happening } from '../../verify/step.ts'

/** What happens in a step, on one line. */
export function stepText({ type, node, from, message, timer, file, over }: Happening): string {
  if (type === 'tick') return 'time passes'
  if (type === 'accept') return `connection ${over} reaches ${node}`
  if (type === 'break') return `connection ${over} breaks at ${node}`
  if (type === 'disconnect') return `connection ${over} ends at ${node}: ${reasonOfEnd(message)}`
  if (message !== undefined)
    return `${type} ${from} → ${node} ${shortJson(message)}${over === undefined ? '' : ` over ${over}`}`
  if (timer !== undefined) return `${type} ${node} ${timer.replace('\n', ' of ')}`
  if (type === 'synced') return `fsync of ${file} ends at ${node}`
  if (type === 'writeBack') return `${node} writes ${file} back`
  return `${type} ${node}`
}
