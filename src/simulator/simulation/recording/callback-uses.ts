import { isServiceFaults } from '../../faults/service-faults.ts'
import { createNotExercised, type Diagnostic, emitDiagnostic } from '../../kernel/diagnostics.ts'
import type { Scenario } from '../scenario/scenario.ts'

/** The text before and after a callback's name in its key. Shard files store these keys. */
const keyFormats = {
  trigger: ["fault trigger '", "'"],
  condition: ['the condition of ', ''],
  view: ["the view of '", "' (always undefined or empty)"],
  state: ["the state of the program '", "' (it never calls expose() with a field)"],
} as const

export type CallbackKind = keyof typeof keyFormats

export function formatCallbackKey(kind: CallbackKind, name: string): string {
  return keyFormats[kind].join(name)
}

export function getCallbackKind(key: string): CallbackKind {
  const kinds = Object.keys(keyFormats) as CallbackKind[]
  return kinds.find((kind) => key.startsWith(keyFormats[kind][0]))!
}

export function describeIdleCallback(key: string): Diagnostic {
  const kind = getCallbackKind(key)
  const [before, after] = keyFormats[kind]
  const name = key.slice(before.length, key.endsWith(after) ? key.length - after.length : undefined)
  return createNotExercised(`${name}/${kind}`, key)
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
): Record<string, number> {
  const uses: Record<string, number> = {}
  // An expected violation shows that the faults suffice.
  if (violates.length === 0)
    faults.forEach((source, index) => {
      const callback = findCallback(source)
      if (callback === undefined || isServiceFaults(source)) return
      const key =
        'trigger' in source
          ? formatCallbackKey('trigger', source.name)
          : formatCallbackKey('condition', `faults[${index}]`)
      uses[key] ||= +matched.has(callback)
    })
  for (const { name, watchedView: { hasValue } = {} } of holds)
    if (hasValue !== undefined) uses[formatCallbackKey('view', name)] = +hasValue
  for (const {
    definition: { kind, exposure },
  } of [...Object.values(nodes), ...Object.values(versions)])
    if (exposure?.hasValue !== undefined) {
      uses[formatCallbackKey('state', kind)] ||= +exposure.hasValue
      if (exposure.lostField)
        emitDiagnostic({
          code: 'ignored-input',
          subject: `${kind}/${exposure.lostField}`,
          message: `in the state of the program '${kind}', toJSON() drops the declared field '${exposure.lostField}'; expose a record`,
        })
      exposure.hasValue = exposure.lostField = undefined
    }
  // Separately, since properties may share a view.
  for (const { watchedView } of holds) delete watchedView?.hasValue
  return uses
}

function findCallback(source: Scenario['faults'][number]): unknown {
  if ('trigger' in source) return source.isBuiltIn ? undefined : source.trigger
  if ('when' in source) return source.when
  return 'fault' in source && 'where' in source.fault ? source.fault.where : undefined
}
