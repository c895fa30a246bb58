// A module that has `new Date(2025, 0, 15)` at its top level holds midnight in the machine's zone,
// also during a replay in another one. Such a date is recognized by its age: the replay uses it, but
// has not created it.

import { types } from 'node:util'
import { resetTraps, selfGuardingGlobals } from '../../../simulator/simulation/determinism-guard.ts'
import { getDatePrototype } from './intl-defaults.ts'
import { Patches } from './patches.ts'
import { type Region, realms, withRegion } from './region.ts'

/** Runs a function, and adds to `earlier` the dates that it uses but has not created. */
export function collectEarlierDates<Result>(earlier: Set<Date>, work: () => Result): Result {
  const created = new WeakSet<object>()
  const visit = (value: unknown) => {
    if (types.isDate(value) && !created.has(value)) earlier.add(value)
  }
  const patches = new Patches()
  for (const realm of realms) {
    const prototype = getDatePrototype(realm)
    for (const name of Object.getOwnPropertyNames(prototype).filter((it) => it !== 'constructor'))
      patches.replace(prototype, name, (date, args, callOriginal) => {
        visit(date)
        return callOriginal(...args)
      })
    const isSelfGuarding = selfGuardingGlobals?.has(realm.Date)
    // Copying a date calls none of its methods.
    const visitSource = (args: unknown[]) => {
      visit(args[0])
      return args
    }
    // Without `new`, the result is a string.
    patches.replaceArguments(realm, 'Date', visitSource, (date) => created.add(Object(date)))
    if (isSelfGuarding) selfGuardingGlobals!.add(realm.Date)
  }
  resetTraps()
  try {
    return work()
  } finally {
    patches.restore()
    resetTraps()
  }
}

/** Runs a function in a region, in which the dates meanwhile show the local times that they do here. */
export function withMovedDates<Result>(
  region: Region,
  dates: ReadonlySet<Date>,
  work: () => Result,
): Result {
  const { setTime } = Date.prototype
  const originals = Array.from(dates, (date) => [date, new Date(date)] as const)
  const moves = originals.map(([date, here]) => {
    const day = [here.getFullYear(), here.getMonth(), here.getDate()] as const
    const time = [here.getHours(), here.getMinutes(), here.getSeconds()] as const
    const ms = here.getMilliseconds()
    return () => setTime.call(date, new Date(...day, ...time, ms).getTime())
  })
  try {
    return withRegion(region, () => {
      for (const move of moves) move()
      return work()
    })
  } finally {
    for (const [date, here] of originals) setTime.call(date, here.getTime())
  }
}
