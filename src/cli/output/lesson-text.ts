import type { CourseFolder, ExerciseFolder } from '../../learn/grading/course-folder.ts'
import type { Attempt } from '../../learn/grading/sandbox-pool.ts'
import type { Workspace } from '../../learn/grading/workspace.ts'
import { paint } from './colors.ts'
import { terminalText } from './terminal-markdown.ts'

/** How an exercise stands: what was made of it last. */
export interface Standing {
  readonly attempt: Attempt | null
  readonly typeErrors: readonly string[]
}

/** An exercise as it is shown: the task, the hints that were taken, and what came of the last attempt. */
export function lessonText(course: CourseFolder, workspace: Workspace, exercise: ExerciseFolder): string {
  const { title, task, hints } = exercise.text
  const number = course.exercises.indexOf(exercise) + 1
  const taken = hints.slice(0, workspace.hintsOf(exercise))
  return [
    paint('dim', `${number} of ${course.exercises.length} · ${exercise.topic}`),
    paint('bold', title),
    '',
    terminalText(task, process.stdout.columns),
    ...taken.map(
      (hint, index) =>
        `\n${paint('bold', `Hint ${index + 1}.`)} ${terminalText(hint, process.stdout.columns)}`,
    ),
    '',
    `Your file: ${paint('bold', workspace.shownFileOf(exercise))}`,
  ].join('\n')
}

/** What came of an attempt: types first, as they may be all that is wrong. */
export function standingText({ attempt, typeErrors }: Standing): string {
  const lines: string[] = []
  if (typeErrors.length > 0)
    lines.push(
      paint('yellow', 'TypeScript does not follow yet:'),
      ...typeErrors.map((text) => `  ${text}`),
      '',
    )
  if (attempt === null) return lines.join('\n')
  const { verdict, printed } = attempt
  if (printed.length > 0) lines.push(paint('dim', 'Printed:'), ...printed.map((text) => `  ${text}`), '')
  const [first = '', ...rest] = verdict.found.split('\n')
  lines.push(paint(verdict.passed ? 'green' : 'red', `${verdict.passed ? '✓' : '✗'} ${first}`), ...rest)
  if (verdict.run !== null) {
    const { story, diagram } = verdict.run
    lines.push('', ...story.map((text) => `  ${text}`))
    if (diagram.length > 0) lines.push('', ...diagram.map((text) => `  ${text}`))
  }
  return lines.join('\n')
}

/** All exercises, with those that are done. */
export function contentsText(
  { title, topics, exercises }: CourseFolder,
  workspace: Workspace,
  current: ExerciseFolder | null,
): string {
  const done = exercises.filter((one) => workspace.isDone(one)).length
  return [
    paint('bold', title),
    `${done} of ${exercises.length} done`,
    ...topics.flatMap((topic) => [
      '',
      paint('bold', topic.title),
      ...topic.exercises.map((one) => {
        const mark = workspace.isDone(one) ? paint('green', '✓') : ' '
        return `${one === current ? '→' : ' '} ${mark} ${one.name.padEnd(44)} ${one.text.title}`
      }),
    ]),
  ].join('\n')
}

/** What follows on an exercise that is done. */
export function afterwardsText({ text }: ExerciseFolder): string {
  return terminalText(text.afterwards, process.stdout.columns)
}
