import { getOrCreate, sortBy } from '../../data/collections.ts'
import * as is from '../../options/checks.ts'
import { type History, nameOperation } from '../history.ts'
import { formatIdentity } from '../isolation/transaction.ts'
import { LOG_ANOMALIES, type LogAnomaly, type LogAnomalyName, LogFindings } from './anomalies.ts'
import { Log } from './log.ts'
import { type LogOperation, type ObservedRecord, parseLogOperations } from './operations.ts'

/** The anomalies to tolerate, and assumptions about the history. */
export interface LogOptions {
  /**
   * Anomalies to tolerate: `duplicate` if producers retry unacknowledged sends; `lost-write` and
   * `poll-skip` if consumers do not start at the first record or old records are deleted.
   */
  readonly allow?: readonly LogAnomalyName[]
  /**
   * Whether clients read all logs to the end after the last send. If so, an acknowledged record
   * that was never polled (`unseen`) is a violation.
   * @defaultValue false
   */
  readonly drained?: boolean
}

/** The result of `checkLogs`. */
export interface LogResult {
  /** `unknown` if no poll returned a record, so that the check was vacuous. */
  readonly verdict: 'valid' | 'invalid' | 'unknown'
  /** All anomalies found, including allowed ones. */
  readonly anomalies: readonly LogAnomaly[]
}

/** A client's position in each log. */
interface Client {
  /** By log: the last record polled, and the operation that polled it. */
  readonly polled: Map<string, LogPosition>
  readonly sent: Map<string, LogPosition>
  isSubscribed: boolean
}

interface LogPosition {
  readonly record: ObservedRecord
  readonly operationIndex: number
}

export const checkLogOptions = is.options<LogOptions>({
  allow: is.list(is.oneOf(Object.keys(LOG_ANOMALIES))),
  drained: is.boolean(),
})

/**
 * Checks a history of sends and polls as Jepsen's kafka workload does (`jepsen.tests.kafka`): all
 * clients see the same log, each reads it in order, and no acknowledged record is missing. It runs
 * in about linear time and does not look for transaction cycles. Send each value only once, or a
 * duplicate may be mistaken for a second send.
 */
export function checkLogs(history: History, options: LogOptions = {}): LogResult {
  const { allow = [], drained = false } = checkLogOptions(options, 'checkLogs()')
  const operations = parseLogOperations(history)
  const findings = new LogFindings()
  const logs = reconstructLogs(history, operations, findings)
  checkOrder(history, operations, logs, findings)
  checkDelivery(history, operations, logs, findings)
  // Transactions may interleave their sends, and a run may end before everything is read.
  const allowed = new Set<LogAnomalyName>([
    ...allow,
    'int-send-skip',
    ...(drained ? [] : (['unseen'] as const)),
  ])
  const anomalies = findings.list((name) => !allowed.has(name))
  if (anomalies.some(({ forbidden }) => forbidden)) return { verdict: 'invalid', anomalies }
  const hasPolledRecords = operations.some(({ polls }) =>
    polls.some((records) => records.length > 0),
  )
  return { verdict: hasPolledRecords ? 'valid' : 'unknown', anomalies }
}

/**
 * Reconstructs the logs from all clients' observations, and reports inconsistencies and duplicates.
 */
function reconstructLogs(
  history: History,
  operations: readonly LogOperation[],
  findings: LogFindings,
): Map<string, Log> {
  const logs = new Map<string, Log>()
  const getLog = (name: string): Log => getOrCreate(logs, name, () => new Log(name))
  for (const [operationIndex, { sends }] of operations.entries())
    for (const { log, value } of sends) {
      const sent = getLog(log).getValue(value)
      sent.senderIndex = operationIndex
      if (history[operationIndex]!.outcome === 'failed') sent.hasFailed = true
      else sent.sendCount++
    }
  const reportedOffsets = new Set<string>()
  const observe = (record: ObservedRecord, operationIndex: number, isPolled: boolean) => {
    const { offset } = record
    const log = getLog(record.log)
    const value = log.getValue(record.value)
    if (isPolled) value.isPolled = true
    if (offset === null) return
    if (isPolled && offset > log.highestPolled) log.highestPolled = offset
    const other = log.recordAt(value, offset)
    if (other === null || reportedOffsets.has(`${offset} ${record.log}`)) return
    reportedOffsets.add(`${offset} ${record.log}`)
    findings.add(
      'inconsistent-offsets',
      () =>
        `${record.log} holds ${formatRecord(record)} as ${nameOperation(history, operationIndex)} observed, but others observed ${formatIdentity(other.id)}.`,
    )
  }
  for (const [operationIndex, { sends, polls }] of operations.entries()) {
    for (const record of sends) observe(record, operationIndex, false)
    for (const records of polls) for (const record of records) observe(record, operationIndex, true)
  }
  for (const log of logs.values()) {
    log.sortOffsets()
    for (const { id, offsets, sendCount } of log.values.values())
      if (offsets.length > Math.max(sendCount, 1)) {
        const firstOffsets = offsets.sort((a, b) => a - b).slice(0, 5)
        findings.add(
          'duplicate',
          () => `${formatIdentity(id)} appears in ${log.name} at ${firstOffsets.join(', ')}.`,
        )
      }
  }
  return logs
}

