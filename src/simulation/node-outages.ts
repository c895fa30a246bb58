import type { Fault } from '../faults/fault.ts'
import { faultLabel } from '../faults/label.ts'
import type { Micros } from '../kernel/time.ts'
import type { Host } from '../node/host.ts'
import type { Target } from './fault-target.ts'

type StopFault = Extract<Fault, { type: 'crash' | 'wipe' | 'upgrade' }>
type PauseFault = Extract<Fault, { type: 'pause' }>

/** A fault that keeps one incarnation of a node down or paused. */
interface Outage<Kind extends Fault> {
  readonly id: number
  readonly fault: Kind
  readonly until: Micros
  readonly incarnation: number
}

/**
 * Applies the faults that stop or pause nodes, so that overlapping ones add up: of those on one node,
 * the one that ends last decides when it runs again. A pause that outlasts a crash holds the node
 * after its restart. A crash ends a pause, because the paused process is gone.
 */
export class NodeOutages {
  private readonly target: Target
  private readonly stops = new Map<Host, Outage<StopFault>>()
  private readonly pauses = new Map<Host, Outage<PauseFault>>()

  constructor(target: Target) {
    this.target = target
  }

  /** Crashes, wipes or upgrades a node, whether it is up or down. */
  stop(id: number, fault: StopFault): void {
    const { target } = this
    const host = target.host(fault.node)
    if (!host.isThere) return
    const lasts = fault.type === 'upgrade' ? (fault.lasts ?? 0) : fault.lasts
    const until = target.now + (lasts ?? Number.POSITIVE_INFINITY)
    const wasUp = host.up
    const [stop, pause] = wasUp ? [] : [current(this.stops, host), current(this.pauses, host)]
    // A node that stopped by itself, as after a failed fsync, stays down until it is restarted.
    const endsLater = wasUp || (stop !== undefined && until > stop.until)

    if (fault.type === 'upgrade') target.upgrade(host, target.scenario.versions[fault.to]!)
    else if (wasUp || fault.type === 'wipe') target.crash(host, fault.type === 'wipe')
    else if (!endsLater) return
    target.struck(faultLabel(fault))

    const { incarnation } = host
    if (pause !== undefined) this.pauses.set(host, { ...pause, incarnation })
    if (endsLater) this.record(this.stops, host, { id, fault, until, incarnation })
    else if (stop !== undefined) this.stops.set(host, { ...stop, incarnation })
  }

  pause(id: number, fault: PauseFault): void {
    const host = this.target.host(fault.node)
    const until = this.target.now + (fault.lasts ?? Number.POSITIVE_INFINITY)
    if (!host.isThere || until <= (current(this.pauses, host)?.until ?? -1)) return
    const pause = { id, fault, until, incarnation: host.incarnation }
    if (host.up) this.beginPause(host, pause)
    else this.pauses.set(host, pause)
  }

  /** Ends a fault whose time is up, unless a longer one has replaced it. */
  end(id: number, { type, node }: StopFault | PauseFault): void {
    const host = this.target.host(node)
    if (type === 'pause') {
      if (current(this.pauses, host)?.id === id) this.resume(host)
    } else if (current(this.stops, host)?.id === id) this.restart(host)
  }

  /** Restarts a node, and returns whether it was down. */
  restart(host: Host): boolean {
    if (host.up || !host.isThere) return false
    const pause = current(this.pauses, host)
    this.stops.delete(host)
    this.pauses.delete(host)
    this.target.restart(host)
    if (pause !== undefined && pause.until > this.target.now && host.up) this.beginPause(host, pause)
    return true
  }

  /** Resumes a node, and returns whether it was paused. */
  resume(host: Host): boolean {
    this.pauses.delete(host)
    if (!host.paused) return false
    this.target.resume(host)
    return true
  }

  private beginPause(host: Host, pause: Outage<PauseFault>): void {
    host.paused = true
    this.target.changePace(host)
    this.target.struck(faultLabel(pause.fault))
    this.record(this.pauses, host, pause)
  }

  private record<Kind extends Fault>(
    outages: Map<Host, Outage<Kind>>,
    host: Host,
    outage: Outage<Kind>,
  ): void {
    const { id, fault, until } = outage
    outages.set(host, outage)
    if (Number.isFinite(until)) this.target.endLater(until - this.target.now, { id, fault })
  }
}

/** The outage of the node's present incarnation. Each stop begins a new incarnation. */
function current<Kind extends Fault>(outages: Map<Host, Outage<Kind>>, host: Host): Outage<Kind> | undefined {
  const outage = outages.get(host)
  return outage?.incarnation === host.incarnation ? outage : undefined
}
