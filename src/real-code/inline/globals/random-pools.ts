// Packages for random ids draw many bytes at once, and keep the rest in their module, where it
// outlives a run. Nothing outside the module can reset such a pool, but anyone can use it up. So
// before each run, ids are requested until the package asks for more bytes, and that request fails.
// Each run then finds the pool empty, as the first one did, and fills it from its own seed.
// Counters cannot be reset in this way, so the determinism check names the packages that drew bytes.

import { join } from 'node:path'
import { findPackage, isFile } from '../../../platform/compiler/files.ts'
import { captureFrames, toFilePath } from '../../../platform/corpus/caller.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { getCurrentOwner, runOutsideNodes } from '../run/ownership.ts'
import { testRunner } from '../run/test-runner.ts'

type Exports = Readonly<Record<string, (size?: number) => unknown>>

interface PoolKind {
  readonly file: RegExp
  /** The function that fills the pool. */
  readonly filler: string
  /** Takes about `size` bytes from the pool. */
  take(exports: Exports, size: number): unknown
  /** Names a random stream of its own, if the pool's size depends on earlier runs. */
  readonly stream?: string
  /** Resets further state of the package, given the file of the pool. */
  reset?(file: string): void
  /** Whether the package also has pools or counters that its exports do not reach. */
  readonly hasOtherState?: boolean
}

const nanoid = {
  file: /[\\/]nanoid[^\\/]*[\\/]index\.c?js$/,
  take: (exports: Exports, size: number) => exports.nanoid!(size),
  stream: 'pool:nanoid',
}

const poolKinds: readonly PoolKind[] = [
  { ...nanoid, filler: 'fillPool' },
  // Since version 6, each `customAlphabet` has a pool.
  { ...nanoid, filler: 'fillRandom', hasOtherState: true },
  {
    file: /[\\/]uuid[^\\/]*[\\/]dist.*[\\/]rng\.js$/,
    filler: 'rng',
    take: (exports) => exports.default!(),
    reset: resetUuidV7,
    // Some versions keep a counter for `v1`, and version 10 for `v7`.
    hasOtherState: true,
  },
]

/** A large size saves time, and the last one leaves no byte. */
const takenSizes = [64, 1]

/** More than any known pool needs. */
const takeCountMax = 10_000

/** The pools that have been filled since they were last emptied, by the file of their module. */
const filledPools = new Map<string, PoolKind>()
/** The files whose pools could not be emptied. */
const unreachablePools = new Set<string>()
/** The packages that drew bytes in a run, and may keep state that is not reset. */
const packagesByRun = new WeakMap<Run, ReadonlySet<string>>()
let drawingPackages: Set<string> | null = null
const refusedRefill = new Error('The pool stays empty.')
let isEmptying = false
let latestStream: string | undefined

/** Must be called directly by the wrapper of a function that draws bytes, also outside nodes. */
export function observeDraw(): void {
  if (isEmptying) throw refusedRefill
  latestStream = undefined
  const [, filler, caller] = captureFrames(3, observeDraw)
  const file = toFilePath(filler?.getFileName() ?? '')
  const name = findPackage(file)?.name
  if (name === undefined) return
  const fillerName = filler!.getFunctionName()
  // In nanoid 6, `random` has no pool.
  if (fillerName === 'fillRandom' && caller?.getFunctionName() === 'random') return
  const kind = poolKinds.find((it) => it.filler === fillerName && it.file.test(file))
  if (kind !== undefined) filledPools.set(file, kind)
  latestStream = kind?.stream
  const isReset = kind !== undefined && !kind.hasOtherState && !unreachablePools.has(file)
  if (!isReset && getCurrentOwner() !== null) drawingPackages?.add(name)
}

/** Returns the name of the random stream for the latest draw, unless that is its node's. */
export const getPoolStream = (): string | undefined => latestStream

export function recordDrawingPackages(simulate: () => Run): Run {
  const packages = new Set<string>()
  drawingPackages = packages
  try {
    const run = simulate()
    packagesByRun.set(run, packages)
    return run
  } finally {
    drawingPackages = null
  }
}

/** Lists the packages that drew bytes in these runs, except those whose whole state is reset. */
export function listDrawingPackages(runs: readonly Run[]): string[] {
  return [...new Set(runs.flatMap((run) => [...(packagesByRun.get(run) ?? [])]))]
}

export function emptyRandomPools(): void {
  for (const [file, kind] of filledPools) runOutsideNodes(() => emptyPool(file, kind))
  filledPools.clear()
}

function requireAsTest(file: string): Exports {
  return testRunner.require(file) as Exports
}

function emptyPool(file: string, { take, reset }: PoolKind): void {
  try {
    const exports = requireAsTest(file)
    reset?.(file)
    for (const size of takenSizes) takeUntilRefill(() => take(exports, size))
  } catch {
    // Jest may be unable to require an ES module, for example.
    unreachablePools.add(file)
  }
}

function takeUntilRefill(take: () => unknown): void {
  isEmptying = true
  try {
    for (let count = 0; count < takeCountMax; count++) take()
  } catch (error) {
    if (error !== refusedRefill) throw error
  } finally {
    isEmptying = false
  }
}

/**
 * `v7` remembers the latest time, and counts on from it until the clock has passed it, but each run
 * turns the clock back. So it gets a time that is later than any other while it is being stored, and
 * earlier than any other from then on.
 */
function resetUuidV7(poolFile: string): void {
  const file = join(poolFile, '..', 'v7.js')
  if (!isFile(file)) return
  const v7 = requireAsTest(file).default!
  const clock = testRunner.globals.Date
  const { now } = clock
  let time = Infinity
  clock.now = () => ({ valueOf: () => time }) as number
  try {
    v7()
  } finally {
    time = -Infinity
    clock.now = now
  }
}
