// Detects copies by their syntax trees. A fragment is a run of node types and operators in source
// order, so names, values, types, comments, layout and the order of functions do not matter.

import { getChildren, parseStatements } from '../../../platform/runner/mutation/syntax.ts'
import type { AnswerFiles, ExerciseFolder } from './exercise-folder.ts'

const FRAGMENT_LENGTH = 24
/** Independent answers share a few percent of a solution's fragments. */
const COPIED_PERCENT_MIN = 30

/** Returns a warning for each solution of a lab of which an answer contains a large part. */
export function findCopiedSolutions(lab: ExerciseFolder, files: AnswerFiles): string[] {
  const given = listFragments(lab.start)
  const submitted = listFragments(files)
  return lab.solutions.flatMap((solution) => {
    const fragments = [...listFragments(solution.files)].filter((one) => !given.has(one))
    const copied = fragments.filter((one) => submitted.has(one))
    const percent = Math.round((100 * copied.length) / fragments.length)
    return percent >= COPIED_PERCENT_MIN
      ? [`${lab.name} may be a copy: it has ${percent}% of the solution '${solution.label}'.`]
      : []
  })
}

function listFragments(files: AnswerFiles): Set<string> {
  const symbols: string[] = []
  // A long expression is too deep for recursion.
  const stack = Object.values(files)
    .flatMap((text) => parseStatements('answer.ts', text))
    .reverse()
  for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
    if (node.type === 'ImportDeclaration') continue
    if (!/^(?:TS|Block|Parenthesized|Export)/.test(node.type))
      symbols.push(`${node.type}${node.operator ?? ''}`)
    for (const { child } of getChildren(node).reverse()) stack.push(child)
  }
  return new Set(
    symbols.slice(FRAGMENT_LENGTH).map((_, at) => symbols.slice(at, at + FRAGMENT_LENGTH).join()),
  )
}
