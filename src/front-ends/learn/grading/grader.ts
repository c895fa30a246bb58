import { hash } from 'node:crypto'
import { posix } from 'node:path'
import { isFolder } from '../../../platform/corpus/project.ts'
import { browserModules } from '../../../platform/package-paths.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { externalEventCost } from '../../../simulator/simulation/scenario/event-cost.ts'
import {
  ENTRY_FILE,
  EXTERNAL_MODULE,
  ONLY_LABS_RUN_PROGRAMS,
} from '../answers/answer-expression.ts'
import { getAnswerPath } from '../answers/answer-paths.ts'
import {
  createAnswerScript,
  createGradingScript,
  describeEarlyError,
  parseResult,
} from '../answers/attempt-scripts.ts'
import type { CompiledAnswer, CompileRequest } from '../answers/compile-answer.ts'
import { describeError } from '../exercises/answer-errors.ts'
import type { Attempt, Exercise, Grading } from '../exercises/exercise.ts'
import { createFailure } from '../exercises/failing-run.ts'
import { combineParts } from '../exercises/lab.ts'
import type { AnswerFiles, ExerciseFolder } from './exercise-folder.ts'
import { GraderError, ScriptSyntaxError } from './sandbox.ts'
import { bundleJudge } from './sandbox-bundles.ts'
import type { SandboxPool } from './sandbox-pool.ts'

export type LabParts = NonNullable<Exercise['parts']>

/** Maximum number of events to simulate while explaining a failure. */
export const EXPLAIN_EVENT_BUDGET = 400_000

/** Far above what the event and step budgets allow, so that it decides no ordinary grade. */
const CPU_SECONDS_MAX = { exercise: 120, labPart: 600 }

/** The options of `Grading`, with defaults: public seeds, an explanation, and all parts. */
export interface GradeOptions {
  readonly salt?: string | undefined
  readonly effort?: number
  readonly part?: string | undefined
  /** The answer's folder. Giving it allows a lab's answer to run programs, outside the sandbox. */
  readonly programFolder?: string | undefined
  /** Stops the attempt, whose verdict is then meaningless. */
  readonly signal?: AbortSignal | undefined
  /** Called as a lab's grading begins, and after each part. */
  readonly onProgress?: (gradedParts: number, allParts: number) => void
}

/** Grades answers in sandboxes. */
export class Grader {
  private readonly sandboxes: SandboxPool
  /** The bundled judges and the parts of labs, by the judge's path. */
  private readonly judges = new Map<string, Promise<string>>()
  private readonly partsByJudge = new Map<string, Promise<LabParts>>()

  constructor(sandboxes: SandboxPool) {
    this.sandboxes = sandboxes
  }

