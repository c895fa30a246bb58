import { type Deploy, type Fault, isPermanent } from '../../faults/fault.ts'
import { faultLabel } from '../../faults/label.ts'
import { defaultGrace } from '../../faults/operational-faults.ts'
import type { Micros } from '../../kernel/time.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { terminationTimer } from '../../node/runtime-fault-kinds.ts'
import type { FaultTarget } from './fault-target.ts'

type StopFault = Extract<Fault, { type: 'crash' | 'wipe' | 'upgrade' | 'kill' | 'deploy' }>
type PauseFault = Extract<Fault, { type: 'pause' }>

/** A fault that keeps one incarnation of a node down or paused. */
interface Outage<Kind extends Fault> {
  readonly id: number
  readonly fault: Kind
  /** When it ends, in µs; `Infinity` for never. */
  readonly until: Micros
  readonly incarnation: number
}

/**
 * Applies faults that stop or pause nodes. If several overlap on one node, the last to end decides
 * when it runs again. A pause that outlasts a crash resumes after the restart. A crash ends an
 * earlier pause, because the paused process is gone.
 */
export class NodeOutages {
  private readonly target: FaultTarget
  private readonly stops = new Map<NodeInstance, Outage<StopFault>>()
  private readonly pauses = new Map<NodeInstance, Outage<PauseFault>>()
  /** Whether all faults have ended, so that a deploy in progress has no downtime. */
  hasHealed = false

  constructor(target: FaultTarget) {
    this.target = target
  }

  /**
   * Crashes, kills, wipes (crashes and erases the disk of) or upgrades a node, whether it is up or down.
   */
  stop(id: number, fault: Exclude<StopFault, Deploy>): void {
    const { target } = this
    const instance = target.getInstance(fault.node)
    if (!instance.isMember) return
    const duration = fault.type === 'upgrade' ? (fault.lasts ?? 0) : fault.lasts
    const until = target.now + (duration ?? Infinity)
    const wasUp = instance.up
    const [stop, pause] = wasUp
      ? []
      : [getCurrentOutage(this.stops, instance), getCurrentOutage(this.pauses, instance)]
    // A node that stopped by itself, as after a failed fsync, stays down until it is restarted.
    const endsLater = wasUp || (stop !== undefined && until > stop.until)

    if (fault.type === 'upgrade') target.upgrade(instance, target.scenario.versions[fault.to]!)
    else if (wasUp && fault.type === 'kill') target.kill(instance, 'killed')
    else if (fault.type === 'wipe') target.crash(instance, true)
    else if (wasUp) target.crash(instance, false, fault.type === 'crash' && fault.losesUnsynced)
    else if (!endsLater) return
    target.recordInjection(faultLabel(fault))

    const { incarnation } = instance
    if (pause !== undefined) this.pauses.set(instance, { ...pause, incarnation })
    if (endsLater) this.startOutage(this.stops, instance, { id, fault, until, incarnation })
    else if (stop !== undefined) this.stops.set(instance, { ...stop, incarnation })
  }

  /** Sends SIGTERM, and stops the node when its process exits or the grace period ends. */
  deploy(id: number, fault: Deploy): void {
    const { target } = this
    const instance = target.getInstance(fault.node)
    if (!instance.up || instance.isTerminating) return
    target.recordInjection(faultLabel(fault))
    const { incarnation } = instance
    const stop = (ending: 'killed' | 'exited') => {
      if (instance.incarnation !== incarnation) return
      target.kill(instance, ending)
      const until = target.now + (this.hasHealed ? 0 : (fault.lasts ?? 0))
      this.startOutage(this.stops, instance, {
        id,
        fault,
        until,
        incarnation: instance.incarnation,
      })
    }
    if (!instance.spec.definition.isReal) {
      stop('exited')
      return
    }
    // Blocking calls before the exit take their time first.
    instance.onExit = () =>
      target.defer(Math.max(0, instance.busyUntil - target.now), () => stop('exited'))
    instance.ctx.after(0, terminationTimer)
    target.defer(fault.grace ?? defaultGrace, () => stop('killed'))
  }

  pause(id: number, fault: PauseFault): void {
    const instance = this.target.getInstance(fault.node)
    const until = this.target.now + (fault.lasts ?? Infinity)
    if (!instance.isMember || until <= (getCurrentOutage(this.pauses, instance)?.until ?? -1))
      return
    const pause = { id, fault, until, incarnation: instance.incarnation }
    if (instance.up) this.beginPause(instance, pause)
    else this.pauses.set(instance, pause)
  }

  /** Ends a fault whose time is up, unless a longer one has replaced it. */
  end(id: number, { type, node }: StopFault | PauseFault): void {
    const instance = this.target.getInstance(node)
    if (type === 'pause') {
      if (getCurrentOutage(this.pauses, instance)?.id === id) this.resume(instance)
    } else if (getCurrentOutage(this.stops, instance)?.id === id) this.restart(instance)
  }

  /** Restarts a node, and returns whether it was down. */
  restart(instance: NodeInstance): boolean {
    if (instance.up || !instance.isMember) return false
    const stop = getCurrentOutage(this.stops, instance)
    if (stop !== undefined && isPermanent(stop.fault)) return false
    const pause = getCurrentOutage(this.pauses, instance)
    this.stops.delete(instance)
    this.pauses.delete(instance)
    this.target.restart(instance)
    if (pause !== undefined && pause.until > this.target.now && instance.up)
      this.beginPause(instance, pause)
    return true
  }

  /** Resumes a node, and returns whether it was paused. */
  resume(instance: NodeInstance): boolean {
    const pause = getCurrentOutage(this.pauses, instance)
    this.pauses.delete(instance)
    if (!instance.paused) return false
    this.target.resume(instance, pause?.fault.timersFirst === true)
    return true
  }

  private beginPause(instance: NodeInstance, pause: Outage<PauseFault>): void {
    instance.paused = true
    this.target.updateSpeed(instance)
    this.target.recordInjection(faultLabel(pause.fault))
    this.startOutage(this.pauses, instance, pause)
  }

  private startOutage<Kind extends Fault>(
    outages: Map<NodeInstance, Outage<Kind>>,
    instance: NodeInstance,
    outage: Outage<Kind>,
  ): void {
    const { id, fault, until } = outage
    outages.set(instance, outage)
    if (Number.isFinite(until)) this.target.scheduleEnd(until - this.target.now, { id, fault })
  }
}

/** Returns the outage of the node's current incarnation. Each stop begins a new incarnation. */
function getCurrentOutage<Kind extends Fault>(
  outages: Map<NodeInstance, Outage<Kind>>,
  instance: NodeInstance,
): Outage<Kind> | undefined {
  const outage = outages.get(instance)
  return outage?.incarnation === instance.incarnation ? outage : undefined
}
