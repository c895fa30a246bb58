// Remembers what a variant or a planted bug has replaced, so that reports can compare the two.

const originals = new WeakMap<object, unknown>()

/** Records that a definition or a set of rules stands in for `original`, and returns it. */
export function recordOriginal<Changed extends object>(
  changed: Changed,
  original: Changed | undefined,
): Changed {
  originals.set(changed, findOriginal(original))
  return changed
}

/** Returns a definition or a set of rules as it was before all changes. */
export function findOriginal<Value>(value: Value): Value {
  return originals.has(value as object) ? (originals.get(value as object) as Value) : value
}

/** What a report says about a planted bug. */
export interface PlantedBugNote {
  /** The value of the option `bug`. */
  readonly name: string
  /** Its code in the bug catalogue. */
  readonly id: string
  readonly brokenRule: string
}

const plantedBugs = new WeakMap<object, PlantedBugNote>()
let selectedRules: Set<object> | null = null

/** Records that a set of rules, or another option, has a planted bug, and returns it. */
export function recordPlantedBug<Rules extends object>(rules: Rules, bug: PlantedBugNote): Rules {
  plantedBugs.set(rules, bug)
  return rules
}

export function findPlantedBug(rules: object): PlantedBugNote | undefined {
  return plantedBugs.get(rules)
}

/** Records that a running node has selected a set of rules, and returns it. */
export function noteSelectedRules<Rules extends object>(rules: Rules): Rules {
  selectedRules?.add(rules)
  return rules
}

/** Calls a function, and lists the rules that nodes select meanwhile. */
export function collectSelectedRules<Result>(run: () => Result): [Result, object[]] {
  const outer = selectedRules
  selectedRules = new Set()
  try {
    return [run(), [...selectedRules]]
  } finally {
    selectedRules = outer
  }
}
