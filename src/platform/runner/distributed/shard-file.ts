// Reads and writes the result files of `run --shard`, which messages call "parts". Each is a header
// line followed by one line per slice of seeds or of systematic runs.

import { hash } from 'node:crypto'
import type { StrategyName } from '../../../search/guided/strategy-names.ts'
import { fingerprint } from '../../../simulator/data/fingerprint.ts'
import { checkStoredDepth } from '../../../simulator/data/input-limits.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { isFile } from '../../corpus/project.ts'
import { checkLineSizes } from '../../corpus/text-file.ts'
import type { RangeFindings } from '../campaign/dispatcher.ts'
import type { SeedRange } from '../campaign/generations.ts'
import type { GenerationResult } from '../campaign/parallel-campaign.ts'
import type { RunSettings } from '../workers/run-worker.ts'
import type { CodeVersion } from './code-version.ts'
import { excerpt, fromJson, readLines, toJson } from './json-lines.ts'
import { type FirstFormatSlice, firstFormat, migrateSlice } from './shard-migration.ts'

const format = 'lightcone-part/2'

/** The configuration that all shards of a run must share. */
export interface ShardedRun extends CodeVersion, RunSettings {
  readonly shards: number
  readonly seeds: SeedRange
  readonly strategy: StrategyName
  /** Whether a fault that is never injected, or a property that is never evaluated, is an error. */
  readonly strict: boolean
}

/** The result of the seeds starting at `first`, for the scenario at index `scenario`. */
export interface Slice {
  readonly scenario: number
  readonly first: number
  /** If set, the slice has no seeds, but the systematic runs of this shard. */
  readonly faultShard?: number
  readonly result: GenerationResult
}

/** The first line of a shard's result. `slices` is the number of lines that follow. */
interface ShardHeader {
  readonly shard: number
  readonly run: ShardedRun
  readonly slices: number
}

/** One line of the file. `check` is the checksum of `data`. */
type Line = {
  readonly format: string
  readonly check: string
  readonly data: ShardHeader | Slice | FirstFormatSlice
}

/**
 * Returns the lines of a shard's result file. Each has a checksum, because the verdict depends on
 * files copied between machines.
 */
export function serializeShardResult(
  run: ShardedRun,
  shard: number,
  slices: readonly Slice[],
): string[] {
  return [{ shard, run, slices: slices.length }, ...slices.map(toStored)].map(
    (data) => `${toJson({ format, check: computeChecksum(data), data } satisfies Line)}\n`,
  )
}

function computeChecksum(data: unknown): string {
  return hash(
    'sha256',
    fingerprint(JSON.parse(toJson(data ?? null)), () => 'a part'),
  ).slice(0, 16)
}

/** Returns a key that identifies a slice within its run. */
export function sliceKey(scenario: number, first: number, faultShard = 0): string {
  return `${scenario} ${first} ${faultShard}`
}

interface ShardResult extends ShardHeader {
  readonly path: string
  readonly results: Map<string, GenerationResult>
}

/**
 * Reads the shards' results, keyed by {@link sliceKey}. A shard that ran twice counts once.
 * @throws UsageError unless the files hold every shard of one run, complete and unmodified.
 */
export async function readShardResults(
  paths: readonly string[],
): Promise<Pick<ShardResult, 'run' | 'results'>> {
  const byShard = new Map<number, ShardResult>()
  let first: ShardResult | undefined
  for (const path of paths)
    for (const shardResult of await readResultFile(path)) {
      first ??= shardResult
      requireSameRun(first, shardResult)
      const duplicate = byShard.get(shardResult.shard)
      if (duplicate !== undefined && joinHashes(duplicate) !== joinHashes(shardResult))
        throw new UsageError(
          `Expected ${duplicate.path} and ${path}, which are both shard ${shardResult.shard}, to have the same runs, got others; run --check-determinism looks for why.`,
        )
      byShard.set(shardResult.shard, shardResult)
    }
  const { run } = first!
  const missing = Array.from({ length: run.shards }, (_, index) => index + 1).filter(
    (shard) => !byShard.has(shard),
  )
  if (missing.length > 0)
    throw new UsageError(
      `Expected the parts of all ${run.shards} shards, got none of ${missing.slice(0, 10).join(', ')}${missing.length > 10 ? ', …' : ''}; name their files too, or run them again, as with --shard ${missing[0]}/${run.shards}.`,
    )
  return { run, results: new Map([...byShard.values()].flatMap(({ results }) => [...results])) }
}

