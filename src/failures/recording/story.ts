import type { NodeId } from '../../simulator/node/context.ts'
import * as is from '../../simulator/options/checks.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { ScriptItem } from './play-session.ts'

export interface Story {
  readonly title: string
  /** The planted bug with which the story ends in a violation. */
  readonly bug?: string
  /** The run that the story narrates, if its scripts only wait. */
  readonly plan?: Plan
  readonly steps: readonly StoryStep[]
}

interface StoryStep {
  readonly text: string
  readonly script: readonly ScriptItem[]
  /** The nodes to highlight. */
  readonly nodes?: readonly NodeId[]
}

/** An entry of `Lecture.failures`. */
export interface BugFailure {
  readonly property: string
  readonly plan: Plan
}

/** @throws UsageError unless the input is a list of script items. */
export function checkScript(input: unknown, where: string): unknown {
  const scriptItem = is.satisfying(
    'an action, a condition or a wait such as ms(5)',
    (item) =>
      typeof item === 'function' ||
      (typeof item === 'number' && Number.isSafeInteger(item) && item >= 0) ||
      (is.isObject(item) && typeof item.type === 'string'),
  )
  return is.list(scriptItem)(input, where)
}

/** @throws UsageError if a story of a file's export `lecture` lacks what the playground reads. */
export function checkStories(lecture: unknown): void {
  const checkObject = is.satisfying<Record<string, unknown>>('an object', is.isObject)
  const checkStep = (input: unknown, where: string) => {
    const { text, script } = checkObject(input, where)
    is.string()(text, `${where}.text`)
    checkScript(script, `${where}.script`)
  }
  const checkStory = (input: unknown, where: string) => {
    const { title, steps } = checkObject(input, where)
    is.name()(title, `${where}.title`)
    is.list(checkStep, { min: 1 })(steps, `${where}.steps`)
  }
  is.list(checkStory)(checkObject(lecture, 'lecture').stories, 'lecture.stories')
}
