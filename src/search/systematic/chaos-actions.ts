import type { CallAction, Fault } from '../../simulator/faults/fault.ts'
import type { FaultGenerator } from '../../simulator/faults/generator.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import {
  type FailureMode,
  serviceKinds,
  stopsCaller,
} from '../../simulator/simulation/calls/service-kinds.ts'
import type { CallFaultModel } from '../../simulator/simulation/calls/service-model.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { type Call, isLocal } from '../../simulator/trace/calls/call.ts'
import { FaultModel } from '../fault-model/fault-model.ts'
import type { AimedFaultKind } from '../fault-model/fault-templates.ts'

/** The nearest fault of `chaos()` to each kind that affects a node. */
const nodeFaultKinds: Partial<Record<FailureMode['kind'], AimedFaultKind>> = {
  kill: 'crash',
  crash: 'crash',
  pause: 'pause',
  partition: 'isolation',
}

/** Turns each failure mode of a call into the nearest action that the fault model of `chaos()` allows. */
export class ChaosActions implements CallFaultModel {
  readonly gap: Micros
  private readonly faultModel: FaultModel
  /** When all faults must have ended, in µs. */
  private readonly end: Micros
  private readonly fileWriters = new Set<string>()

  constructor(scenario: Scenario, generator: FaultGenerator) {
    const listed = scenario.faults.filter((source) => 'fault' in source)
    this.faultModel = new FaultModel({ ...scenario, faults: [generator, ...listed] })
    this.gap = this.faultModel.templates.sampled[0]?.limits.outage.recoveryTime ?? 0
    // Without `healAt`, the second half of the run is left for recovery.
    this.end = scenario.healAt ?? Math.floor(scenario.until / 2)
  }

  observe({ protocol, from }: Call): void {
    if (protocol === 'file') this.fileWriters.add(from)
  }

  createAction(call: Call, mode: FailureMode): CallAction | null {
    const { kind, phase, target, duration, losesUnsynced, tears } = mode
    const timeLeft = this.end - call[phase]!.at - 1
    if (timeLeft <= 0 || mode.before || mode.timersFirst) return null
    if (isLocal(call) && !(call.protocol === 'disk' && stopsCaller(mode))) return null
    if (call.protocol === 'file' && !serviceKinds[kind].hitsFiles) return null
    // The modes of `kill` already give a crash with a random outcome, but tear less than one.
    if (kind === 'kill' && tears) return null
    if (kind === 'crash' && !tears && !(losesUnsynced && this.fileWriters.has(call[target])))
      return null
    if (kind === 'drop' || kind === 'delay') return this.createMessageAction(call, mode, timeLeft)
    const aimed = nodeFaultKinds[kind]
    const [template] = aimed ? this.faultModel.templates.list(aimed, call[target]) : []
    if (template === undefined) return null
    const [shortest, longest] = template.limits.durations
    const lasts = Math.min(Math.max(duration, shortest), longest, timeLeft)
    return { ...template.fault, lasts, ...(losesUnsynced && { losesUnsynced }) } as Fault
  }

  private createMessageAction(
    call: Call,
    { kind, phase, duration }: FailureMode,
    timeLeft: Micros,
  ): CallAction | null {
    const [from, to] = phase === 'request' ? [call.from, call.to] : [call.to, call.from]
    const { links, deliveries } = this.faultModel
    const changes = links.listChangesAt({ from, to }, call[phase]!.at)
    const { loss, delay, delayMax } = deliveries.getLimitsUnder({ from, to }, changes)
    // On a connection, loss only delays a message until it is retransmitted.
    const isOnConnection = call.connection !== ''
    if (kind === 'drop') return loss === null || isOnConnection ? null : { type: 'drop' }
    const longest = isOnConnection
      ? loss?.durationMax
      : delay && Math.min(delay.durationMax, delayMax)
    return longest ? { type: 'hold', by: Math.min(duration, longest, timeLeft) } : null
  }
}