  /**
   * Grades an answer. Each part of a lab runs in its own sandbox, so that an infinite loop costs
   * only that part's points.
   * @param files the answer, or the error that occurred while reading it
   * @throws UsageError if the judge is broken or has no such part, or a sandbox fails.
   */
  async grade(
    exercise: ExerciseFolder,
    files: AnswerFiles | Error,
    {
      salt: secret,
      effort: budget = EXPLAIN_EVENT_BUDGET,
      part,
      programFolder,
      signal,
      onProgress,
    }: GradeOptions = {},
  ): Promise<Attempt> {
    // Only a digest enters the sandbox, so that nothing that comes out can contain the secret.
    const salt = secret === undefined ? null : hash('sha256', secret)
    const judge = await this.getJudge(exercise)
    const parts = await this.getParts(exercise, part)
    const { imports, isLab } = exercise
    const start = exercise.start[ENTRY_FILE]!
    const answer = files instanceof Error ? files : await this.compile(exercise, files)
    const runsPrograms = !(answer instanceof Error) && answer.libraries.includes(EXTERNAL_MODULE)
    const effort = runsPrograms ? Math.ceil(budget / externalEventCost) : budget
    const rules = { imports, isLab, runsPrograms }
    const attempt = async (grading: Grading): Promise<Attempt> => {
      try {
        if (answer instanceof Error) throw answer
        const folder = runsPrograms ? checkProgramFolder(exercise, programFolder) : undefined
        const scripts = [
          createAnswerScript(answer),
          createGradingScript({ code: judge, rules, grading, start }),
        ]
        const cpuSecondsMax = isLab ? CPU_SECONDS_MAX.labPart : CPU_SECONDS_MAX.exercise
        const json = await this.sandboxes
          .run(scripts, cpuSecondsMax, signal, folder)
          .catch((error) => {
            if (!(error instanceof ScriptSyntaxError)) throw error
            throw new Error(describeEarlyError(error.message, error.line, answer))
          })
        const result = parseResult(json, answer)
        if ('judgeError' in result)
          throw new GraderError(`The judge of ${exercise.name} failed: ${result.judgeError}`)
        return result
      } catch (error) {
        if (error instanceof GraderError && !signal?.aborted) throw error
        return { verdict: createFailure(describeError(error)), printed: [] }
      }
    }
    if (parts.length === 0) return await attempt({ salt, effort })
    let gradedParts = 0
    onProgress?.(gradedParts, parts.length)
    const attempts = await Promise.all(
      parts.map(async ({ name }) => {
        const result = await attempt({ salt, effort, part: name })
        onProgress?.(++gradedParts, parts.length)
        return result
      }),
    )
    const verdict = combineParts(
      attempts.map(({ verdict }, index) => verdict.parts?.[0] ?? { ...parts[index]!, ...verdict }),
    )
    const { printed } = attempts.find(({ verdict }) => !verdict.passed) ?? attempts[0]!
    return { verdict, printed }
  }

  /** Returns the compiled answer, or why there is none. */
  compile(exercise: ExerciseFolder, files: AnswerFiles): Promise<CompiledAnswer | Error> {
    return this.sandboxes.compiler.compile(createCompileRequest(exercise, files)).catch(toError)
  }

  /**
   * Returns the parts of a lab, or only the one named `only`. Other exercises have none.
   * @throws UsageError if the judge is broken or has no such part.
   */
  async getParts(exercise: ExerciseFolder, only?: string): Promise<LabParts> {
    const { name, judgePath, isLab } = exercise
    const parts = isLab
      ? await getOrCreate(this.partsByJudge, judgePath, () => this.readParts(exercise))
      : []
    if (only === undefined) return parts
    const selected = parts.filter((part) => part.name === only)
    if (selected.length > 0) return selected
    throw new UsageError(
      `Expected a part of ${name}, got '${only}'; it has ${parts.map((part) => part.name).join(', ') || 'none'}.`,
    )
  }

  private async readParts(exercise: ExerciseFolder): Promise<LabParts> {
    const script = `JSON.stringify(${await this.getJudge(exercise)}.parts ?? [])`
    const json = await this.sandboxes
      .run([script], CPU_SECONDS_MAX.exercise)
      .catch((error) => throwBrokenJudge(exercise, error))
    return JSON.parse(json)
  }

  private getJudge(exercise: ExerciseFolder): Promise<string> {
    const { judgePath } = exercise
    return getOrCreate(this.judges, judgePath, () =>
      bundleJudge(judgePath).catch((error) => throwBrokenJudge(exercise, error)),
    )
  }
}

export function createCompileRequest(exercise: ExerciseFolder, files: AnswerFiles): CompileRequest {
  const entryName = posix.basename(getAnswerPath(exercise))
  return { files, entryName, isLab: exercise.isLab, entryPoints: Object.keys(browserModules) }
}

/** @throws Error unless the answer may run a program. */
function checkProgramFolder({ isLab }: ExerciseFolder, folder: string | undefined): string {
  if (!isLab) throw new Error(ONLY_LABS_RUN_PROGRAMS)
  if (folder === undefined)
    throw new Error('It needs --allow-external, because its program cannot be sandboxed.')
  if (!isFolder(folder)) throw new Error('It runs a program, so its zip file must be unpacked.')
  return folder
}

function throwBrokenJudge({ name }: ExerciseFolder, error: Error): never {
  if (error instanceof GraderError) throw error
  throw new UsageError(`The judge of ${name} cannot be loaded: ${error.message}`)
}

export function toError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown))
}