function joinHashes({ results }: ShardResult): string {
  return [...results.values()].map(({ seeds }) => seeds.batch.hash).join()
}

/** A file holds several results if files were concatenated. */
async function readResultFile(path: string): Promise<ShardResult[]> {
  const description = 'a part that run --shard wrote'
  const advice = 'fetch the file again, or run its shard again'
  const shardResults: ShardResult[] = []
  if (isFile(path)) checkLineSizes(path)
  for await (const { text, location } of readLines(path, description)) {
    checkStoredDepth(text, location)
    const line = fromJson<Line>(text)
    const hasFormat = (name: string) =>
      line?.format === name || text.startsWith(`{"format":"${name}"`)
    if (!hasFormat(format) && !hasFormat(firstFormat))
      throw new UsageError(
        `${location}: expected ${description} (${format}, one JSON object a line), got ${excerpt(text)}.`,
      )
    if (line === null || line.check !== computeChecksum(line.data))
      throw new UsageError(
        `${location}: expected the line as it was written, got one that is cut off or changed; ${advice}.`,
      )
    const { data } = line
    if ('run' in data) shardResults.push({ ...data, path, results: new Map() })
    else if (shardResults.length > 0) {
      const { scenario, first, faultShard, result } = 'harvest' in data ? migrateSlice(data) : data
      shardResults.at(-1)!.results.set(sliceKey(scenario, first, faultShard), result)
    } else
      throw new UsageError(
        `${location}: expected the first line of a part, got a later one; ${advice}.`,
      )
  }
  if (shardResults.length === 0)
    throw new UsageError(`Expected ${description}, got '${path}', which is empty; ${advice}.`)
  for (const { shard, slices, results } of shardResults)
    if (results.size !== slices)
      throw new UsageError(
        `${path}: expected ${slices + 1} lines of shard ${shard}, got ${results.size + 1}; ${advice}.`,
      )
  return shardResults
}

/** Leaves out what only the shard itself needs. */
function toStored({ result, ...slice }: Slice): Slice {
  const { systematic, seeds, guided, ...flags } = result
  const trim = ({ firstVisits: _, clearedRuns: _cleared, ...rest }: RangeFindings) => rest
  return {
    ...slice,
    result: {
      ...(systematic && { systematic: trim(systematic) }),
      seeds: trim(seeds),
      guided: guided && trim(guided),
      ...flags,
    },
  }
}

function requireSameRun(a: ShardResult, b: ShardResult): void {
  const ours = describeRun(a.run)
  const theirs = describeRun(b.run)
  const index = ours.findIndex((fact, index) => fact !== theirs[index])
  if (index !== -1)
    throw new UsageError(
      `Expected parts of one run, but ${a.path} has ${ours[index]} and ${b.path} has ${theirs[index]}; run all shards with the same code and options, and remove parts of earlier runs.`,
    )
}

function describeRun(run: ShardedRun): string[] {
  return [
    `lightcone ${run.engine}`,
    `${run.shards} shards`,
    `--seeds ${run.seeds.first}..${run.seeds.last}`,
    `--strategy ${run.strategy}`,
    run.until === undefined ? 'no --until' : `--until ${formatTime(run.until)}`,
    `${run.checkDeterminism ? '' : 'no '}--check-determinism`,
    `${run.strict ? '' : 'no '}--strict`,
    `${run.scenarios.length} scenarios`,
    ...run.scenarios.map(({ name, code }) => `'${name}' with the hash ${code}`),
  ]
}
