import { listRuntimeEffects } from '../../faults/early-timers.ts'
import { type Fault, isPermanent } from '../../faults/fault.ts'
import { faultLabel } from '../../faults/label.ts'
import { expandOutage } from '../../faults/outage.ts'
import { assertNever, UsageError } from '../../kernel/errors.ts'
import type { PartitionShape } from '../../network/partition.ts'
import { NodeClock } from '../../node/instance/clock.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import type { DiskFaultKind } from '../../storage/disk.ts'
import { DatabaseFaults } from './database-faults.ts'
import type { ActiveFault, FaultTarget } from './fault-target.ts'
import { NodeOutages } from './node-outages.ts'
import { listPermanentTargets } from './permanent-targets.ts'

/** Applies faults to a simulation, and reverts them when they end. */
export class FaultInjector {
  private readonly target: FaultTarget
  private nextId = 0
  private readonly outages: NodeOutages
  private readonly databases = new DatabaseFaults()
  /** Active slowdowns, drifts, disk and runtime faults, oldest first. The latest of a kind wins. */
  private ongoing: { readonly id: number; readonly fault: OngoingFault }[] = []
  private readonly permanentCuts: { readonly id: number; readonly cut: PartitionShape }[] = []
  hasPermanentFaults = false

  constructor(target: FaultTarget) {
    this.target = target
    this.outages = new NodeOutages(target)
  }

  /** Injects a fault. One that has no effect, such as restarting a running node, is not counted. */
  inject(fault: Fault): void {
    const id = this.nextId++
    if (isPermanent(fault)) this.markUnhealthy(fault)
    this.target.hits?.onFault(id, fault)
    if (!this.apply(id, fault)) return
    this.target.recordInjection(faultLabel(fault))
    if ('lasts' in fault && fault.lasts !== undefined)
      this.target.scheduleEnd(fault.lasts, { id, fault })
  }

  end({ id, fault }: ActiveFault): void {
    const { target } = this
    switch (fault.type) {
      case 'crash':
      case 'wipe':
      case 'upgrade':
      case 'kill':
      case 'deploy':
      case 'pause':
        this.outages.end(id, fault)
        break
      case 'disconnect':
        target.connectionFaults.end(id)
        break
      case 'database':
        this.databases.end(target.getInstance(fault.node), id)
        break
      case 'delay':
        target.delays.end(id)
        break
      case 'slow':
      case 'clockDrift':
      case 'disk':
      case 'runtime':
        this.ongoing = this.ongoing.filter((other) => other.id !== id)
        this.applyOngoing(target.getInstance(fault.node))
        break
      case 'partition':
      case 'degrade':
        target.network.end(id)
        break
      // A clog holds a link's messages back without dropping them.
      case 'clog':
        target.network.end(id)
        target.releaseClogged()
        break
      case 'restart':
      case 'resume':
      case 'heal':
      case 'clockJump':
      case 'writeBack':
      case 'outage':
      case 'add':
      case 'remove':
      case 'replay':
      case 'alter':
      case 'forge':
      case 'call':
        break
      default:
        assertNever(fault)
    }
  }

  /** Ends all faults but the permanent ones. */
  heal(): void {
    const { target } = this
    this.healNetwork()
    target.delays.endAll()
    target.connectionFaults.endAll()
    this.outages.hasHealed = true
    this.ongoing = []
    for (const instance of target.instances) {
      this.applyOngoing(instance)
      this.databases.end(instance)
      if (!instance.isMember) continue
      this.outages.resume(instance)
      this.outages.restart(instance)
    }
  }

  private markUnhealthy(fault: Fault): void {
    const { target } = this
    this.hasPermanentFaults = true
    for (const node of listPermanentTargets(fault, (id) => target.getInstance(id).spec.kind))
      target.getInstance(node).isHealthy = false
  }

  private healNetwork(): void {
    const { target } = this
    target.network.heal(true)
    for (const { id, cut } of this.permanentCuts) target.network.partition(id, cut)
    target.releaseClogged()
  }

