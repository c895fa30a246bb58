import { existsSync } from 'node:fs'
import { extname } from 'node:path'
import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import { parsePlanFile, planTokenPrefix } from '../../../failures/replay/plan-file.ts'
import type { PlannedRun } from '../../../failures/replay/replay.ts'
import { readFailure } from '../../../platform/corpus/corpus.ts'
import { formatTestCommand } from '../../../platform/corpus/inline-failure.ts'
import { isFile } from '../../../platform/corpus/project.ts'
import { readTextFile } from '../../../platform/corpus/text-file.ts'
import { isToken, parseToken } from '../../../platform/corpus/token.ts'
import {
  findScenarioFiles,
  resolveSavedName,
} from '../../../platform/runner/loader/scenario-files.ts'
import {
  type LoadedScenario,
  loadScenario,
  loadSingleScenario,
} from '../../../platform/runner/loader/scenario-loader.ts'
import { runInWorker } from '../../../platform/runner/threads/thread-task.ts'
import type { SearchedFailureTask } from '../../../platform/runner/workers/searched-failure-worker.ts'
import { namesSearch } from '../../../search/runs/run-name.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { parseTime } from '../../../simulator/kernel/time.ts'
import { type Plan, validatePlan } from '../../../simulator/simulation/scenario/plan.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { applyParamOptions } from './parameters.ts'
import { warnOfAmbiguousName } from './scenario-arguments.ts'
import { requireSeed } from './seeds.ts'

/**
 * Parses an argument that is a replay token or a failure file. Returns `null` if it names a
 * scenario instead.
 * @throws UsageError if the token or file is missing, corrupt, from a newer version or an inline
 * test's.
 */
export function parseSavedFailure(argument: string): FailureRecord | null {
  if (isToken(argument)) return refuseInlineFailure(parseToken(argument), argument)
  if (extname(argument) === '.json' && !existsSync(argument))
    throw new UsageError(`Expected a saved failure at ${argument}, but there is no such file.`)
  if (!isFile(argument) || /^\.m?[jt]s$/.test(extname(argument))) return null
  return refuseInlineFailure(readFailure(argument), argument)
}

function refuseInlineFailure(failure: FailureRecord, argument: string): FailureRecord {
  const command = formatTestCommand(failure, argument)
  if (command === null) return failure
  throw new UsageError(
    `${isToken(argument) ? 'The token' : argument} is a failure of an inline test or of a scenario inside a test, which only its test runner can load. To replay and explain it:\n  ${command}`,
  )
}

/**
 * Parses an argument that is the token or the file of a plan; otherwise returns `null`.
 * @throws UsageError if the token is damaged.
 */
function parseSharedPlan(argument: string): Plan | null {
  if (!argument.startsWith(planTokenPrefix) || existsSync(argument))
    return isFile(argument) ? parsePlanFile(readTextFile(argument), Buffer) : null
  const json = Buffer.from(argument.slice(planTokenPrefix.length), 'base64url').toString()
  const plan = parsePlanFile(json, Buffer)
  if (plan !== null) return plan
  throw new UsageError(
    `Expected a whole token (${planTokenPrefix}…), but it holds no plan; was it cut off when it was copied?`,
  )
}

/** The run to replay or explain: a scenario's seed, a saved failure, or a plan. */
export interface ReplayTarget extends LoadedScenario {
  /** `null` for a saved failure or a plan. */
  readonly seed: string | null
  /** `null` for a seed, unless that is the label of a guided run. */
  readonly failure: FailureRecord | null
  readonly planned?: PlannedRun
  /** Watchdog timeout for one handler, in ms. */
  readonly stall: number
}

export interface RunSelectionOptions {
  readonly seed?: string
  /** Scenario parameters, each as `name=value`. */
  readonly param?: readonly string[]
  /** Watchdog timeout for one handler, such as `10s`. */
  readonly stall: string
}

