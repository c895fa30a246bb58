// Groups the calls of a run into sites: calls that the same code probably makes. Sites only decide
// which faults are tried first. Unlike the names of calls, they are never stored.

import { groupBy, sortBy } from '../../simulator/data/collections.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { type Call, isLocal } from '../../simulator/trace/calls/call.ts'
import { maskIds } from '../../simulator/trace/calls/names.ts'

/** Up to this many sites are failed in order of time, which gives the shortest failures first. */
const orderedSitesMax = 8

/** The fractional parts of its multiples are evenly spread. */
const goldenRatio = (1 + Math.sqrt(5)) / 2

/** Many APIs have one path, and name the operation elsewhere in the request. */
const operationPatterns = [
  // The JSON protocol of AWS, as in `X-Amz-Target: DynamoDB_20120810.PutItem`, and SOAP.
  /^(?:.+\r\n)+?(?:x-amz-target|soapaction):[^\r]*?([\w-]+)"?[ \t]*\r\n/i,
  // The query protocol of AWS, in the URL or in a form.
  /^\w+ \S*[?&]Action=(\w+)/,
  /^(?:.+\r\n)+\r\n(?:[\w.]+=[^\s&]*&)*Action=(\w+)/,
]

/** JSON-RPC, GraphQL and similar APIs. Such a key may also hold the application's data. */
const operationKeyPattern = /"(?:method|operationName|action)"\s*:\s*"([^"\\]+)"/

/** This many later writes of a site get every kind of fault. More are probably a timer's. */
const laterWritesMax = 100

const readPattern = /^(?:[HM]?GET|HGETALL|HEAD|EXISTS|PING|select from|begin|start)\b/

const localReadPattern =
  /^(?:fs\.(?:read|[fl]?stat|access|realpath|opendir)|loopback (?:GET|HEAD) )/

/** `api1` and `api2` count as one node. */
export function identifyLink({ from, to }: Pick<Call, 'from' | 'to'>): string {
  return `${from} ${to}`.replace(/\d+/g, '')
}

/** A poll that finds nothing differs from one that does, as does an `open` that creates a file. */
export function identifySite(call: Call): string {
  const { name, outcome, possibleErrors = [] } = call
  const variant = [call.variant, ...possibleErrors].join()
  return `${identifyLink(call)} ${name} ${variant} ${findOperation(call)} ${outcome === 'empty'}`
}

/** For example: `api → db: insert into orders`. */
export function formatCall({ from, to, name }: Pick<Call, 'from' | 'to' | 'name'>): string {
  return `${from === to ? '' : `${from} → `}${to}: ${name}`
}

/** Whether a result of `formatCall` names two nodes. */
export function isBetweenNodes(label: string): boolean {
  return label.includes(' → ')
}

/** For example: `test → api: POST /rpc (charge)`. */
export function formatSite(call: Call): string {
  const operation = findOperation(call)
  return operation === '' ? formatCall(call) : `${formatCall(call)} (${operation})`
}

function findOperation({ protocol, request }: Call): string {
  if (protocol !== 'http') return ''
  for (const pattern of operationPatterns) {
    const operation = pattern.exec(request.bytes)?.[1]
    if (operation !== undefined) return operation
  }
  return maskIds(operationKeyPattern.exec(request.bytes)?.[1] ?? '')
}

/** Whether a call probably changes nothing, so that fewer of its failures matter. */
export function isRead(call: Call): boolean {
  if (isLocal(call)) return localReadPattern.test(call.name)
  return readPattern.test(call.name) || (isDatabaseCall(call) && call.outcome === 'empty')
}

export function isDatabaseCall({ protocol }: Call): boolean {
  return protocol === 'postgres' || protocol === 'redis'
}

export function isFromClient(call: Call, { nodes }: Scenario): boolean {
  return !isLocal(call) && Boolean(nodes[call.from]!.definition.client)
}

/** 0 for the application's own calls, 1 for a login, logout or the like, and 2 for TCP's own. */
export function getLayer(call: Call): number {
  if (call.isHandshake) return call.protocol === 'tcp' ? 2 : 1
  return Number(isDatabaseCall(call) && (call.name === 'logout' || call.name === 'QUIT'))
}

/** A message that expects no reply counts as a success. */
export function hasSucceeded({ expectsReply, outcome }: Call): boolean {
  return !expectsReply || outcome === 'ok' || outcome === 'empty'
}

/** Handshakes come last, because libraries handle most of their failures. */
export function groupBySite(calls: readonly Call[]): Map<string, Call[]> {
  return groupBy(sortBy(calls, getLayer), identifySite)
}

/** Lists the application's own calls, from the first successful one of a client on. */
export function listWorkload(calls: readonly Call[], scenario: Scenario): Call[] {
  const own = calls.filter((call) => getLayer(call) === 0)
  const start = own.findIndex((call) => isFromClient(call, scenario) && hasSucceeded(call))
  return own.filter((call, index) => index >= start || isFromClient(call, scenario))
}

/** Lists the writes after the first of each site. Sites take turns, so none holds up the others. */
export function listLaterWrites(sites: ReadonlyMap<string, readonly Call[]>): Call[] {
  const isWrite = (call: Call) =>
    call.protocol === 'file' ||
    call.protocol === 'disk' ||
    (call.expectsReply && getLayer(call) === 0 && !isRead(call))
  const entries = [...sites.values()].flatMap(([, ...later]) => [
    ...later.filter(isWrite).slice(0, laterWritesMax).entries(),
  ])
  return sortBy(entries, ([turn]) => turn).map(([, call]) => call)
}

/**
 * Lists each of these calls that writes, after the call that its caller finished last before it. A
 * request leaves before a pause at it begins, so only a pause at that earlier call makes it stale.
 */
export function listCallsAroundWrites(firstCalls: readonly Call[], calls: readonly Call[]): Call[] {
  const getEnd = ({ request, reply }: Call) => (reply ?? request).at
  const ownCalls = sortBy(calls, getEnd).filter((call) => getLayer(call) === 0 && !isLocal(call))
  const byCaller = groupBy(ownCalls, ({ from }) => from)
  const writes = firstCalls.filter((call) => !isLocal(call) && !isRead(call))
  return writes.flatMap((write) => {
    const earlier = byCaller.get(write.from)!.findLast((call) => getEnd(call) < write.request.at)
    return earlier ? [earlier, write] : [write]
  })
}

/** Orders many calls so that every prefix covers the whole run, and differently for each `offset`. */
export function spreadOverRun(calls: readonly Call[], offset: number): readonly Call[] {
  if (calls.filter((call) => getLayer(call) === 0).length <= orderedSitesMax) return calls
  const spread = sortBy(calls.entries(), ([index]) => ((index + offset) * goldenRatio) % 1)
  return sortBy(
    spread.map(([, call]) => call),
    (call) => 2 * getLayer(call) + Number(isRead(call)),
  )
}
