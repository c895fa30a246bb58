import type { Scenario } from '../scenario/scenario.ts'

/** How the name of each kind of callback starts. Shard files store only the names. */
const prefixes = {
  trigger: 'fault trigger',
  condition: 'the condition of',
  view: 'the view of',
  state: 'the state of the program',
}

export type CallbackKind = keyof typeof prefixes

/** Whether a key of `takeCallbackUses` names a callback of this kind. */
export function isCallbackOfKind(name: string, kind: CallbackKind): boolean {
  return name.startsWith(prefixes[kind])
}

/**
 * For each trigger, `when`, filter of a delay and view of a property, by its name in reports: 1 if
 * it selected something in the run that has just ended, or else 0. One that never does in a
 * campaign, as after a typo, tests nothing. A program's state counts as selected once it is
 * exposed. Resets views and programs for the next run.
 */
export function takeCallbackUses(
  { nodes, versions, faults, holds, violates }: Scenario,
  matched: Set<unknown>,
) {
  const uses: Record<string, number> = {}
  // An expected violation shows that the faults suffice.
  if (violates.length === 0)
    faults.forEach((source, index) => {
      const { name, trigger, when, fault } = Object(source)
      const callback = trigger ?? when ?? fault?.where
      if (callback)
        uses[
          trigger ? `${prefixes.trigger} '${name}'` : `${prefixes.condition} faults[${index}]`
        ] ||= +matched.has(callback)
    })
  for (const { name, watchedView: { hasValue } = {} } of holds)
    if (hasValue !== undefined)
      uses[`${prefixes.view} '${name}' (always undefined or empty)`] = +hasValue
  for (const {
    definition: { kind, exposure },
  } of [...Object.values(nodes), ...Object.values(versions)])
    if (exposure?.hasValue !== undefined) {
      uses[`${prefixes.state} '${kind}' (it never calls expose() with a field)`] ||=
        +exposure.hasValue
      if (exposure.lostField)
        uses[
          `${prefixes.state} '${kind}' (toJSON() drops the declared field '${exposure.lostField}'; expose a record)`
        ] = 0
      exposure.hasValue = exposure.lostField = undefined
    }
  // Separately, since properties may share a view.
  for (const { watchedView } of holds) delete watchedView?.hasValue
  return uses
}
