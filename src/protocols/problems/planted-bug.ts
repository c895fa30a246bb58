import { getOrCreate } from '../../simulator/data/collections.ts'
import {
  noteSelectedRules,
  recordOriginal,
  recordPlantedBug,
} from '../../simulator/node/variants/originals.ts'
import * as is from '../../simulator/options/checks.ts'

/**
 * A deliberate bug in a correct protocol, used to show that a property detects what it claims to.
 */
export interface PlantedBug {
  /** Its short code in the bug catalogue, such as R1 (Raft) or P3 (Paxos). */
  readonly id: string
  /** A one-sentence description of the bug. */
  readonly brokenRule: string
  /** The name of the property that detects it. */
  readonly violates: string
}

/**
 * A planted bug with its overrides. A protocol's `Rules` are its replaceable decision functions.
 */
export interface Mutant<Rules> extends PlantedBug {
  readonly rules: Partial<Rules>
}

/** A bug that is planted in another way has no rules. */
type BugEntry<Rules> = PlantedBug & Partial<Mutant<Rules>>

/**
 * Returns `rules` with the named bug's overrides applied, or unchanged if `bug` is undefined.
 * `option` names the option in error messages.
 * @throws UsageError if the bug is unknown.
 */
export function withBug<Rules extends object>(
  rules: Rules,
  bugs: Readonly<Record<string, BugEntry<Rules>>>,
  bug: string | undefined,
  option = 'bug',
): Rules {
  if (bug === undefined) return rules
  const mutant = bugs[is.oneOf(Object.keys(bugs))(bug, option)]!
  const changed = recordOriginal({ ...rules, ...mutant.rules }, rules)
  const { id, brokenRule } = mutant
  return noteSelectedRules(recordPlantedBug(changed, { name: bug, id, brokenRule }))
}

/**
 * Creates a protocol's `selectRules(bug)`, which returns its rules with the named bug planted, or
 * the correct rules for `undefined`. Handlers call it per event, so each variant is built only
 * once. The selector throws a `UsageError` that names `option` if the bug is unknown.
 */
export function createRuleSelector<Rules extends object>(
  rules: Rules,
  bugs: Readonly<Record<string, BugEntry<NoInfer<Rules>>>>,
  option?: string,
): (bug: string | undefined) => Rules {
  const variants = new Map<string, Rules>()
  return (bug) => {
    if (bug === undefined) return rules
    return noteSelectedRules(getOrCreate(variants, bug, () => withBug(rules, bugs, bug, option)))
  }
}

/** A protocol's planted bugs, by name. */
export type Mutants<Rules> = Readonly<Record<string, Mutant<Rules>>>
