import { basename, normalize } from 'node:path'
import type { Explanation } from '../../../failures/explain/explain.ts'
import { listStepLocations, splitLocation } from '../../../failures/explain/step-locations.ts'
import { toExplainedFailure } from '../../../failures/recording/explained-failure.ts'
import type { Recording } from '../../../failures/recording/recording.ts'
import type { ExplainedFailure } from '../../../failures/recording/report-origin.ts'
import { findThrowingFrame } from '../../../simulator/trace/violation-text.ts'
import { reportedFiles } from '../../reported-files.ts'
import { readPlantedBug, readSourceExcerpts } from './source-excerpts.ts'

/**
 * Selects what the viewer shows of an explanation, and adds the source of its steps.
 * @param userFiles The paths of the scenario's files.
 */
export function toViewerExplanation(
  explanation: Explanation,
  recording: Pick<Recording, 'plan' | 'violations'>,
  userFiles: readonly string[],
): ExplainedFailure {
  const failure = toExplainedFailure(explanation, recording)
  const { overview, steps } = failure
  const locations = [...overview.steps, ...steps]
    .flatMap(listStepLocations)
    .concat(overview.source ?? [])
  const thrownIn = findThrowingFrame(explanation.violation.stack)?.path
  const methodFiles = overview.steps.flatMap(({ method }) => method?.path ?? [])
  const named = [...reportedFiles, ...methodFiles, thrownIn ?? []].flat()
  // A location has only a file's name, which files that were merely loaded may share.
  const names = new Set(named.map((path) => basename(path)))
  const others = userFiles.filter((path) => !names.has(basename(path)))
  const files = new Set([...named, ...others].map(normalize))
  const sources = readSourceExcerpts(locations, [...files])
  const bugs = failure.bugs.map((bug) => {
    const excerpt = readPlantedBug(bug)
    if (excerpt === null) return bug
    const { file } = splitLocation(excerpt.source)
    sources[file] = { ...sources[file], ...excerpt.lines }
    return { ...bug, source: excerpt.source }
  })
  return { ...failure, bugs, sources }
}