/**
 * Resolves the arguments to a run: a scenario and a seed, or a saved failure or plan and optional
 * paths to its scenario.
 * @throws UsageError if they select no run, or more than one.
 */
export async function selectRun(
  name: string,
  args: readonly string[],
  options: RunSelectionOptions,
): Promise<ReplayTarget> {
  const { seed, param = [] } = options
  const stall = parseTime(options.stall) / 1000
  const plan = parseSharedPlan(name)
  if (plan !== null) return { ...(await selectPlannedRun(plan, args, options)), stall }
  const failure = parseSavedFailure(name)
  if (failure === null) {
    const requiredSeed = requireSeed(seed)
    if (args.length > 0)
      throw new UsageError(
        `Expected one scenario with --seed, got '${name}' and ${args.join(', ')}.`,
      )
    warnOfAmbiguousName(name)
    const loaded = applyParamOptions(await loadSingleScenario(name), param)
    return {
      ...loaded,
      seed: requiredSeed,
      failure: await recordGuidedRun(loaded, requiredSeed, stall),
      stall,
    }
  }
  if (seed !== undefined)
    throw new UsageError(
      `Expected a saved failure or --seed, got both; name the scenario '${failure.scenario}' for another seed of it.`,
    )
  if (param.length > 0)
    throw new UsageError(
      'Expected a saved failure or --param, got both; a saved failure contains its parameters.',
    )
  const isNamedByFile = args.length === 0 && !isToken(name)
  const scenario = isNamedByFile ? resolveSavedName(name, failure.scenario) : failure.scenario
  return { ...(await findScenario(scenario, args)), seed: null, failure, stall }
}

async function selectPlannedRun(
  { source, ...given }: Plan,
  args: readonly string[],
  { seed, param = [] }: RunSelectionOptions,
): Promise<Omit<ReplayTarget, 'stall'>> {
  if (seed !== undefined || param.length > 0)
    throw new UsageError('Expected a plan without --seed and --param, because it contains both.')
  const name = source?.scenario ?? (args.length === 1 ? args[0] : undefined)
  if (typeof name !== 'string')
    throw new UsageError(
      'Expected one scenario after the plan, which names none, as in replay plan.json lock.ts.',
    )
  const loaded = await findScenario(name, source ? args : [])
  validatePlan(loaded.scenario, given)
  const { format: _, ...plan } = given
  const planned = { plan, property: source?.property ?? null }
  return { ...loaded, seed: null, failure: null, planned }
}

/**
 * Returns the failure of the search that a seed label names; `null` for an ordinary seed.
 * @throws UsageError if the guided run does not fail, because only then does it have a plan.
 */
export async function recordGuidedRun(
  { file, scenario }: LoadedScenario,
  seed: string,
  stall: number,
): Promise<FailureRecord | null> {
  if (!namesSearch(seed)) return null
  const progressLine = new ProgressLine()
  progressLine.showIfSlow(() => `repeating the search of '${seed}': ${file.name}`)
  const failure = await runInWorker<SearchedFailureTask, never, FailureRecord | null>(
    'searched-failure-worker',
    { file, seed },
    { stall, nodes: Object.keys(scenario.nodes) },
  ).finally(() => progressLine.clear())
  if (failure === null)
    throw new UsageError(
      `Expected a guided, systematic or race run that fails, but '${seed}' of ${file.name} violates nothing.`,
    )
  return failure
}

/**
 * Finds a scenario among the given files and folders, or by its name if none are given.
 * @throws UsageError if it is not found.
 */
async function findScenario(name: string, args: readonly string[]): Promise<LoadedScenario> {
  if (args.length === 0) return loadSingleScenario(name)
  const files = findScenarioFiles(args)
  const file = files.length === 1 ? files[0] : files.find((other) => other.name === name)
  if (file === undefined)
    throw new UsageError(
      `Expected the scenario '${name}' of the failure among the ${files.length} given, got none of that name; name its file.`,
    )
  return { file, scenario: await loadScenario(file) }
}
