// When Node's HTTP server gives up on a request, as in its `ConnectionsList::Expired`.

import type { Micros } from '../../../simulator/kernel/time.ts'

/** Node.js has 32 bits for a limit. */
const isLimit = (timeout: number) => timeout > 0 && timeout < 2 ** 32

/** Returns the time that a request may take from its start, in ms. 0 stands for no limit. */
export function selectRequestLimit(
  { headersTimeout, requestTimeout }: Readonly<Record<'headersTimeout' | 'requestTimeout', number>>,
  hasHeaders: boolean,
): number {
  if (!isLimit(requestTimeout)) return isLimit(headersTimeout) && !hasHeaders ? headersTimeout : 0
  if (!isLimit(headersTimeout)) return requestTimeout
  // Node.js swaps the two if they are in the wrong order, as after setting only `requestTimeout`.
  return (hasHeaders ? Math.max : Math.min)(headersTimeout, requestTimeout)
}

/** Node.js checks its connections only periodically. Returns the first check after `time`. */
export function findCheckAfter(time: Micros, checksStart: Micros, interval: Micros): Micros {
  return time + interval - ((time - checksStart) % interval)
}
