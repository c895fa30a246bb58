import { createHash } from 'node:crypto'
import { fingerprint } from '../../data/fingerprint.ts'
import type { StrategyName } from '../../explore/search/strategy-names.ts'
import { UsageError } from '../../kernel/errors.ts'
import { formatTime, type Micros } from '../../kernel/time.ts'
import type { Harvest } from '../campaign/campaign.ts'
import type { SeedRange } from '../campaign/seed-range.ts'
import type { CodeVersion } from './code-version.ts'
import { fromJson, glimpse, linesOf, toJson } from './json-lines.ts'

const format = 'lightcone-part/1'

/** What all shards of a run have in common. */
export interface ShardedRun extends CodeVersion {
  readonly shards: number
  readonly seeds: SeedRange
  readonly strategy: StrategyName
  readonly until?: Micros
  readonly checkDeterminism: boolean
  readonly strict: boolean
}

/** What came of the seeds from `first` on, of the scenario with that index. */
export interface Slice {
  readonly scenario: number
  readonly first: number
  readonly harvest: Harvest
}

/** The first line of a part; so many slices follow. */
interface Heading {
  readonly shard: number
  readonly run: ShardedRun
  readonly slices: number
}

type Line = { readonly format: string; readonly check: string; readonly data: Heading | Slice }

/** The lines of a shard's file, each with a hash of what it says: a verdict hangs on files that went through many hands. */
export function partLines(run: ShardedRun, shard: number, slices: readonly Slice[]): string[] {
  return [{ shard, run, slices: slices.length }, ...slices].map(
    (data) => `${toJson({ format, check: checkOf(data), data } satisfies Line)}\n`,
  )
}

function checkOf(data: unknown): string {
  return createHash('sha256')
    .update(fingerprint(JSON.parse(toJson(data ?? null)), () => 'a part'))
    .digest('hex')
    .slice(0, 16)
}

/** What tells a slice from all others of its run. */
export function sliceKey(scenario: number, first: number): string {
  return `${scenario} ${first}`
}

interface Part extends Heading {
  readonly path: string
  readonly harvests: Map<string, Harvest>
}

/**
 * A run, and its slices by their keys. A shard that was run twice counts once.
 * @throws UsageError unless the files have all parts of one run, whole and unchanged.
 */
export async function readParts(
  paths: readonly string[],
): Promise<{ readonly run: ShardedRun; readonly harvests: ReadonlyMap<string, Harvest> }> {
  const byShard = new Map<number, Part>()
  let first: Part | undefined
  for (const path of paths)
    for (const part of await partsIn(path)) {
      first ??= part
      requireSameRun(first, part)
      const twin = byShard.get(part.shard)
      if (twin !== undefined && hashesOf(twin) !== hashesOf(part))
        throw new UsageError(
          `Expected ${twin.path} and ${path}, which are both shard ${part.shard}, to have the same runs, got others; run --check-determinism looks for why.`,
        )
      byShard.set(part.shard, part)
    }
  const { run } = first!
  const missing = Array.from({ length: run.shards }, (_, at) => at + 1).filter((shard) => !byShard.has(shard))
  if (missing.length > 0)
    throw new UsageError(
      `Expected the parts of all ${run.shards} shards, got none of ${missing.slice(0, 10).join(', ')}${missing.length > 10 ? ', …' : ''}; name their files too, or run them again, as with --shard ${missing[0]}/${run.shards}.`,
    )
  return { run, harvests: new Map([...byShard.values()].flatMap(({ harvests }) => [...harvests])) }
}

function hashesOf({ harvests }: Part): string {
  return [...harvests.values()].map(({ seeds }) => seeds.batch.hash).join()
}

/** Several, where files were put behind each other. */
async function partsIn(path: string): Promise<Part[]> {
  const what = 'a part that run --shard wrote'
  const again = 'fetch the file again, or run its shard again'
  const parts: Part[] = []
  for await (const { text, where } of linesOf(path, what)) {
    const line = fromJson<Line>(text)
    if (line?.format !== format && !text.startsWith(`{"format":"${format}"`))
      throw new UsageError(
        `${where}: expected ${what} (${format}, one JSON object a line), got ${glimpse(text)}.`,
      )
    if (line === null || line.check !== checkOf(line.data))
      throw new UsageError(
        `${where}: expected the line as it was written, got one that is cut off or changed; ${again}.`,
      )
    const { data } = line
    if ('run' in data) parts.push({ ...data, path, harvests: new Map() })
    else if (parts.length > 0) parts.at(-1)!.harvests.set(sliceKey(data.scenario, data.first), data.harvest)
    else throw new UsageError(`${where}: expected the first line of a part, got a later one; ${again}.`)
  }
  if (parts.length === 0) throw new UsageError(`Expected ${what}, got '${path}', which is empty; ${again}.`)
  for (const { shard, slices, harvests } of parts)
    if (harvests.size !== slices)
      throw new UsageError(
        `${path}: expected ${slices + 1} lines of shard ${shard}, got ${harvests.size + 1}; ${again}.`,
      )
  return parts
}

function requireSameRun(a: Part, b: Part): void {
  const [ours, theirs] = [inWords(a.run), inWords(b.run)]
  const at = ours.findIndex((words, index) => words !== theirs[index])
  if (at !== -1)
    throw new UsageError(
      `Expected parts of one run, but ${a.path} has ${ours[at]} and ${b.path} has ${theirs[at]}; run all shards with the same code and options, and remove parts of earlier runs.`,
    )
}

function inWords(run: ShardedRun): string[] {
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
