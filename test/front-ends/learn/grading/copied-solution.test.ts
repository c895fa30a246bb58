import { describe, expect, it } from 'vitest'
import { findCopiedSolutions } from '../../../../src/front-ends/learn/grading/copied-solution.ts'
import { mapValues } from '../../../../src/simulator/data/collections.ts'
import { exercises } from '../../../course/exercise-suite.ts'

const disguise = (text: string) =>
  text
    .replace(/\/\*[\s\S]*?\*\/|\/\/ .*/g, '')
    .replace(/\b(state|ctx|term|transaction|key|slot|ballot|\w+[a-z][A-Z]\w*)\b/g, 'my_$1')

describe.each(exercises.filter(({ isLab }) => isLab))('$name', { tags: 'slow' }, (lab) => {
  it.each(lab.solutions)('a disguised $label matches that design only', ({ label, files }) => {
    expect(findCopiedSolutions(lab, mapValues(files, disguise))).toEqual([
      expect.stringContaining(`100% of the solution '${label}'`),
    ])
  })

  it('the starter code is not a copy', () => {
    expect(findCopiedSolutions(lab, lab.start)).toEqual([])
  })
})
