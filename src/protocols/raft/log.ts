// Access to a Raft log by 1-based index. `log` holds only the entries after `snapshot.lastIndex`.
// Sections cite Ongaro & Ousterhout (2014).

import type { Configuration } from './membership/configuration.ts'
import type { Entry, LogEnd } from './messages.ts'
import type { RaftServer } from './state.ts'

type Log = Pick<RaftServer, 'log' | 'snapshot'>

/** A read-only view of a log. `snapshot` may be absent if the log was never compacted. */
export interface LogView<LogEntry extends { readonly term: number } = { readonly term: number }> {
  readonly log: readonly LogEntry[]
  readonly snapshot?: { readonly lastIndex: number; readonly lastTerm: number }
}

const noSnapshot = { lastIndex: 0, lastTerm: 0 } as const

export function lastIndex({ log, snapshot = noSnapshot }: LogView): number {
  return snapshot.lastIndex + log.length
}

/**
 * The entry at an index; `undefined` when the log ends before it, or a snapshot has replaced it.
 */
export function entryAt<LogEntry extends { readonly term: number }>(
  { log, snapshot = noSnapshot }: LogView<LogEntry>,
  index: number,
): LogEntry | undefined {
  // Avoid a negative index, which would be a slow property lookup.
  return index > snapshot.lastIndex ? log[index - snapshot.lastIndex - 1] : undefined
}

/**
 * Returns the term of the entry at `index`, including the snapshot's last entry, or `undefined` if
 * it is unknown.
 */
export function termAt(server: LogView, index: number): number | undefined {
  const { lastIndex, lastTerm } = server.snapshot ?? noSnapshot
  return index === lastIndex ? lastTerm : entryAt(server, index)?.term
}

/** The term of the log's last entry. */
export function lastTerm({ log, snapshot = noSnapshot }: LogView): number {
  return log.length > 0 ? log[log.length - 1]!.term : snapshot.lastTerm
}

export function getLogEnd(server: Log): LogEnd {
  return { lastLogIndex: lastIndex(server), lastLogTerm: lastTerm(server) }
}

/** At most `count` entries from an index on. */
export function entriesFrom({ log, snapshot }: Log, index: number, count: number): Entry[] {
  const from = index - snapshot.lastIndex - 1
  // Fast path: usually there are no entries to copy.
  return from < log.length ? log.slice(from, from + count) : []
}

export function append(server: RaftServer, entry: Entry): number {
  server.log.push(entry)
  const index = lastIndex(server)
  if (entry.type === 'configuration') server.configurationIndex = index
  return index
}

/** Deletes the entry at an index and all that follow it (§5.3). */
export function deleteFrom(server: RaftServer, index: number): void {
  server.log.splice(index - server.snapshot.lastIndex - 1)
  if (server.configurationIndex >= index)
    server.configurationIndex = findLatestConfigurationIndex(server, index - 1)
}

/** Replaces all entries up to the snapshot's last by the snapshot (§7). */
export function compact(server: RaftServer, snapshot: RaftServer['snapshot']): void {
  server.log.splice(0, snapshot.lastIndex - server.snapshot.lastIndex)
  server.snapshot = snapshot
}

/** Returns the first index after the snapshot that has the same term as the entry at `index`. */
export function findFirstIndexOfTerm(server: Log, index: number): number {
  const term = termAt(server, index)
  let first = index
  while (first - 1 > server.snapshot.lastIndex && termAt(server, first - 1) === term) first--
  return first
}

/** Returns the last index of `term` at or below `index`, or `null` if there is none. */
export function findLastIndexOfTerm(server: Log, term: number, index: number): number | null {
  for (let i = index; i >= server.snapshot.lastIndex; i--) {
    const found = termAt(server, i)
    if (found !== undefined && found <= term) return found === term ? i : null
  }
  return null
}

/**
 * Returns the index of the latest configuration entry at or below `index`, or the snapshot's last
 * index if the log has none.
 */
export function findLatestConfigurationIndex(server: Log, index: number): number {
  for (let i = index; i > server.snapshot.lastIndex; i--)
    if (entryAt(server, i)?.type === 'configuration') return i
  return server.snapshot.lastIndex
}

/** The configuration that a server uses: the latest in its log, whether committed or not (§6). */
export function getCurrentConfiguration(
  server: Log & Pick<RaftServer, 'configurationIndex'>,
): Configuration {
  return configurationAt(server, server.configurationIndex)
}

/**
 * Returns the configuration at `index`, which must be a configuration entry or be covered by the
 * snapshot.
 */
export function configurationAt(server: Log, index: number): Configuration {
  const entry = entryAt(server, index)
  return entry?.type === 'configuration' ? entry.configuration : server.snapshot.configuration
}

/** The configuration in force at `index`, which must not precede the snapshot's last entry. */
export function getConfigurationAsOf(server: Log, index: number): Configuration {
  return configurationAt(server, findLatestConfigurationIndex(server, index))
}
