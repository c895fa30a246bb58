// Jest and `warmThreads` run one test file after another in a thread, each with fresh modules. There
// the hermetic mode of inline tests must end with its file. The file's real timers end with it too,
// or a client's timer could then send what runs have left in its batch.
//
// A client sets its timer long before the first run, so timers are followed from a file's start. Every
// thread of `warmThreads` loads this module, which therefore imports nothing of the simulator.

import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers'
import timerPromises from 'node:timers/promises'

const { clearTimeout: realClearTimeout } = timers

/** The time that one test file has in a reused thread. */
export interface FileScope {
  hasEnded: boolean
  /** Set if the file has entered the hermetic mode. */
  leaveHermeticMode?: () => void
}

/** On the global object, because vitest evaluates its own copy of a linked lightcone. */
const scopeKey = Symbol.for('lightcone.fileScope')

/** Returns `undefined` where the hermetic mode lasts as long as its process. */
export const findFileScope = (): FileScope | undefined => Reflect.get(globalThis, scopeKey)

export function openFileScope(): FileScope {
  const scope = { hasEnded: false }
  Reflect.set(globalThis, scopeKey, scope)
  return scope
}

export function closeFileScope(): void {
  findFileScope()?.leaveHermeticMode?.()
  Reflect.deleteProperty(globalThis, scopeKey)
}

/** Is called as a timer is set. Each time that it is due, the result says whether to drop it. */
export type TimerWatcher = () => (isReferencedTimeout: boolean) => boolean

const watchScope = (scope: FileScope | undefined) => () =>
  scope?.hasEnded === true && scope.leaveHermeticMode !== undefined

let areModulesWrapped = false

/** All files share these modules. Must precede `installGlobals`, so that it sees no virtual timer. */
export function scopeTimerModules(): void {
  if (areModulesWrapped) return
  areModulesWrapped = true
  scopeTimers(timers, findFileScope)
  watchTimerPromises(() => watchScope(findFileScope()))
  syncBuiltinESMExports()
}

/** Wraps `setTimeout` and `setInterval` of `owner`, whose timers belong to `findScope()`. */
export function scopeTimers(owner: object, findScope: () => FileScope | undefined): void {
  watchTimers(owner, () => watchScope(findScope()))
}

/** The promise of a dropped timer never settles. */
export function watchTimerPromises(watch: TimerWatcher): void {
  const never = () => new Promise(() => {})
  timerPromises.setTimeout = new Proxy(timerPromises.setTimeout, {
    apply(original, self, args) {
      const isDropped = watch()
      const elapsed: Promise<unknown> = Reflect.apply(original, self, args)
      return elapsed.then((value) => (isDropped(args[2]?.ref !== false) ? never() : value))
    },
  })
  timerPromises.setInterval = new Proxy(timerPromises.setInterval, {
    apply(original, self, args) {
      const isDropped = watch()
      const ticks: AsyncIterator<unknown> = Reflect.apply(original, self, args)
      const next = ticks.next.bind(ticks)
      return Object.assign(ticks, {
        next: () => next().then((tick) => (isDropped(false) ? ticks.return!().then(never) : tick)),
      })
    },
  })
}

/** A dropped timer is cleared, and so also ignores `refresh`. */
export function watchTimers(owner: object, watch: TimerWatcher): void {
  for (const name of ['setTimeout', 'setInterval']) {
    const apply: ProxyHandler<typeof setTimeout>['apply'] = (original, self, args) => {
      const isDropped = watch()
      const [callback] = args
      if (typeof callback === 'function')
        args[0] = function (this: NodeJS.Timeout, ...values: unknown[]) {
          if (isDropped(name === 'setTimeout' && this?.hasRef?.() !== false)) realClearTimeout(this)
          else callback.apply(this, values)
        }
      return Reflect.apply(original, self, args)
    }
    Reflect.set(owner, name, new Proxy(Reflect.get(owner, name), { apply }))
  }
}
