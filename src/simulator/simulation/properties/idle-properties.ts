// Describes the properties that checked nothing, for campaigns and the model checker.

import { createNotExercised, type Diagnostic, withCase } from '../../kernel/diagnostics.ts'
import { listOriginals } from '../../properties/parts/part-properties.ts'
import type { Property } from '../../properties/property.ts'
import { areShippedTogether } from '../../properties/shipped-list.ts'
import { describeIdleCallback, formatCallbackKey } from '../recording/callback-uses.ts'

/**
 * Why a property checked nothing.
 * - `unexercised`: it was never evaluated where it could have failed.
 * - `no-operation`: it checks the history, in which no operation ever completed.
 * - `empty-view`: it compares a view of the state that never had a value.
 */
export type IdleCause = 'unexercised' | 'no-operation' | 'empty-view'

interface Usage {
  /** By the name of each property that checked nothing. */
  readonly idle: ReadonlyMap<string, IdleCause>
  /** Whether the test has checked something besides `holds`, such as an expected violation. */
  readonly hasOtherCheck: boolean
  /** Names the runs, as in `100 seeds`. */
  readonly where: string
}

/** Returns a diagnostic for each idle property of `holds`. */
export function describeIdleProperties(
  holds: readonly Property[],
  { idle, hasOtherCheck, where }: Usage,
): Diagnostic[] {
  const exercised = holds.filter(({ name }) => !idle.has(name))
  const hasCheckedNothing = exercised.length === 0 && !hasOtherCheck
  return holds.flatMap((property) => {
    const { name } = property
    const cause = idle.get(name)
    if (cause === undefined) return []
    const warning =
      cause === 'empty-view'
        ? describeIdleCallback(formatCallbackKey('view', name))
        : createNotExercised(name, `'${name}'`)
    if (exercised.some((other) => haveOneList(property, other))) return warning
    const message = `'${name}' was never exercised in ${where}, so it held only vacuously. ${describeCause(property, cause)}`
    // More seeds do not help clients that complete nothing.
    const isUnchecked = hasCheckedNothing || cause === 'no-operation'
    return withCase(warning, isUnchecked ? 'idle-property' : 'partly-idle', message)
  })
}

function haveOneList(a: Property, b: Property): boolean {
  return listOriginals(a).some((own) => listOriginals(b).some((it) => areShippedTogether(own, it)))
}

const likelyCauses: Readonly<Record<Property['type'], string>> = {
  always:
    'Nothing happened that it checks: the workload, the faults or the bounds may not reach that case, or it may wait for a misspelt type or field.',
  eventually:
    'It was true from the start, and then either nothing changed, or it was false again at the end. For a goal that must last, use eventuallyAlways.',
  history:
    'No history could have violated it: clients must complete operations that observe one another, such as reads beside writes.',
  sometimes: 'No run reached it. A goal belongs under reaches.',
  distribution: 'No run recorded its metric, whose name may be misspelt.',
}

function describeCause({ type }: Property, cause: IdleCause): string {
  switch (cause) {
    case 'unexercised':
      return likelyCauses[type]
    case 'no-operation':
      return 'No operation completed: check that clients call ctx.invoke and ctx.complete, and that their requests are answered.'
    case 'empty-view':
      return 'Its view was always undefined or empty, as when it reads a misspelt or renamed field.'
  }
}
