import { existsSync, realpathSync, statSync } from 'node:fs'
import { commandFilter } from '../../../platform/credentials/credential-filter.ts'
import type { ScenarioFile } from '../../../platform/runner/loader/scenario-files.ts'
import { loadSingleScenario } from '../../../platform/runner/loader/scenario-loader.ts'
import { isEarlierDigest, sourceDigest } from '../../../platform/runner/loader/source-digest.ts'
import {
  readCheckpointHeader,
  requireSameSearch,
  type SearchIdentity,
} from '../../../platform/runner/verify/checkpoint-file.ts'
import { runModelChecker } from '../../../platform/runner/verify/verify-threads.ts'
import type { VerifyResult } from '../../../platform/runner/workers/verify-worker.ts'
import { formatCommand } from '../../../platform/shell-command.ts'
import { version } from '../../../platform/version.ts'
import { type OrderName, parseOrder } from '../../../search/verify/order/order-names.ts'
import { selectCheckedVariant } from '../../../search/verify/requirements.ts'
import type { Reductions } from '../../../search/verify/states/transition-system.ts'
import type { Verification } from '../../../search/verify/verification.ts'
import { hasLivenessProperty } from '../../../search/verify/verify.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { parseTime } from '../../../simulator/kernel/time.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { createInterruptSignal, type ExitCode, exitCodes, STDOUT_CLOSED } from '../exit-codes.ts'
import { parseJobs } from '../options/jobs.ts'
import { requireOutputFile } from '../options/output-file.ts'
import { applyParamOptions } from '../options/parameters.ts'
import { formatReductions, parseReductions } from '../options/reductions.ts'
import { loadScenarios } from '../options/scenario-arguments.ts'
import { console, writeJsonLine } from '../output/console.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { formatStatusCounts } from '../output/verdict-table.ts'
import {
  formatProgress,
  formatVerification,
  STATUS_BY_VERDICT,
  verificationToJson,
} from '../output/verify-report.ts'
import { stepThrough } from './step-command.ts'

interface VerifyCommandOptions {
  readonly seed?: string
  /** Values of the scenario's parameters, as `name=value`. */
  readonly param?: readonly string[]
  /** The search order, such as `breadth` or `random`. */
  readonly order: string
  /** The number of walks for the order `random`. */
  readonly walks?: string
  readonly jobs?: string
  /** State-space reductions to enable. */
  readonly with: readonly string[]
  /** State-space reductions to disable. */
  readonly without: readonly string[]
  readonly checkpoint?: string
  readonly resume?: string
  readonly depth?: string
  readonly states?: string
  readonly memory?: string
  readonly time?: string
  /** Time limit for shrinking a counterexample. */
  readonly budget?: string
  readonly json?: true
  /** Choose each transition interactively instead of searching. */
  readonly step?: true
  /** Watchdog timeout for one handler, such as `10s`. */
  readonly stall: string
}

