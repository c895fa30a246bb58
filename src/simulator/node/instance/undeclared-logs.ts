// Finds the persistent collections that a node could declare in `logs`, so that a slow pass can name
// them. A node is sampled each time that its number of snapshots has doubled, which costs about as
// much as copying its final state twice. A sample can miss a change, so the result is only advice.
// It enters no hash.

import { getOrCreate, groupBy, sumBy } from '../../data/collections.ts'
import { classify, type Fields, isObject, listChildren } from '../../data/kind.ts'
import { unwrapProxy } from '../../data/tracked-proxy.ts'
import type { Diagnostic } from '../../kernel/diagnostics.ts'
import {
  type EntryPaths,
  getChildEntryPaths,
  isUnchanged,
  type Path,
  type Snapshot,
  snapshotEntry,
} from '../../storage/snapshot.ts'

/** What the samples have shown of one path in one kind of node. */
export interface LogCandidate {
  readonly kind: string
  /** As `logs` takes it. */
  readonly path: string
  /** An estimate of the number of entries that snapshots have compared. */
  comparisons: number
  hasChangedEntry: boolean
}

/** A record with fewer fields is searched for collections, and not taken for one. */
const recordEntriesMin = 16
const pathLengthMax = 4
/** A longer collection is tracked, so its cost does not grow further. */
const comparedEntriesMax = 128

/** A collection gets a note if its comparisons reach both of these. */
const comparisonsMin = 1_000_000
const comparisonsPerEventMin = 4

export class LogSampler {
  private readonly candidates = new Map<string, LogCandidate>()
  private copies: { candidate: LogCandidate; entries: readonly Snapshot[] }[] = []
  private sampledAt = 0

  list(): LogCandidate[] {
    return [...this.candidates.values()]
  }

  isDue(snapshotCount: number): boolean {
    return snapshotCount >= 2 * this.sampledAt
  }

  sample(kind: string, persistent: Fields, declared: readonly Path[], snapshotCount: number): void {
    for (const { candidate, entries } of this.copies)
      candidate.hasChangedEntry ||= entries.some((copy) => !isUnchanged(copy.source, copy, null))
    this.copies = []
    for (const [path, entries] of listCollections(persistent, declared, [])) {
      const create = () => ({ kind, path, comparisons: 0, hasChangedEntry: false })
      const candidate = getOrCreate(this.candidates, identifyCandidate({ kind, path }), create)
      if (candidate.hasChangedEntry) continue
      candidate.comparisons +=
        Math.min(entries.length, comparedEntriesMax) * (snapshotCount - this.sampledAt)
      this.copies.push({
        candidate,
        entries: entries.map((entry) => snapshotEntry(entry, undefined) as Snapshot),
      })
    }
    this.sampledAt = snapshotCount
  }
}

/** Yields the path and the objects of each undeclared collection. Primitives are cheap to compare. */
function* listCollections(
  record: Fields,
  declared: EntryPaths,
  parent: Path,
): Generator<[string, object[]]> {
  for (const [name, field] of Object.entries(record)) {
    const declaredWithin = getChildEntryPaths(declared, name)
    if (!isObject(field) || getChildEntryPaths(declaredWithin, 0) === 'entry') continue
    const value = unwrapProxy(field)
    const isId = parent.length > 0 && /[^a-z_]/i.test(name)
    const path = [...parent, isId ? '*' : name]
    const kind = classify(value)
    const children = listChildren(value, kind)
    if (kind === 'instance' || (kind === 'record' && children.length < recordEntriesMin)) {
      if (path.length < pathLengthMax) yield* listCollections(value as Fields, declaredWithin, path)
    } else if (declaredWithin.length === 0 && children.some(isObject))
      yield [path.join('.'), children.filter(isObject)]
  }
}

/** Adds up the candidates of nodes or runs. The result does not depend on their order. */
export function mergeLogCandidates(candidates: readonly LogCandidate[]): LogCandidate[] {
  const groups = [...groupBy(candidates, identifyCandidate)].sort(([a], [b]) => (a < b ? -1 : 1))
  return groups.map(([, group]) => ({
    ...group[0]!,
    comparisons: sumBy(group, ({ comparisons }) => comparisons),
    hasChangedEntry: group.some(({ hasChangedEntry }) => hasChangedEntry),
  }))
}

function identifyCandidate({ kind, path }: Pick<LogCandidate, 'kind' | 'path'>): string {
  return `${kind}/${path}`
}

/** @param events Those of the runs that the merged candidates come from. */
export function describeUndeclaredLogs(
  candidates: readonly LogCandidate[],
  events: number,
): Diagnostic[] {
  const threshold = Math.max(comparisonsMin, comparisonsPerEventMin * events)
  return candidates
    .filter(({ comparisons, hasChangedEntry }) => comparisons >= threshold && !hasChangedEntry)
    .map(({ kind, path }) => ({
      code: 'undeclared-log',
      subject: identifyCandidate({ kind, path }),
      message: `checking the persistent '${path}' of '${kind}' for changes slows these runs down, and no sampled entry changed. If entries are only added, removed or replaced, add logs: ['${path}'] to the node's definition. The runs stay the same.`,
    }))
}
