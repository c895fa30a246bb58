import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import { pluralize } from '../../simulator/kernel/number-format.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { type Call, isLocal, toTcpData } from '../../simulator/trace/calls/call.ts'
import { formatMessage } from '../../simulator/trace/message-text.ts'
import { summarizeTcpData } from '../../simulator/trace/packet-text.ts'
import { formatSite, getLayer, hasSucceeded, isFromClient } from './call-sites.ts'

const namedCallsMax = 10

/**
 * A status of 4xx, in HTTP/1 and HTTP/2, and the codes of gRPC that stand for one. A 404 does not
 * count, because a wrong path gets it too.
 */
const refusalPattern =
  /^HTTP\/1\.[01] 4(?!04)|\n:status: 4(?!04)|\ngrpc-status: (?:[36-9]|1[016])\s/

export function describeUntestedCalls(calls: readonly string[]): Diagnostic[] {
  if (calls.length === 0) return []
  const distinct = [...new Set(calls)]
  const names =
    distinct.length > namedCallsMax ? [...distinct.slice(0, namedCallsMax), '…'] : distinct
  const message = `the budget left ${pluralize(calls.length, 'call')} of the workload without a fault (${names.join(', ')}). Raise seeds (or the time limit, if there is one), or split the test.`
  return [{ code: 'not-exercised', subject: 'calls', message }]
}

export function isAboutUntestedCalls({ code, subject }: Diagnostic): boolean {
  return code === 'not-exercised' && subject === 'calls'
}

/** An in-memory fake that is not a node makes no calls, so its order never varies. */
export function describeMissingTraffic(allCalls: readonly Call[]): Diagnostic[] {
  const calls = allCalls.filter(({ protocol }) => protocol !== 'disk')
  if (!calls.some(isLocal) || calls.some(({ from, to }) => from !== to)) return []
  const advice =
    'Make an in-memory fake a node with sim.fake, and call async methods of its result (see docs/fakes.md).'
  if (calls.every(({ protocol }) => protocol === 'timer')) {
    const message = `races() only moved timers by a few milliseconds, because the test has no requests or I/O. ${advice}`
    return [{ code: 'not-exercised', subject: 'only-timers', message }]
  }
  const message = `races() delayed only a process's own I/O and timers, because no node called another. Other promises kept their order. ${advice}`
  return [{ code: 'not-explored', subject: 'only-local-calls', message }]
}

/** A service that never works survives every fault. Clients decide, if they make any calls. */
export function describeFailedBaseline(calls: readonly Call[], scenario: Scenario): Diagnostic[] {
  const ofClients = calls.filter((call) => isFromClient(call, scenario))
  const candidates =
    ofClients.length > 0
      ? ofClients
      : calls.filter((call) => call.protocol !== 'file' && !isLocal(call))
  // A connection that opens is no success if every request on it fails.
  const layer = Math.min(...new Set(candidates.map(getLayer)))
  const decisive = candidates.filter((call) => getLayer(call) === layer)
  const last = decisive.at(-1)
  if (last === undefined || decisive.some((call) => hasSucceeded(call) || call.isFailureAsserted))
    return []
  const caller = ofClients.length > 0 ? ` of ${last.from}` : ''
  const replies = decisive.map(({ reply }) => reply?.bytes ?? '')
  const advice = replies.some((bytes) => bytes !== '')
    ? 'If the test expects that reply, assert its status or error. Otherwise check the path, the method and the credentials.'
    : 'Check that the service starts, and its address and credentials.'
  const message = `no call${caller} succeeded in the run without faults (${formatSite(last)} ${describeFailure(last)}), so the faults may have tested nothing. ${advice}`
  const warning: Diagnostic = { code: 'not-exercised', subject: 'successful-call', message }
  // A test of a refusal has reached its service.
  const isRefused = replies.some((bytes) => refusalPattern.test(bytes))
  return [isRefused ? warning : { ...warning, case: 'failed-baseline' }]
}

function describeFailure(call: Call): string {
  const { protocol, reply, outcome } = call
  if (reply !== null && protocol === 'message') return formatMessage(reply.message)
  if (reply !== null) return `got ${summarizeTcpData(toTcpData(call, reply))}`
  return outcome === 'error' ? 'was refused' : 'got no reply'
}
