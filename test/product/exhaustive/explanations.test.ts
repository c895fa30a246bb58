import { describe, it } from 'vitest'
import { expectCompleteTimeline } from '../../failures/explain/completeness.ts'
import { scenarioPaths } from '../../scenarios/scenario-paths.ts'

// The budget is in events, so the result does not depend on the machine. A small one is cheap, and
// leaves more faults and operations for the timeline to keep.
describe('the short timeline has each necessary fault and offending operation', () => {
  it.each(scenarioPaths.filter((path) => path.includes('/bugs/')))('%s', (path) =>
    expectCompleteTimeline(path, 2_000),
  )
})
