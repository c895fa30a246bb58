import * as is from '../options/checks.ts'

/** A rule of a correct protocol, broken on purpose: the proof that a property finds what it claims to find. */
export interface PlantedBug {
  /** Its number in the list of known bugs: R1, P3, T2, … */
  readonly id: string
  /** What is wrong, in a sentence. */
  readonly brokenRule: string
  /** The name of the property that finds it. */
  readonly violates: string
}

/** A planted bug, and what stands in the place of the rules that it breaks. */
export interface Mutant<Rules> extends PlantedBug {
  readonly rules: Partial<Rules>
}

/**
 * The rules with the bug of that name, or as they should be without one; `option` is where the name was given.
 * @throws UsageError for a bug there is not.
 */
export function withBug<Rules extends object>(
  rules: Rules,
  bugs: Readonly<Record<string, Partial<Mutant<Rules>>>>,
  bug: string | undefined,
  option = 'bug',
): Rules {
  if (bug === undefined) return rules
  const mutant = bugs[is.oneOf(Object.keys(bugs))(bug, option)]!
  return { ...rules, ...mutant.rules }
}

/**
 * Creates a protocol's `selectRules(bug)`, which returns its rules with the named bug planted, or the
 * correct rules for `undefined`. Handlers call it per event, so each variant is built only once.
 * The selector throws a `UsageError` that names `option` if the bug is unknown.
 */
export function createRuleSelector<Rules extends object>(
  rules: Rules,
  bugs: Readonly<Record<string, Partial<Mutant<NoInfer<Rules>>>>>,
  option?: string,
): (bug: string | undefined) => Rules {
  const variants = new Map<string, Rules>()
  return (bug) => {
    if (bug === undefined) return rules
    if (!variants.has(bug)) variants.set(bug, withBug(rules, bugs, bug, option))
    return variants.get(bug)!
  }
}
