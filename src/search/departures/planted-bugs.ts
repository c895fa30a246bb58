// Finds the planted bugs of a run. A protocol either selects its rules in each step, or keeps them in
// its options, which may be nested in those of a larger system.

import { classify, isObject } from '../../simulator/data/kind.ts'
import type { NodeSpec } from '../../simulator/node/definition.ts'
import { findPlantedBug, type PlantedBugNote } from '../../simulator/node/variants/originals.ts'

/** @param selectedRules The rules that the nodes have selected during the run. */
export function listPlantedBugs(
  specs: readonly NodeSpec[],
  selectedRules: readonly object[],
): PlantedBugNote[] {
  const objects = new Set([...selectedRules, ...specs.map(({ options }) => options)])
  const bugs = new Map<string, PlantedBugNote>()
  // The loop also visits what it adds.
  for (const object of objects) {
    if (!isObject(object) || !['record', 'array'].includes(classify(object))) continue
    const bug = findPlantedBug(object)
    if (bug !== undefined) bugs.set(`${bug.id} ${bug.name}`, bug)
    // Getters are not evaluated.
    for (const { value } of Object.values(Object.getOwnPropertyDescriptors(object)))
      if (isObject(value)) objects.add(value)
  }
  return [...bugs.values()]
}
