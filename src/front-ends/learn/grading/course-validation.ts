import {
  Instrumenter,
  MUTANT_SWITCH_NAME,
} from '../../../platform/runner/mutation/instrumentation.ts'
import { REMOVED } from '../../../platform/runner/mutation/mutation-operators.ts'
import { shorten } from '../../../simulator/data/format.ts'
import { scriptPropertyName } from '../../../simulator/simulation/reactions/script.ts'
import { ENTRY_FILE } from '../answers/answer-expression.ts'
import type { AnswerFiles, ExerciseFolder, SampleAnswer, WrongAnswer } from './exercise-folder.ts'
import type { GradeOptions, Grader } from './grader.ts'
import { isInRegion } from './regions.ts'

const MAX_EXCERPT_LENGTH = 60

/**
 * Returns the solution with each small change that `lightcone mutate` would make, within the
 * regions that the student writes. A label reads `a < b → a <= b` or `remove state.count++`.
 */
function createMutants({ markedSolution, text }: ExerciseFolder): SampleAnswer[] {
  if (markedSolution === null || text.start === null) return []
  const regions = [...text.start.keys()]
  const instrumenter = new Instrumenter()
  const source = instrumenter.instrument(ENTRY_FILE, markedSolution)
  return instrumenter.mutants.flatMap(({ start, original, changed }, index) => {
    if (!regions.some((name) => isInRegion(markedSolution, name, start))) return []
    const label =
      changed === REMOVED
        ? `remove ${toExcerpt(original)}`
        : `${toExcerpt(original)} → ${toExcerpt(changed)}`
    const activation = `function ${MUTANT_SWITCH_NAME}(id) { return id === ${index + 1} }`
    return [{ label, files: { [ENTRY_FILE]: `${source}\n${activation}\n` } }]
  })
}

function toExcerpt(code: string): string {
  return shorten(code.replace(/\s+/g, ' ').replaceAll('`', "'"), MAX_EXCERPT_LENGTH)
}

const WRONG_ANSWERS_MIN = 5
/** For an exercise, this many besides the reference solution; for a lab, this many designs. */
const CORRECT_ANSWERS_MIN = 2

/**
 * Tests an exercise. Its starter code must fail, its solutions must pass, and each wrong answer
 * must fail for its stated reason. Mutants of the solution should fail.
 */
export async function validateExercise(
  exercise: ExerciseFolder,
  grader: Grader,
  options: Omit<GradeOptions, 'effort'> = {},
): Promise<{ problems: string[]; warnings: string[] }> {
  const { name, start, solutions, wrong, text } = exercise
  const grade = async (files: AnswerFiles, overrides: GradeOptions) =>
    (await grader.grade(exercise, files, { ...options, ...overrides })).verdict

  const checkStarter = async () => {
    const verdict = await grade(start, { effort: 0 })
    const isFree = (verdict.parts ?? [verdict]).some(({ passed }) => passed)
    return isFree ? [`${name} gives credit for the unchanged starter code.`] : []
  }
  const checkSolution = async ({ label, files }: SampleAnswer) => {
    const verdict = await grade(files, {})
    return (verdict.parts ?? [verdict])
      .filter(({ passed }) => !passed)
      .map(({ found, run }) =>
        [`${name} rejects a correct answer, ${label}: ${found}`, ...(run?.story ?? [])].join('\n'),
      )
  }
  const checkWrongAnswer = async ({ label, files, feedback, part }: WrongAnswer) => {
    if (options.part !== undefined && part !== options.part) return []
    const selection = part === undefined ? {} : { part }
    const quick = await grade(files, { ...selection, effort: 0 })
    if (quick.passed) return [`${name} accepts the wrong answer '${label}'.`]
    // A lecturer's stored course may quote the name of a script's property, which feedback omits.
    const expected = feedback.replace(
      new RegExp(`'?${scriptPropertyName}'?( does not hold:? ?)?`),
      '',
    )
    if (quick.found.includes(expected)) return []
    // The expected text may be that of the shrunk failure.
    const { found } = await grade(files, selection)
    if (found.includes(expected)) return []
    return [`${name} fails a wrong answer for another reason than '${label}': ${found}`]
  }
  const checkMutant = async ({ label, files }: SampleAnswer) => {
    if (text.equivalentMutants.includes(`\`${label}\``)) return []
    const { passed } = await grade(files, { effort: 0 })
    return passed ? [`${name} accepts the mutant \`${label}\``] : []
  }

  const [problems, survivors] = await Promise.all([
    Promise.all([checkStarter(), ...solutions.map(checkSolution), ...wrong.map(checkWrongAnswer)]),
    Promise.all(createMutants(exercise).map(checkMutant)),
  ])
  return {
    /** Answers that were graded wrongly. */
    problems: [...(solutions.length === 0 ? [`${name} has no solution.`] : []), ...problems.flat()],
    /** Signs that the exercise is tested too little. */
    warnings: [...checkAnswerCounts(exercise), ...survivors.flat()],
  }
}

function checkAnswerCounts({ name, solutions, wrong, isLab }: ExerciseFolder): string[] {
  const counts = [
    ['wrong', wrong.length, WRONG_ANSWERS_MIN],
    ['alternative correct', Math.max(0, solutions.length - (isLab ? 0 : 1)), CORRECT_ANSWERS_MIN],
  ] as const
  return counts
    .filter(([, count, min]) => count < min)
    .map(([kind, count, min]) => `${name} has ${count} of the ${min} recommended ${kind} answers.`)
}
