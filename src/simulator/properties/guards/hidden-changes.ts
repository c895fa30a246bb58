// A copy of a value shares the objects whose contents cannot be read, such as those with private
// fields. If one changes in place, a property that kept the copy compares the present with itself.

import { isUnreadable, mayHideState } from '../../data/hidden-state.ts'
import { className } from '../../data/kind.ts'
import { findUnsupported } from '../../data/validate.ts'
import { UsageError } from '../../kernel/errors.ts'
import { Readings } from './hidden-state-readings.ts'

/** Checks a copy in a property's memory before each comparison. */
export interface HiddenChangeGuard {
  /**
   * Absent for plain data.
   * @throws UsageError if a getter or a conversion, such as `toJSON()`, has another result by now.
   */
  readonly checkUnchanged?: () => void
}

/** Returns the fields to store beside a copy of `value` that has just been made. */
export function guardHiddenChanges(property: string, value: unknown): HiddenChangeGuard {
  if (!mayHideState(value)) return {}
  const watched = new Map<object, Readings>()
  findUnsupported(value, (part, kind) => {
    if (!isUnreadable(part, kind)) return null
    const readings = new Readings()
    readings.addMembers(part, Reflect.ownKeys(part))
    watched.set(part, readings)
    return null
  })
  if (watched.size === 0) return {}
  return {
    checkUnchanged() {
      for (const [part, readings] of watched)
        if (readings.hasChanged())
          throw new UsageError(
            `Expected '${property}' to compare data, got an instance of ${className(part)}, whose hidden state has changed in place and cannot be copied. Return its values instead, as in ({ core }) => core.snapshot(): see docs/cores.md.`,
          )
    },
  }
}
