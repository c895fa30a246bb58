import { wrapLine } from '../../../failures/explain/event-text.ts'
import { formatPath } from '../../../platform/corpus/project.ts'
import { formatCommand } from '../../../platform/shell-command.ts'
import type { Attempt, PartVerdict, Verdict } from '../../learn/exercises/exercise.ts'
import { shippedCourse } from '../../learn/grading/bundled-course.ts'
import { type CourseFolder, listReading } from '../../learn/grading/course-folder.ts'
import type { ExerciseFolder } from '../../learn/grading/exercise-folder.ts'
import { sumEarnedPoints, sumPoints } from '../../learn/grading/gradebook.ts'
import { HANDOUT_FILE, type Workspace } from '../../learn/grading/workspace.ts'
import { colorize, formatMark } from './colors.ts'
import { getTerminalSize, type Headline } from './lesson-screen.ts'
import { renderMarkdown } from './terminal-markdown.ts'

/** The result of the latest attempt at an exercise. */
export interface ExerciseStatus {
  readonly attempt: Attempt | null
  readonly typeErrors: readonly string[]
}

/**
 * Formats an exercise's task, earlier hints and file path. A lab's handout fills several screens,
 * so its path replaces it once the student has begun.
 */
export function formatLesson(
  course: CourseFolder,
  workspace: Workspace,
  exercise: ExerciseFolder,
): string {
  const { title, task } = exercise.text
  const number = course.exercises.indexOf(exercise) + 1
  const courseFlag =
    course.path === shippedCourse ? [] : ['--course', formatPath(course.path) || '.']
  return [
    colorize('dim', `${number} of ${course.exercises.length} · ${exercise.topic}`),
    colorize('bold', title),
    ...listReading(course, exercise).map(({ name }) =>
      colorize('dim', `Read first: ${formatCommand('learn', name, ...courseFlag)}`),
    ),
    '',
    exercise.isLab && workspace.isEdited(exercise)
      ? `The handout: ${workspace.getDisplayPath(exercise, HANDOUT_FILE)}`
      : renderMarkdown(task, process.stdout.columns),
    ...formatHints(workspace, exercise)
      .slice(0, -1)
      .map((hint) => `\n${hint}`),
    '',
    `${exercise.isLab ? 'Your main file' : 'Your file'}: ${colorize('bold', workspace.getDisplayPath(exercise))}`,
  ].join('\n')
}

/** Formats the hints that the student has revealed. */
export function formatHints(workspace: Workspace, exercise: ExerciseFolder): string[] {
  return exercise.text.hints.slice(0, workspace.countRevealedHints(exercise)).map((hint, index) => {
    // The label is wrapped with the first paragraph, but a code block must start its line.
    const separator = hint.startsWith('```') ? '\n\n' : ' '
    return renderMarkdown(`**Hint ${index + 1}.**${separator}${hint}`, process.stdout.columns)
  })
}

/** Lists the first type error and the first line of the verdict. */
export function listHeadlines({ attempt, typeErrors }: ExerciseStatus): Headline[] {
  const errors = typeErrors.slice(0, 1).map((text) => `Type error, ${text}`)
  return [
    ...errors.map((text) => ({ color: 'yellow' as const, text })),
    attempt === null ? { color: 'dim', text: 'Running it …' } : createHeadline(attempt.verdict),
  ]
}

function createHeadline({ passed, found }: Verdict): Headline {
  return { color: passed ? 'green' : 'red', text: `${passed ? '✓' : '✗'} ${found.split('\n')[0]}` }
}

/** Formats an attempt's result. Type errors come first, because they may be the only problem. */
export function formatStatus({ attempt, typeErrors }: ExerciseStatus): string {
  const lines: string[] = []
  if (typeErrors.length > 0)
    lines.push(colorize('yellow', 'Type errors:'), ...typeErrors.map((text) => `  ${text}`), '')
  if (attempt === null) return lines.join('\n')
  const { verdict, printed } = attempt
  if (printed.length > 0)
    lines.push(colorize('dim', 'Printed:'), ...printed.map((text) => `  ${text}`), '')
  const { color, text: headline } = createHeadline(verdict)
  // A terminal would break the line anywhere, even within a line number.
  const wrapped = wrapLine(headline, getTerminalSize()?.columns ?? Infinity).join('\n')
  lines.push(colorize(color, wrapped), ...verdict.found.split('\n').slice(1))
  if (verdict.run !== null) {
    const { story, diagram } = verdict.run
    // A summary has no diagram, and a margin of its own.
    lines.push('', ...story.map((text) => (diagram.length > 0 ? `  ${text}` : text)))
    if (diagram.length > 0) lines.push('', ...diagram.map((text) => `  ${text}`))
  }
  if (verdict.parts !== undefined) lines.push('', ...formatParts(verdict.parts))
  return lines.join('\n')
}

/** Formats one line per part of a lab, with its first failing test, and the total. */
function formatParts(parts: readonly PartVerdict[]): string[] {
  const width = Math.max(...parts.map(({ name, title }) => `${name} ${title}`.length))
  const rows = parts.map(({ name, title, points, passed, found }) => {
    const mark = formatMark(passed ? 'passed' : 'failed')
    const score = `${passed ? points : 0} of ${points}`.padStart(9)
    // The first failure has been shown in full.
    const isShown = name === parts.find((part) => !part.passed)?.name
    const reason = passed
      ? ''
      : isShown
        ? `  ${found.split(/(?<='): |\n/)[0]}`
        : `  ${found.split('\n')[0]}`
    return `${mark} ${`${name} ${title}`.padEnd(width)} ${score}${reason}`
  })
  return [...rows, `Points: ${sumEarnedPoints(parts)} of ${sumPoints(parts)}`]
}

/** Formats the files of the reference solution. */
export function formatSolution({ solutions: [solution], start, isLab }: ExerciseFolder): string {
  if (solution === undefined) return 'This copy of the course has no solutions.'
  return Object.entries(solution.files)
    .filter(([path, text]) => text !== start[path])
    .map(([path, text]) => (isLab ? `// ${path}\n${text}` : text))
    .join('\n')
}

/** Lists all exercises and marks the completed ones. */
export function formatContents(
  { title, topics, exercises }: CourseFolder,
  workspace: Workspace,
  current: ExerciseFolder | null,
): string {
  const done = exercises.filter((exercise) => workspace.isDone(exercise)).length
  return [
    colorize('bold', title),
    `${done} of ${exercises.length} done`,
    ...topics.flatMap((topic) => [
      '',
      colorize('bold', topic.title),
      ...(topic.chapter ? [`    ${topic.chapter.name.padEnd(44)} ${topic.chapter.title}`] : []),
      ...topic.exercises.map((exercise) => {
        const mark = workspace.isDone(exercise) ? formatMark('passed') : ' '
        return `${exercise === current ? '→' : ' '} ${mark} ${exercise.name.padEnd(44)} ${exercise.text.title}`
      }),
    ]),
  ].join('\n')
}

/** Formats the text shown after an exercise is solved. */
export function formatDebrief({ text }: ExerciseFolder): string {
  return renderMarkdown(text.afterwards, process.stdout.columns)
}
