import { parseTimerLabel } from '../../../search/verify/states/nodes/timer-labels.ts'
import type { Happening } from '../../../search/verify/step.ts'
import { escapeControlCharacters } from '../../../simulator/data/format.ts'
import { getDisconnectReason } from '../../../simulator/node/connection.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'

/** Formats a model-checker transition, with its choices, as one line. */
export function formatStep(step: Happening): string {
  return `${formatEvent(step)}${step.drawn === undefined ? '' : `  [${step.drawn.join('; ')}]`}`
}

/** `over` is the connection that the step uses. */
function formatEvent({ type, node, from, message, timer, file, over }: Happening): string {
  if (type === 'tick') return 'time passes'
  if (type === 'begin') return node === '' ? 'the nodes boot' : `${node} boots`
  if (type === 'accept') return `connection ${over} reaches ${node}`
  if (type === 'break') return `connection ${over} ${message ? 'is reset' : 'breaks'} at ${node}`
  if (type === 'disconnect')
    return `connection ${over} ends at ${node}: ${getDisconnectReason(message)}`
  if (message !== undefined)
    return `${type} ${from} → ${node} ${shortJson(message)}${over === undefined ? '' : ` over ${over}`}`
  // A newline separates a timer's name from its key.
  if (timer !== undefined) return `${type} ${node} ${formatTimer(timer)}`
  if (type === 'synced') return `fsync of ${file} ends at ${node}`
  if (type === 'writeBack') return `${node} writes ${file} back`
  return `${type} ${node}`
}

function formatTimer(label: string): string {
  const [name, key] = parseTimerLabel(label)
  return key === '' ? name : `${name} of ${escapeControlCharacters(key)}`
}
