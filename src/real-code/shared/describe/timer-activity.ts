import { getOrCreate } from '../../../simulator/data/collections.ts'
import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import type { Notice } from '../../../simulator/node/event-describer.ts'
import { grpcPackage } from '../http2/grpc-package.ts'
import type { TimerFiring } from './unused-timeouts.ts'

/** The timers that one line of code has set. */
interface TimerSite {
  text: string
  pendingCount: number
  cancelCount: number
  firedAt: Micros | null
  lastFiring?: TimerFiring
  /** When its last timer was cancelled; `null` if one has been set or has fired since. */
  cancelledAt: Micros | null
}

/** Reports the end of one timer. Only the first call counts. */
export type TimerEnding = (how: TimerFiring | 'cancelled') => void

/** A timer that is cancelled this soon only guarded a call against a timeout. */
const guardLifetimeMax = 100_000

/** Follows the timers of one process, to report those that are pending and those that stopped. */
export class TimerActivity {
  private readonly sites = new Map<string, TimerSite>()
  private readonly getNow: () => Micros

  constructor(getNow: () => Micros) {
    this.getNow = getNow
  }

  /** @param location The code that sets the timer, such as `worker.js:12`. */
  add(name: string, delay: Micros, location: string): TimerEnding {
    const site = getOrCreate(this.sites, location, () => ({
      text: '',
      pendingCount: 0,
      cancelCount: 0,
      firedAt: null,
      cancelledAt: null,
    }))
    site.text = `${name}(${formatTime(delay)}) of ${location}`
    site.pendingCount++
    site.cancelledAt = null
    const setAt = this.getNow()
    let isPending = true
    return (how) => {
      if (!isPending) return
      isPending = false
      site.pendingCount--
      if (how === 'cancelled') site.cancelCount++
      else {
        site.firedAt = this.getNow()
        site.lastFiring = how
      }
      const isGuard = this.getNow() - setAt <= guardLifetimeMax && name !== 'setInterval'
      site.cancelledAt = how !== 'cancelled' || isGuard ? null : this.getNow()
    }
  }

  listPending(): string[] {
    return [...this.sites.values()].flatMap((site) => (site.pendingCount > 0 ? site.text : []))
  }

  listEnded(): Notice[] {
    const sites = this.listNotableSites().filter(({ lastFiring }) => !lastFiring?.isUnusedTimeout)
    return sites.flatMap(({ text, pendingCount, firedAt, cancelledAt }) =>
      pendingCount === 0 && firedAt !== null && cancelledAt === null ? { at: firedAt, text } : [],
    )
  }

  /**
   * Lists the cancellations after which a line never set a timer again. A line whose timers were
   * all cancelled, time after time, sets timeouts, and is left out.
   */
  listCancellations(): Notice[] {
    return this.listNotableSites().flatMap(
      ({ text, pendingCount, cancelCount, firedAt, cancelledAt }) =>
        cancelledAt !== null && pendingCount === 0 && (firedAt !== null || cancelCount === 1)
          ? { at: cancelledAt, text: `cancels ${text}, and never sets it again` }
          : [],
    )
  }

  /** gRPC sets and cancels several timers for each call and connection. */
  private listNotableSites(): TimerSite[] {
    return [...this.sites].flatMap(([location, site]) =>
      location.startsWith(grpcPackage) ? [] : site,
    )
  }
}
