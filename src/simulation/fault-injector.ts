import type { Fault } from '../faults/fault.ts'
import { faultLabel } from '../faults/label.ts'
import { partsOf } from '../faults/outage.ts'
import { NodeClock } from '../node/clock.ts'
import type { Host } from '../node/host.ts'
import type { DiskFaultKind } from '../storage/disk.ts'
import type { ActiveFault, Target } from './fault-target.ts'
import { NodeOutages } from './node-outages.ts'

/** Lets faults strike and end. */
export class FaultInjector {
  private readonly target: Target
  private count = 0
  private readonly outages: NodeOutages
  /** The active slowdowns, drifts and disk faults, oldest first. Of several of one kind, the last counts. */
  private lingering: { readonly id: number; readonly fault: LingeringFault }[] = []

  constructor(target: Target) {
    this.target = target
    this.outages = new NodeOutages(target)
  }

  /** Injects a fault. One that has no effect, such as restarting a running node, is not counted. */
  strike(fault: Fault): void {
    const id = this.count++
    if (!this.apply(id, fault)) return
    this.target.struck(faultLabel(fault))
    if ('lasts' in fault && fault.lasts !== undefined) this.target.endLater(fault.lasts, { id, fault })
  }

  end({ id, fault }: ActiveFault): void {
    const { target } = this
    switch (fault.type) {
      case 'crash':
      case 'wipe':
      case 'upgrade':
      case 'pause':
        this.outages.end(id, fault)
        break
      case 'delay':
        target.delays.end(id)
        break
      case 'slow':
      case 'clockDrift':
      case 'disk':
        this.lingering = this.lingering.filter((other) => other.id !== id)
        this.settle(target.host(fault.node))
        break
      case 'partition':
      case 'degrade':
        target.network.end(id)
        break
      case 'clog':
        target.network.end(id)
        target.release()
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
        break
      default:
        fault satisfies never
    }
  }

  /** Ends everything that is wrong with the cluster. */
  heal(): void {
    const { target } = this
    target.network.heal(true)
    target.release()
    target.delays.endAll()
    this.lingering = []
    for (const host of target.hosts) {
      this.settle(host)
      if (!host.isThere) continue
      this.outages.resume(host)
      this.outages.restart(host)
    }
  }

  /** Returns whether the caller is to count the fault and schedule its end; some kinds do both themselves. */
  private apply(id: number, fault: Fault): boolean {
    const { target, outages } = this
    switch (fault.type) {
      case 'crash':
      case 'wipe':
      case 'upgrade':
        outages.stop(id, fault)
        return false
      case 'pause':
        outages.pause(id, fault)
        return false
      case 'restart':
        return outages.restart(target.host(fault.node))
      case 'resume':
        return outages.resume(target.host(fault.node))
      case 'delay':
        target.transmission.enableDelays(target.delays)
        target.delays.begin(id, fault)
        if (fault.lasts !== undefined) target.endLater(fault.lasts, { id, fault })
        return false
      case 'add':
        return target.add(target.host(fault.node))
      case 'remove':
        return target.remove(target.host(fault.node), fault.keepsDisk ?? false)
      case 'slow':
      case 'clockDrift':
      case 'disk':
        this.lingering.push({ id, fault })
        this.settle(target.host(fault.node))
        return true
      case 'partition':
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
        if (target.network.isWhole) return hadDelays
        target.network.heal(true)
        target.release()
        return true
      }
      case 'clockJump': {
        const machine = target.neighbours.of(target.host(fault.node))
        clockOf(machine).jump(fault.by)
        for (const host of machine) {
          host.timers.postpone(fault.by, host.spec.definition.steady)
          target.rearm(host)
        }
        return true
      }
      case 'writeBack':
        return target.host(fault.node).disk.writeBack(fault.file)
      case 'outage': {
        const parts = partsOf(fault, target.nodes, (node) => target.locate(node))
        for (const part of parts) target.strike(part)
        return parts.length > 0
      }
      case 'replay':
      case 'alter':
      case 'forge':
        return target.intrude(fault)
      default:
        return fault satisfies never
    }
  }

  /** Brings a node's pace, and the clock and the disk of its machine, to what the faults that linger make of them. */
  private settle(host: Host): void {
    const { target } = this
    const machine = target.neighbours.of(host)
    const names = new Set(machine.map(({ id }) => id))
    let slowdown = 1
    let drift = machine.map(({ id }) => target.scenario.clocks[id]?.drift).find(Number) ?? 0
    const diskFaults = new Set<DiskFaultKind>()
    for (const { fault } of this.lingering) {
      if (!names.has(fault.node)) continue
      if (fault.type === 'clockDrift') drift = fault.drift
      else if (fault.type === 'disk') diskFaults.add(fault.fault)
      else if (fault.node === host.id) slowdown = fault.factor
    }
    host.slowdown = slowdown
    target.changePace(host)
    for (const { disk } of machine) {
      for (const kind of disk.faults) if (!diskFaults.has(kind)) disk.faults.delete(kind)
      for (const kind of diskFaults) disk.faults.add(kind)
    }
    if (diskFaults.size > 0) for (const neighbour of machine) neighbour.trackDurability()
    if (drift === (host.clock?.drift ?? 0)) return
    clockOf(machine).setDrift(drift, target.now)
    for (const neighbour of machine) target.rearm(neighbour)
  }
}

type LingeringFault = Extract<Fault, { type: 'slow' | 'clockDrift' | 'disk' }>

/** The clock that the nodes of a machine share. */
function clockOf(machine: readonly Host[]): NodeClock {
  const clock = machine[0]!.clock ?? new NodeClock({})
  for (const host of machine) host.clock = clock
  return clock
}
