import type { ExerciseFolder } from '../../learn/grading/course-folder.ts'
import type { Attempt } from '../../learn/grading/sandbox-pool.ts'
import { paint } from './colors.ts'

/** What somebody made of an exercise. */
export interface Mark {
  readonly student: string
  readonly exercise: ExerciseFolder
  readonly attempt: Attempt
}

/** How a class did: which exercise defeats most, and by which run. */
export function classTable(exercises: readonly ExerciseFolder[], marks: readonly Mark[]): string {
  const students = [...new Set(marks.map(({ student }) => student))]
  const rows = exercises.flatMap((exercise) => {
    const own = marks.filter((mark) => mark.exercise === exercise)
    if (own.length === 0) return []
    const failed = own.filter(({ attempt }) => !attempt.verdict.passed)
    return [{ exercise, tried: own.length, passed: own.length - failed.length, worst: commonest(failed) }]
  })
  const width = Math.max(...rows.map(({ exercise }) => exercise.name.length))
  const lines = rows.map(({ exercise, tried, passed, worst }) => {
    const score = `${passed} of ${tried}`.padStart(9)
    const why =
      worst === null ? '' : `  ${worst.count > 1 ? `${worst.count} × ` : ''}${firstLine(worst.mark)}`
    return `${paint(passed === tried ? 'green' : 'red', passed === tried ? '✓' : '✗')} ${exercise.name.padEnd(width)} ${score}${why}`
  })
  const [hardest] = rows
    .filter(({ worst }) => worst !== null)
    .sort((a, b) => b.tried - b.passed - (a.tried - a.passed))
  return [
    `${students.length === 1 ? `${students[0]} answers` : `${students.length} students answer`} ${rows.length} of ${exercises.length} exercises:`,
    '',
    ...lines,
    ...(hardest === undefined
      ? []
      : ['', `What defeats most, in ${hardest.exercise.name}:`, ...told(hardest.worst!.mark)]),
  ].join('\n')
}

function told({ attempt: { verdict } }: Mark): string[] {
  return [...verdict.found.split('\n'), ...(verdict.run?.story ?? [])].map((line) => `  ${line}`)
}

/** Of failures, those that end in the same run, or are told by the same sentence. */
function commonest(failed: readonly Mark[]): { readonly mark: Mark; readonly count: number } | null {
  const groups = new Map<string, Mark[]>()
  for (const mark of failed) {
    const { run, found } = mark.attempt.verdict
    // The same things in the same order, whatever their times.
    const steps = run?.story.map((line) => line.trim().replace(/^[\d.]+ (?:µs|ms|s) +/, ''))
    const likeness = steps?.join('\n') ?? found
    const alike = groups.get(likeness)
    if (alike === undefined) groups.set(likeness, [mark])
    else alike.push(mark)
  }
  const [most] = [...groups.values()].sort((a, b) => b.length - a.length)
  return most === undefined ? null : { mark: most[0]!, count: most.length }
}

function firstLine({ attempt }: Mark): string {
  return attempt.verdict.found.split('\n')[0]!
}
