import { getChangePath } from '../../../simulator/trace/state-changes.ts'
import { append } from '../effect-recorder.ts'
import type { PropertyReads } from '../field-reads.ts'
import { listEnclosingPaths } from '../read-tracker.ts'
import { generalizePath } from './steps.ts'

/** A field that a property read in the evaluation that failed. */
export interface FieldRead {
  readonly node: string
  readonly path: string
  /** The formatted value. */
  readonly value: string
}

/** An outlier needs this many fields like it, and at most this share of them may have its value. */
const siblingsMin = 6
const outlierShareMax = 1 / siblingsMin

/** Lists the fields that a property read in its last evaluation. */
export function listFieldsRead({ last }: PropertyReads): FieldRead[] {
  return [...last].flatMap(([node, reads]) =>
    [...reads].map(([path, value]) => ({ node, path, value })),
  )
}

/**
 * Finds the fields whose value stands out among fields like them, such as the one transaction of
 * forty that is still `"prepared"`, or else the fields on which nodes disagree. Where a property
 * reads a whole table, these are what it objects to.
 */
export function findOutliers(reads: PropertyReads): FieldRead[] {
  const groups = new Map<string, FieldRead[]>()
  for (const field of listFieldsRead(reads))
    if (/^("|true|false|null|undefined)/.test(field.value))
      append(groups, generalizePath(field.path), field)
  const outliers = [...groups.values()].flatMap((siblings) => {
    const byValue = new Map<string, FieldRead[]>()
    for (const field of siblings) append(byValue, field.value, field)
    const rare = [...byValue.values()]
      .filter(({ length }) => length <= siblings.length * outlierShareMax)
      .sort((a, b) => a.length - b.length)
    // Where most values are rare, as with ids, none stands out.
    return rare.flat().length <= siblings.length / 3 ? (rare[0] ?? []) : []
  })
  return outliers.length > 0 ? outliers : findDisagreements(reads)
}

function findDisagreements(reads: PropertyReads): FieldRead[] {
  const byPath = new Map<string, FieldRead[]>()
  // Two lists that differ in one item disagree at every later index.
  for (const field of listFieldsRead(reads))
    if (!/^[[{]/.test(field.value) && !field.path.endsWith(']')) append(byPath, field.path, field)
  return [...byPath.values()]
    .filter((all) => all.some(({ value }) => value !== all[0]!.value))
    .flat()
}

/** Returns a test of whether a change concerns a field that the property reads, at any node. */
export function createWatchTest({ ever: allReads }: PropertyReads): (change: string) => boolean {
  const paths = [...allReads.values()].flatMap((reads) => [...reads.keys()].map(generalizePath))
  const enclosing = new Set(paths.flatMap((path) => listEnclosingPaths(path).slice(1)))
  const leaves = new Set(paths.filter((path) => !enclosing.has(path)))
  return (change) => {
    const path = generalizePath(getChangePath(change).replace(/\[\d+…\]$/, ''))
    return enclosing.has(path) || listEnclosingPaths(path).some((outer) => leaves.has(outer))
  }
}