/** Checks that each client, and each single operation, moves through the logs in order. */
function checkOrder(
  history: History,
  operations: readonly LogOperation[],
  logs: ReadonlyMap<string, Log>,
  findings: LogFindings,
): void {
  const clients = new Map<string, Client>()
  /** Compares a record with the previous one, and stores it as the latest. */
  const advance = (
    latest: Map<string, LogPosition>,
    record: ObservedRecord,
    operationIndex: number,
    action: 'poll' | 'send',
  ) => {
    const before = latest.get(record.log)
    latest.set(record.log, { record, operationIndex })
    if (before === undefined) return
    const log = logs.get(record.log)!
    const distance = log.distance(before.record, record)
    if (distance === 1) return
    const isSameOperation = before.operationIndex === operationIndex
    const verb = action === 'poll' ? 'got' : 'sent'
    const current = `${nameOperation(history, operationIndex)} ${verb} ${formatRecord(record)} of ${record.log}`
    const previous = `${formatRecord(before.record)}${isSameOperation ? '' : ` of ${nameOperation(history, before.operationIndex)}`}`
    if (distance < 1)
      findings.add(
        // The prefix `int-` (internal) marks an anomaly within one operation.
        `${isSameOperation ? 'int-' : ''}nonmonotonic-${action}`,
        () => `${current} after ${previous}.`,
      )
    else if (action === 'poll')
      findings.add(`${isSameOperation ? 'int-' : ''}poll-skip`, () => {
        const { offset, value } = log.next(before.record.offset!)
        return `${current} right after ${previous}, skipping ${distance - 1}, starting with ${formatIdentity(value)} at ${offset}.`
      })
    else if (isSameOperation)
      findings.add(
        'int-send-skip',
        () => `${current} after ${previous}, with ${distance - 1} between them.`,
      )
  }
  for (const [operationIndex, { sends, polls, assignedLogs }] of operations.entries()) {
    const { process, outcome, input } = history[operationIndex]!
    const client = getOrCreate(clients, process, () => ({
      polled: new Map(),
      sent: new Map(),
      isSubscribed: false,
    }))
    if (assignedLogs !== null) {
      client.isSubscribed = (input as { readonly f: string }).f === 'subscribe'
      for (const log of client.polled.keys()) if (!assignedLogs.has(log)) client.polled.delete(log)
    }
    if (outcome !== 'ok') continue
    for (const record of sends) advance(client.sent, record, operationIndex, 'send')
    for (const records of polls) {
      // A subscriber may lose a log between polls, and regain it where another consumer left off.
      if (client.isSubscribed) client.polled.clear()
      for (const record of records) advance(client.polled, record, operationIndex, 'poll')
    }
  }
}

/** Checks that every polled record was sent, and that every acknowledged record was polled. */
function checkDelivery(
  history: History,
  operations: readonly LogOperation[],
  logs: ReadonlyMap<string, Log>,
  findings: LogFindings,
): void {
  for (const [operationIndex, { sends, polls }] of operations.entries()) {
    for (const records of polls)
      for (const record of records) {
        const {
          sendCount,
          hasFailed,
          senderIndex: sender,
        } = logs.get(record.log)!.getValue(record.value)
        const describe = () =>
          `${nameOperation(history, operationIndex)} got ${formatRecord(record)} of ${record.log}`
        if (sendCount === 0 && hasFailed)
          findings.add('G1a', () => `${describe()}, though its send had failed.`)
        else if (sendCount === 0)
          findings.add('garbage-read', () => `${describe()}, which was never sent.`)
        if (sender === operationIndex)
          findings.add('precommitted-read', () => `${describe()}, which it was still sending.`)
      }
    if (history[operationIndex]!.outcome !== 'ok') continue
    for (const record of sends) {
      const log = logs.get(record.log)!
      if (log.getValue(record.value).isPolled) continue
      const describe = () =>
        `${nameOperation(history, operationIndex)} sent ${formatRecord(record)} to ${record.log}, and it was never polled`
      if (record.offset !== null && record.offset < log.highestPolled)
        findings.add(
          'lost-write',
          () => `${describe()}, although a poll reached offset ${log.highestPolled}.`,
        )
      else findings.add('unseen', () => `${describe()}.`)
    }
  }
}

/** Formats anomalies as messages, forbidden ones first. */
export function formatAnomalies(anomalies: readonly LogAnomaly[]): string[] {
  return sortBy(anomalies, ({ forbidden }) => (forbidden ? 0 : 1)).flatMap(
    ({ name, forbidden, count, examples }) => [
      `${name}${forbidden ? '' : ', which is allowed'}: ${LOG_ANOMALIES[name]} (${count} ${count === 1 ? 'time' : 'times'}).`,
      ...(forbidden ? examples : []),
    ],
  )
}

function formatRecord({ value, offset }: ObservedRecord): string {
  return offset === null ? formatIdentity(value) : `${formatIdentity(value)} at ${offset}`
}
