import { isPrintedLine } from '../../../failures/explain/output/step-output.ts'
import { groupBy } from '../../../simulator/data/collections.ts'
import type { ExerciseFolder } from '../../learn/grading/exercise-folder.ts'
import {
  type GradedAnswer,
  type StudentGrades,
  sumEarnedPoints,
  sumPoints,
} from '../../learn/grading/gradebook.ts'
import { formatMark } from './colors.ts'
import { formatColumns } from './columns.ts'

/** Formats one row per student: the exercises passed, the points of each lab, and the total. */
export function formatStudentTable(students: readonly StudentGrades[]): string {
  const rows = students.map(({ student, items }) => {
    const columns = groupBy(items, ({ exercise }) => (exercise.isLab ? exercise.name : 'exercises'))
    if (columns.size > 1) columns.set('total', [...items])
    const scores = [...columns.values()].map(
      (column) => `${sumEarnedPoints(column)}/${sumPoints(column)}`,
    )
    return { headings: ['student', ...columns.keys()], cells: [student, ...scores] }
  })
  const table = [rows[0]?.headings ?? [], ...rows.map(({ cells }) => cells)]
  return formatColumns(table).join('\n')
}

/**
 * Formats the results of a class of students per course exercise, and the most common failure in
 * the hardest one.
 */
export function formatClassTable(
  exercises: readonly ExerciseFolder[],
  gradedAnswers: readonly GradedAnswer[],
): string {
  const students = [...new Set(gradedAnswers.map(({ student }) => student))]
  const rows = exercises.flatMap((exercise) => {
    const forExercise = gradedAnswers.filter((graded) => graded.exercise === exercise)
    if (forExercise.length === 0) return []
    const failed = forExercise.filter(({ attempt }) => !attempt.verdict.passed)
    return {
      exercise,
      tried: forExercise.length,
      passed: forExercise.length - failed.length,
      mostCommon: findMostCommonFailure(failed),
    }
  })
  const width = Math.max(...rows.map(({ exercise }) => exercise.name.length))
  const lines = rows.map(({ exercise, tried, passed, mostCommon }) => {
    const score = `${passed} of ${tried}`.padStart(9)
    const reason =
      mostCommon === undefined
        ? ''
        : `  ${mostCommon.length > 1 ? `${mostCommon.length} × ` : ''}${mostCommon[0]!.attempt.verdict.found.split('\n')[0]}`
    return `${formatMark(passed === tried ? 'passed' : 'failed')} ${exercise.name.padEnd(width)} ${score}${reason}`
  })
  const [hardest] = rows
    .filter(({ mostCommon }) => mostCommon)
    .sort((a, b) => b.tried - b.passed - (a.tried - a.passed))
  return [
    `${students.length === 1 ? `${students[0]} answers` : `${students.length} students answer`} ${rows.length} of ${exercises.length} exercises:`,
    '',
    ...lines,
    ...(hardest === undefined
      ? []
      : [
          '',
          `Most common failure, in ${hardest.exercise.name}:`,
          ...formatFailure(hardest.mostCommon![0]!),
        ]),
  ].join('\n')
}

/** Formats the checker's message (`found`) and the run's causal trace (`story`). */
function formatFailure({ attempt: { verdict } }: GradedAnswer): string[] {
  return [...verdict.found.split('\n'), ...(verdict.run?.story ?? [])].map((line) => `  ${line}`)
}

/**
 * Groups failures by causal trace, or by message if they have none, and returns the largest group.
 */
function findMostCommonFailure(failed: readonly GradedAnswer[]): GradedAnswer[] | undefined {
  const groups = groupBy(failed, ({ attempt }) => {
    const { run, found } = attempt.verdict
    // Compare the steps without their timestamps, source lines and console output.
    const steps = run?.story
      .filter((line) => !isPrintedLine(line))
      .map((line) => line.replace(/^[!◆ ]*[\d.]+ (?:µs|ms|s) +| \(\S+:\d+\)$/g, ''))
    return steps?.join('\n') ?? found
  })
  return [...groups.values()].sort((a, b) => b.length - a.length)[0]
}
