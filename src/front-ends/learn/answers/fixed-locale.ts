// A page cannot choose the locale or the time zone of its worker. So every sandbox replaces the
// built-ins that read them, and an answer sees en-US and UTC on any host.

import { replaceIntlDefaults } from '../../../platform/corpus/region/intl-defaults.ts'
import { imitateLocalDates } from '../../../platform/corpus/region/local-dates.ts'
import { Patches } from '../../../platform/corpus/region/patches.ts'
import { utcRules } from '../../../platform/corpus/region/zone-rules.ts'

/** A sandbox may serve several attempts. */
let isFixed = false

/** Makes en-US and UTC the defaults of the current realm, for good. */
export function fixLocale(): void {
  if (isFixed) return
  isFixed = true
  const patches = new Patches()
  imitateLocalDates(globalThis, patches, () => utcRules)
  replaceIntlDefaults(globalThis, patches, { getLocale: () => 'en-US', getTimeZone: () => 'UTC' })
}
