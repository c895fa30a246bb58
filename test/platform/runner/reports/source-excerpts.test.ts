import { expect, it } from 'vitest'
import { splitLocation } from '../../../../src/failures/explain/step-locations.ts'
import { readPlantedBug } from '../../../../src/platform/runner/reports/source-excerpts.ts'
import { listShippedBugs } from '../../../scenarios/shipped-bugs.ts'

it('finds the line that plants each shipped bug', { tags: 'slow' }, async () => {
  const bugs = await listShippedBugs()
  expect(bugs.length).toBeGreaterThan(150)
  const locations = bugs.map((bug) => {
    const excerpt = readPlantedBug(bug)
    expect(excerpt, bug.name).not.toBeNull()
    const { source, lines } = excerpt!
    const { rules, changes, plant } = bug as Record<string, object | undefined> & typeof bug
    const replaced = plant ? ['plant'] : Object.keys({ ...rules, ...changes })
    expect(lines[splitLocation(source).line], bug.name).toMatch(new RegExp(replaced.join('|')))
    expect(Object.values(lines).join('\n').split(bug.name).at(-1)).not.toMatch(/id:.*\bid: '/s)
    return source
  })
  expect(new Set(locations).size).toBe(bugs.length)
})
