import { listSections } from '../../failures/explain/explanation-text.ts'
import { createRecordFromExplanation } from '../../failures/recording/create-failure-record.ts'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { createRunCache } from '../../failures/shrink/run-cache.ts'
import { restrictToProperty } from '../../failures/trials/trial-runner.ts'
import { createFailureSource } from '../../platform/corpus/host.ts'
import { projectFolder } from '../../platform/corpus/project.ts'
import { createReplayArgument, tokenLengthMax } from '../../platform/corpus/replay-argument.ts'
import { encodeTokenWithOriginal } from '../../platform/corpus/token-original.ts'
import { locateSteps } from '../../platform/runner/debugger/step-methods.ts'
import { formatExplanationHints } from '../../platform/runner/reports/budgeted-explanation.ts'
import { formatCommand } from '../../platform/shell-command.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { addHiddenValuesNote } from '../../simulator/trace/credentials.ts'
import type { ReportOptions } from './failure-options.ts'
import { FailurePublisher, type SavedFile } from './failure-publisher.ts'
import { type Palette, plainPalette } from './palette.ts'
import { formatStepNote, readRequestedStep } from './step-debugging.ts'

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
  /** The options of `toUphold` that find it again, as source code. */
  readonly searchOptions?: string
  /** Further failures, or none to search for some. The one that shrinks best is reported. */
  readonly others?: readonly Plan[]
  /** Whether the plan is reported without further shrinking. */
  readonly keepsPlan?: boolean
  /** Whether the test may find another failure next time. */
  readonly isRandom?: boolean
  /** Whether the scenario itself declares the property. */
  readonly isDeclared: boolean
  /** The name by which the command line finds the scenario; `null` when it has none. */
  readonly file: string | null
}

/** A shrunk failure with its explanation. */
export interface ExplainedFailure {
  /** The smallest plan found, to be saved or sent. */
  readonly record: FailureRecord
  /**
   * Publishes the report: the violation, how often it occurs, the minimal counterexample, the
   * relevant events, and how to replay it. Unless the failure is saved in a file, adds an assertion
   * to paste into a test.
   * @param replayed The file that already has the failure.
   */
  readonly text: (palette?: Palette, replayed?: SavedFile) => string
}

/** Announces a failure before it is shrunk, and saves it in `corpus` if that is given. */
export function announcePlan(
  { scenario, plan, property, found, file }: FailingPlan,
  corpus?: string,
): FailurePublisher {
  const publisher = new FailurePublisher(scenario, createRunCache(scenario, property))
  const source = createFailureSource(file ?? placeholderFileName)
  publisher.announce(publisher.recordFailure(plan, property, source), found, corpus)
  return publisher
}

export function explainFailure(
  failing: FailingPlan,
  options: ReportOptions = {},
  publisher = announcePlan(failing),
): ExplainedFailure {
  const { scenario, plan, property, found, file, others, keepsPlan } = failing
  const { budget, full = false } = options
  const explanation = publisher.shrink(scenario, plan, property, {
    isShrunk: keepsPlan,
    budget,
    others,
  })
  const record: FailureRecord = {
    ...createRecordFromExplanation(explanation, createFailureSource(file ?? placeholderFileName)),
    ...(keepsPlan && { isShrunk: true }),
  }
  const hasLooped = publisher.loopLimit.isExhausted
  const restricted = restrictToProperty(scenario, property)
  const located = locateSteps(restricted, record.plan, explanation.overview.steps, {
    step: readRequestedStep(),
  })
  return {
    record,
    text(palette = plainPalette, replayed) {
      const sections = listSections(explanation, full).toSpliced(1, 0, found ?? '')
      const published = publisher.publish(record, { scenario, explanation }, sections)
      const { paragraphs, link, problems, isStorable, saved = replayed } = published
      const isRepeatable = budget === undefined && (saved !== undefined || !failing.isRandom)
      const report = [
        ...paragraphs,
        hasLooped && loopNote,
        ...formatExplanationHints(
          { minimal: hasLooped || explanation.minimal },
          options,
          'options',
        ),
        link,
        formatStepNote(located, isRepeatable ? {} : { failure: record }),
        saved?.isNew && savedNote,
        ...problems,
        ...(saved
          ? [formatReplayCommand([saved.path, saved.scenarioFile ?? []].flat(), file)]
          : isStorable
            ? formatReplayHints(failing, record, publisher)
            : []),
      ]
      return colorize(addHiddenValuesNote(report.filter(Boolean).join('\n\n')), palette)
    },
  }
}

function formatReplayHints(
  { scenario, searchOptions, isDeclared, file }: FailingPlan,
  record: FailureRecord,
  publisher: FailurePublisher,
): string[] {
  const { property } = record
  const token = encodeTokenWithOriginal(scenario, record, tokenLengthMax)
  const target = createReplayArgument(token, projectFolder(), () =>
    publisher.addScheduleAndSteps(record),
  )
  const command = file === null ? [target, placeholderFileName] : [target]
  const needsFile = target !== token
  const optionsText = needsFile ? '{ replay: pathOfTheCopy }' : '{ token: theTokenAbove }'
  const assertion = `expect(myScenario).toUphold(${isDeclared ? quote(property) : 'myProperty'}, ${optionsText})`
  const replayHint = isDeclared
    ? formatReplayCommand(command, file)
    : `To see it again, event by event, add the property to the holds list of the scenario:\n  ${formatCommand('replay', ...command)}`
  return [
    replayHint,
    `To keep it, ${needsFile ? 'copy that file to your project, and ' : ''}add this line to a test, with your own variable names:\n  ${assertion}`,
    // The file may not outlive a job of continuous integration, unlike its log.
    ...(needsFile && searchOptions
      ? [`Without that file, the same code finds it again with { ${searchOptions} }.`]
      : []),
  ]
}

const loopNote =
  'A handler loops for ever in some variations of this run, so their search ended early. No budget changes that.'

/** Precedes a command that has the file's path. */
export const savedNote = 'Saved as the file below, which is replayed first from now on.'

/** The file name shown for a scenario that has no file of its own. */
export const placeholderFileName = 'my-scenario.ts'

/** Formats the paragraph with the `replay` command for the given arguments. */
export function formatReplayCommand(
  args: readonly string[],
  file: string | null,
  purpose = 'To see it again, event by event',
): string {
  const condition =
    file === null ? `, with the scenario exported by default from ${placeholderFileName}` : ''
  return `${purpose}, or with --report run.html as a page${condition}:\n  ${formatCommand('replay', ...args)}`
}

function quote(text: string): string {
  return `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`
}

/**
 * Colours violations (marked ✗), headings (unindented, ending in a colon) and leading timestamps.
 */
export function colorize(text: string, { violated, heading, faint }: Palette): string {
  return text
    .split('\n')
    .map((line) => {
      if (/^✗| {2}✗ /.test(line)) return violated(line)
      if (/^\S.*:$/.test(line)) return heading(line)
      return line.replace(/^ +(?:\d+\. +)?[\d.]+ (?:µs|ms|s)(?= )/, faint)
    })
    .join('\n')
}
