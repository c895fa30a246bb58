import * as is from '../../../simulator/options/checks.ts'
import type { Answer, Exercise, Grading, PartVerdict, Verdict } from './exercise.ts'
import { buildScenarios, checkTest, checkTestNames, findTestFailure, type Test } from './tests.ts'

interface LabOptions<A> {
  readonly parts: readonly LabPart<A>[]
}

interface LabPart<A> {
  /** A short name, such as `A`, by which `--part` selects it. */
  readonly name: string
  readonly title: string
  /** The points for passing all of its tests. */
  readonly points: number
  readonly tests: readonly Test<A>[]
}

const checkPart = is.options<LabPart<Answer>>(
  {
    name: is.name(),
    title: is.name(),
    points: is.integer({ min: 0 }),
    tests: is.list(checkTest, { min: 1 }),
  },
  ['name', 'title', 'points', 'tests'],
)

/**
 * An exercise in which the student writes a whole protocol. Its parts are graded independently, and
 * each earns all of its points or none.
 * @throws UsageError for invalid options, or if two parts or tests have the same name.
 */
export function lab<A = Answer>(options: LabOptions<A>): Exercise<A> {
  const { parts } = is.options<LabOptions<A>>({ parts: is.list(checkPart, { min: 1 }) }, ['parts'])(
    options,
    'lab()',
  )
  const partNames = parts.map(({ name }) => name)
  is.list(is.anything, { distinct: true })(partNames, 'the names of the parts of lab()')
  const tests = parts.flatMap((part) => part.tests)
  checkTestNames(
    tests.map(({ name }) => name),
    'lab()',
  )
  return {
    parts: parts.map(({ name, title, points }) => ({ name, title, points })),
    worlds: (answer) => buildScenarios(tests, answer),
    grade(answer, grading) {
      is.optional(is.oneOf(partNames))(grading.part, 'the part of the lab')
      const selected = parts.filter(({ name }) => name === (grading.part ?? name))
      return combineParts(selected.map((part) => gradePart(part, answer, grading)))
    },
  }
}

function gradePart<A>({ tests, ...part }: LabPart<A>, answer: A, grading: Grading): PartVerdict {
  const found = tests.length === 1 ? 'Its test passes.' : `All ${tests.length} tests pass.`
  return {
    ...part,
    ...(findTestFailure(tests, answer, { ...grading, part: part.name }) ?? {
      passed: true,
      found,
      run: null,
    }),
  }
}

/** Combines the verdicts of parts into that of their lab, which shows the first failure. */
export function combineParts(parts: readonly PartVerdict[]): Verdict {
  const failed = parts.find(({ passed }) => !passed)
  const found =
    failed === undefined
      ? `Part${parts.length === 1 ? '' : 's'} ${parts.map(({ name }) => name).join(', ')}: all tests pass.`
      : `Part ${failed.name}. ${failed.found}`
  return { passed: failed === undefined, found, run: failed?.run ?? null, parts }
}