/** `lightcone verify`: model-checks scenarios within their bounds. */
export async function verifyCommand(
  args: readonly string[],
  options: VerifyCommandOptions,
): Promise<ExitCode> {
  const order = parseOrder(options.order)
  validateCheckpointOptions(options, order)
  if (options.step)
    return await stepThrough(await loadStepScenario(args, options), options.seed ?? '1')
  const checkpointHeader =
    options.resume === undefined ? null : readCheckpointHeader(options.resume)
  const bounded = await loadBoundedScenarios(
    checkpointHeader !== null && args.length === 0 ? [checkpointHeader.scenario] : args,
  )
  const param = options.param?.length ? options.param : checkpointHeader?.parameters
  const scenarios = bounded.map((loaded) => applyParamOptions(loaded, param))
  const walks = parseWalks(options, order)
  const bounds = parseBounds(options)
  const jobs = parseVerifyJobs(options, order)
  const reductions = parseReductions(options.with, options.without)
  const interrupted = createInterruptSignal()
  const progressLine = new ProgressLine()
  const verifications: Verification[] = []
  let isCheckpointLost = false
  for (const { file, scenario: loaded } of scenarios) {
    if (interrupted.aborted) break
    // The checked variant is the scenario rebuilt with its `verify.parameters`, if any.
    const scenario = selectCheckedVariant(loaded)
    const seed = options.seed ?? checkpointHeader?.seed ?? '1'
    const identity = await createSearchIdentity(
      file,
      scenario,
      seed,
      reductions,
      options,
      scenarios.length,
    )
    if (checkpointHeader !== null) {
      const hasEarlierDigest =
        checkpointHeader.source !== identity!.source &&
        (await isEarlierDigest(file, checkpointHeader.source))
      requireSameSearch(
        options.resume!,
        checkpointHeader,
        hasEarlierDigest ? { ...identity!, source: checkpointHeader.source } : identity!,
      )
    }
    const task = {
      file,
      search: { seed, order, walks, bounds, reductions },
      forceParallel: options.jobs !== undefined,
      time: options.time === undefined ? null : parseTime(options.time) / 1000,
      budget: options.budget === undefined ? undefined : parseTime(options.budget),
      checkpoint:
        options.checkpoint === undefined
          ? null
          : {
              path: options.checkpoint,
              backupPath: chooseBackupPath(options.checkpoint, options.resume),
              identity: identity!,
            },
      resume:
        checkpointHeader === null ? null : { path: options.resume!, took: checkpointHeader.took },
    }
    const startTime = Date.now() - (checkpointHeader?.took ?? 0)
    const result = await runModelChecker(task, {
      jobs,
      stall: parseTime(options.stall) / 1000,
      nodes: Object.keys(scenario.nodes),
      signal: interrupted,
      onProgress: (progress) =>
        progressLine.show(
          () => `${formatProgress(progress, Date.now() - startTime)}: ${file.name}`,
        ),
      onCheckpointNotice: (notice) => {
        progressLine.clear()
        console.error(notice)
      },
    })
    progressLine.clear()
    verifications.push(result.verification)
    commandFilter.learn(result.verification.violations)
    if (options.json) writeJsonLine(verificationToJson(file, result))
    else console.log(formatVerification(file, scenario, result).join('\n'))
    if (options.checkpoint !== undefined) printResumeHint(options.checkpoint, result)
    isCheckpointLost ||= result.isSaved === false && result.verification.exhausted !== null
  }
  if (!options.json && scenarios.length > 1) {
    const statuses = verifications.map(({ verdict }) => STATUS_BY_VERDICT[verdict])
    console.log(`\n${formatStatusCounts(statuses, scenarios.length)}`)
  }
  const isComplete =
    verifications.length === scenarios.length &&
    verifications.every(({ exhausted }) => exhausted !== 'stopped')
  if (interrupted.aborted && !isComplete)
    console.error(
      `Stopped: ${verifications.length} of ${scenarios.length} searches ran, the last one partially.`,
    )
  if (isCheckpointLost) return exitCodes.usage
  if (interrupted.aborted && interrupted.reason !== STDOUT_CLOSED) return exitCodes.interrupted
  if (verifications.some(({ verdict }) => verdict === 'violated')) return exitCodes.violated
  const isUndecided = !isComplete || verifications.some(({ verdict }) => verdict === 'undecided')
  return isUndecided ? exitCodes.undecided : exitCodes.ok
}

async function loadStepScenario(
  args: readonly string[],
  { param }: VerifyCommandOptions,
): Promise<Scenario> {
  const [name, ...others] = args
  if (name === undefined || others.length > 0)
    throw new UsageError(`Expected one scenario with --step, got ${args.length}.`)
  return applyParamOptions(await loadSingleScenario(name), param).scenario
}

/**
 * A single scenario is returned as is. Among several, those without `verify` bounds are skipped.
 */
async function loadBoundedScenarios(args: readonly string[]) {
  const all = await loadScenarios(args)
  const bounded = all.filter(({ scenario }) => scenario.verify !== null)
  if (all.length === 1) return all
  if (bounded.length === 0)
    throw new UsageError(
      `Expected scenarios with bounds, such as verify: { crashes: 1, timeouts: 2 }, got ${all.length} without.`,
    )
  if (bounded.length < all.length)
    console.error(
      `Warning: ${all.length - bounded.length} of ${all.length} scenarios are skipped for lack of verify bounds.`,
    )
  return bounded
}

