import type { CourseFolder, ExerciseFolder } from './course-folder.ts'
import type { Workspace } from './workspace.ts'

interface Way {
  /** Only the last exercise of each topic: who can do that knows the topic. */
  readonly fast: boolean
  readonly after?: ExerciseFolder
}

/** The next exercise that is not done, from the beginning again at the end; `null` when all are. */
export function nextExercise(
  { topics, exercises }: CourseFolder,
  workspace: Pick<Workspace, 'isDone'>,
  { fast, after }: Way,
): ExerciseFolder | null {
  const way = fast ? topics.flatMap((topic) => topic.exercises.slice(-1)) : exercises
  const from = after === undefined ? 0 : exercises.indexOf(after) + 1
  const isAhead = (one: ExerciseFolder) => exercises.indexOf(one) >= from
  const open = way.filter((one) => !workspace.isDone(one))
  return open.find(isAhead) ?? open[0] ?? null
}