  /**
   * Returns whether the caller is to count the fault and schedule its end; some kinds do both
   * themselves.
   */
  private apply(id: number, fault: Fault): boolean {
    const { target, outages } = this
    switch (fault.type) {
      case 'crash':
      case 'wipe':
      case 'upgrade':
      case 'kill':
        outages.stop(id, fault)
        return false
      case 'deploy':
        outages.deploy(id, fault)
        return false
      case 'disconnect':
        return target.connectionFaults.begin(id, fault)
      case 'database':
        this.databases.begin(target.getInstance(fault.node), id, fault)
        return true
      case 'pause':
        outages.pause(id, fault)
        return false
      case 'restart': {
        const instance = target.getInstance(fault.node)
        const hadDatabaseFault = this.databases.end(instance)
        return outages.restart(instance) || hadDatabaseFault
      }
      case 'resume':
        return outages.resume(target.getInstance(fault.node))
      case 'delay':
        target.transmission.enableDelays(target.delays)
        target.delays.begin(id, fault)
        if (fault.lasts !== undefined) target.scheduleEnd(fault.lasts, { id, fault })
        return false
      case 'add':
        return target.add(target.getInstance(fault.node))
      case 'remove':
        return target.remove(target.getInstance(fault.node), fault.keepsDisk ?? false)
      case 'slow':
      case 'clockDrift':
      case 'disk':
      case 'runtime':
        this.ongoing.push({ id, fault })
        this.applyOngoing(target.getInstance(fault.node))
        return true
      case 'partition':
        if (fault.permanent) this.permanentCuts.push({ id, cut: fault.cut })
        target.network.partition(id, fault.cut)
        target.cutInFlight()
        return true
      case 'clog':
        target.network.clog(id, fault.from, fault.to)
        return true
      case 'degrade':
        target.network.degrade(id, fault.from ?? null, fault.to ?? null, fault.change)
        return true
      case 'heal': {
        const hadDelays = target.delays.endAll()
        const hadSilences = target.connectionFaults.endAll()
        if (target.network.isHealthy) return hadDelays || hadSilences
        this.healNetwork()
        return true
      }
      case 'clockJump': {
        const machineNodes = target.colocation.getColocated(target.getInstance(fault.node))
        getSharedClock(machineNodes).jump(fault.by)
        for (const instance of machineNodes) {
          // Timers on the monotonic (`steady`) clock are unaffected by the jump.
          instance.timers.shiftMonotonicDeadlines(fault.by, instance.spec.definition.steady)
          target.rescheduleTimers(instance)
        }
        return true
      }
      case 'writeBack':
        // The OS flushes a file's cached writes to disk without an fsync.
        return target.getInstance(fault.node).disk.writeBack(fault.file)
      case 'outage': {
        // An outage of a machine, rack or site becomes individual faults.
        const nodeFaults = expandOutage(fault, target.nodes, (node) => target.locate(node))
        for (const nodeFault of nodeFaults) target.inject(nodeFault)
        return nodeFaults.length > 0
      }
      case 'replay':
      case 'alter':
      case 'forge':
        // Man-in-the-middle attacks on messages.
        return target.intrude(fault)
      case 'call':
        throw new UsageError(
          'A fault at a call cannot be injected during the run. List it in faults, with at(0, …).',
        )
      default:
        return assertNever(fault)
    }
  }

  /**
   * Recomputes a node's slowdown and runtime faults, and its machine's clock drift and disk faults,
   * from the ongoing faults.
   */
  private applyOngoing(instance: NodeInstance): void {
    const { target } = this
    const machineNodes = target.colocation.getColocated(instance)
    const names = new Set(machineNodes.map(({ id }) => id))
    let slowdown = 1
    let drift = machineNodes.map(({ id }) => target.scenario.clocks[id]?.drift).find(Number) ?? 0
    const diskFaults = new Set<DiskFaultKind>()
    instance.runtimeFaults = null
    for (const { fault } of this.ongoing) {
      if (!names.has(fault.node)) continue
      if (fault.type === 'clockDrift') drift = fault.drift
      else if (fault.type === 'disk') diskFaults.add(fault.fault)
      else if (fault.node !== instance.id) continue
      else if (fault.type === 'slow') slowdown = fault.factor
      else
        instance.runtimeFaults = [...(instance.runtimeFaults ?? []), ...listRuntimeEffects(fault)]
    }
    instance.slowdown = slowdown
    target.updateSpeed(instance)
    for (const { disk } of machineNodes) {
      for (const kind of disk.faults) if (!diskFaults.has(kind)) disk.faults.delete(kind)
      for (const kind of diskFaults) disk.faults.add(kind)
    }
    if (diskFaults.size > 0) for (const colocated of machineNodes) colocated.trackDurability()
    if (drift === (instance.clock?.drift ?? 0)) return
    getSharedClock(machineNodes).setDrift(drift, target.now)
    for (const colocated of machineNodes) target.rescheduleTimers(colocated)
  }
}

type OngoingFault = Extract<Fault, { type: 'slow' | 'clockDrift' | 'disk' | 'runtime' }>

/** Returns the clock shared by a machine's nodes, creating it if needed. */
function getSharedClock(machineNodes: readonly NodeInstance[]): NodeClock {
  const clock = machineNodes[0]!.clock ?? new NodeClock({})
  for (const instance of machineNodes) instance.clock = clock
  return clock
}
