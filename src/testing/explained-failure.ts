import { formatCommand } from '../corpus/shell-command.ts'
import { version } from '../corpus/version.ts'
import { explain } from '../explore/explain/explain.ts'
import { explanationText } from '../explore/explain/explanation-text.ts'
import { createRecordFromExplanation } from '../explore/replay/create-failure-record.ts'
import type { FailureRecord } from '../explore/replay/failure-record.ts'
import { encodeToken } from '../explore/replay/token.ts'
import type { ShrinkOptions } from '../explore/shrink/shrink-session.ts'
import { type Micros, seconds } from '../simulator/kernel/time.ts'
import type { Plan } from '../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../simulator/simulation/scenario/scenario.ts'
import { type Palette, plainPalette } from './palette.ts'

/**
 * A plan (a run's inputs: faults, operations and seed) that violates a property of its scenario,
 * and how it was found.
 */
export interface FailingPlan {
  readonly scenario: Scenario
  readonly plan: Plan
  readonly property: string
  /** A sentence that describes how the failure was found, such as how many seeds fail. */
  readonly found?: string
  /** Whether the plan's seed alone reproduces it. */
  readonly isOfSeed?: boolean
  /** Finds further failures. The one that shrinks best is reported. */
  readonly others?: ShrinkOptions['others']
  /** Whether the scenario itself declares the property. */
  readonly isDeclared: boolean
  /** The name by which the command line finds the scenario; `null` when it has none. */
  readonly file: string | null
}

/** A failure's corpus file, and whether it was newly created. */
export interface SavedFile {
  readonly path: string
  readonly isNew: boolean
  /** The scenario's file, if the command line would not find it by the saved name. */
  readonly scenarioFile?: string
}

/** A shrunk failure with its explanation. */
export interface ExplainedFailure {
  /** The smallest plan found, to be saved or sent. */
  readonly record: FailureRecord
  /**
   * Formats the report: the violation, how often it occurs, the minimal counterexample, the
   * relevant events, and how to replay it. Unless the failure is saved in a file, adds a regression
   * test to paste.
   */
  readonly text: (palette?: Palette, saved?: SavedFile) => string
}

/** A token encodes a failure as one string. For longer ones the report gives the seed instead. */
const tokenLengthMax = 4_000

/**
 * Shrinks a failing plan and explains it.
 * @param budget time limit for shrinking, in µs of real time; 5 s by default.
 */
export function explainFailure(
  failing: FailingPlan,
  budget: Micros = seconds(5),
): ExplainedFailure {
  const { scenario, plan, property, found, file, others } = failing
  const startedAt = Date.now()
  const explanation = explain(scenario, plan, property, {
    stop: () => Date.now() - startedAt > budget / 1000,
    ...(others && { others }),
  })
  const record = createRecordFromExplanation(explanation, {
    engine: version,
    scenario: file ?? placeholderFileName,
  })
  return {
    record,
    text(palette = plainPalette, saved) {
      const [headline, ...rest] = explanationText(explanation).trimEnd().split('\n\n')
      if (!explanation.minimal)
        rest.push(
          `With more time it may get smaller: { budget: seconds(${Math.max(30, 3 * Math.ceil(budget / seconds(1)))}) }.`,
        )
      if (saved?.isNew) rest.push(`Saved as ${saved.path}, which is replayed first from now on.`)
      const replayHints = saved
        ? [
            formatReplayCommand(
              [saved.path, ...(saved.scenarioFile === undefined ? [] : [saved.scenarioFile])],
              file,
            ),
          ]
        : formatReplayHints(failing, record)
      return colorize(
        [headline!, ...(found === undefined ? [] : [found]), ...rest, ...replayHints].join('\n\n'),
        palette,
      )
    },
  }
}

function formatReplayHints(
  { isOfSeed, isDeclared, file }: FailingPlan,
  record: FailureRecord,
): string[] {
  const { property, plan } = record
  const token = encodeToken(record)
  // Strip the `~` suffix that shrinking may have added to the original seed.
  const seed = plan.seed.replace(/~.*$/, '')
  const bySeed = isOfSeed && token.length > tokenLengthMax
  const command = bySeed
    ? [file ?? placeholderFileName, '--seed', seed]
    : file === null
      ? [token, placeholderFileName]
      : [token]
  const optionsText = bySeed ? `{ seeds: [${seed}, ${seed}] }` : `{ token: ${quote(token)} }`
  const test = [
    `  it(${quote(`${property}: regression test`)}, () => {`,
    `    expect(scenario).toUphold(${isDeclared ? quote(property) : 'property'}, ${optionsText})`,
    '  })',
  ]
  const replayHint = isDeclared
    ? formatReplayCommand(command, file)
    : `To see it again, event by event, add the property to the holds list of the scenario:\n  ${formatCommand('replay', ...command)}`
  return [replayHint, `To keep it as a test:\n${test.join('\n')}`]
}

/** The file name shown for a scenario that has no file of its own. */
export const placeholderFileName = 'my-scenario.ts'

/** Formats the paragraph with the `replay` command for the given arguments. */
export function formatReplayCommand(args: readonly string[], file: string | null): string {
  const condition =
    file === null ? `, with the scenario exported by default from ${placeholderFileName}` : ''
  return `To see it again, event by event, or with --report run.html as a page${condition}:\n  ${formatCommand('replay', ...args)}`
}

function quote(text: string): string {
  return `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`
}

/**
 * Colours violations (marked ✗), headings (unindented, ending in a colon) and leading timestamps.
 */
function colorize(text: string, { violated, heading, faint }: Palette): string {
  return text
    .split('\n')
    .map((line) => {
      if (/^✗| {2}✗ /.test(line)) return violated(line)
      if (/^\S.*:$/.test(line)) return heading(line)
      return line.replace(/^ +[\d.]+ (?:µs|ms|s)(?= )/, faint)
    })
    .join('\n')
}