function parseBounds(options: VerifyCommandOptions) {
  const bounds: Record<string, number> = {}
  for (const name of ['depth', 'states', 'memory'] as const) {
    const text = options[name]
    if (text !== undefined) bounds[name] = parseInteger(name, text, 0)
  }
  return bounds
}

function parseWalks({ walks, time }: VerifyCommandOptions, order: OrderName): number {
  if (walks === undefined) return time === undefined ? 1_000 : Infinity
  if (order !== 'random')
    throw new UsageError(
      `Expected --walks with --order random alone, got it with --order ${order}; leave it out.`,
    )
  return parseInteger('walks', walks, 1)
}

/**
 * @throws UsageError if the other options rule out checkpoints, or the checkpoint path is not
 *   writable.
 */
function validateCheckpointOptions(
  { checkpoint, resume, step }: VerifyCommandOptions,
  order: OrderName,
): void {
  if (checkpoint === undefined && resume === undefined) return
  if (step)
    throw new UsageError(
      'Expected no --checkpoint or --resume with --step, which keeps nothing; leave them out.',
    )
  if (order !== 'breadth')
    throw new UsageError(
      `Expected --checkpoint and --resume with --order breadth alone, got --order ${order}; leave one of them out.`,
    )
  if (checkpoint !== undefined) requireOutputFile(checkpoint, '--checkpoint', 'checkpoint')
}

/**
 * Returns where to keep the checkpoint of another search that this one will replace, or `null`.
 * @throws UsageError if that path holds something else.
 */
function chooseBackupPath(path: string, resume: string | undefined): string | null {
  if (!existsSync(path) || statSync(path).size === 0) return null
  if (resume !== undefined && realpathSync(resume) === realpathSync(path)) return null
  const backupPath = `${path}.previous`
  requireOutputFile(backupPath, '--checkpoint', 'checkpoint')
  return backupPath
}

/**
 * Returns the values that must match for a checkpoint to be resumed, or `null` if checkpoints are
 * not in use.
 * @throws UsageError if there are several scenarios or a liveness property.
 */
async function createSearchIdentity(
  file: ScenarioFile,
  scenario: Scenario,
  seed: string,
  reductions: Reductions,
  { checkpoint, resume }: VerifyCommandOptions,
  scenarioCount: number,
): Promise<SearchIdentity | null> {
  if (checkpoint === undefined && resume === undefined) return null
  if (scenarioCount !== 1)
    throw new UsageError(
      `Expected one scenario with --checkpoint or --resume, got ${scenarioCount}; name the one to search.`,
    )
  if (hasLivenessProperty(scenario))
    throw new UsageError(
      `Expected no --checkpoint or --resume with a liveness property, as in '${file.name}': such a search cannot be saved; leave it out.`,
    )
  return {
    engine: version,
    scenario: file.name,
    source: await sourceDigest(file),
    seed,
    reductions: formatReductions(reductions),
    ...(file.parameters && {
      parameters: Object.entries(file.parameters)
        .map(([name, value]) => `${name}=${value}`)
        .sort(),
    }),
  }
}

/**
 * Prints the command that resumes an unfinished search. Uses standard error, because standard
 * output may be JSON.
 */
function printResumeHint(path: string, { verification, isSaved }: VerifyResult): void {
  if (isSaved && verification.exhausted !== null)
    console.error(`To resume: ${formatCommand('verify', '--resume', path)}`)
}

/** Only breadth-first search runs in parallel. */
function parseVerifyJobs({ jobs }: VerifyCommandOptions, order: OrderName): number {
  const threads = parseJobs(jobs)
  if (order === 'breadth') return threads
  if (jobs !== undefined && threads > 1)
    throw new UsageError(
      `Expected --jobs with --order breadth alone, got ${threads} with --order ${order}; leave one of them out.`,
    )
  return 1
}

function parseInteger(name: string, text: string, min: number): number {
  const value = Number(text)
  if (!Number.isSafeInteger(value) || value < min)
    throw new UsageError(`Expected --${name} to be a whole number, ${min} or more, got '${text}'.`)
  return value
}
