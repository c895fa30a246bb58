// Adapts the fault sources of a profile, whichever way each chooses its faults.

import type { Fault, TimedFault } from '../../simulator/faults/fault.ts'
import type { FaultGenerator } from '../../simulator/faults/generator.ts'
import type { FaultTrigger, TriggerResult } from '../../simulator/faults/trigger.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { FaultSource } from '../../simulator/simulation/scenario/scenario.ts'

/** Lets no fault of a seed begin before a time in µs. */
export function postponeFaults(sources: readonly FaultSource[], start: Micros): FaultSource[] {
  return sources.map((source): FaultSource => {
    if ('trigger' in source)
      return {
        ...source,
        trigger: { ...source.trigger, start: Math.max(start, source.trigger.start ?? 0) },
      }
    if ('generate' in source)
      return {
        ...source,
        generate: (random, context) =>
          source
            .generate(random, { ...context, until: context.until - start })
            .map((timed) => ({ ...timed, at: timed.at + start })),
      }
    return 'at' in source ? { ...source, at: source.at + start } : source
  })
}

/** Turns each crash that is followed by a restart into a kill, which keeps unsynced writes. */
export function replacePowerLoss(source: FaultSource): FaultSource {
  if ('trigger' in source) return replaceInTrigger(source)
  if ('generate' in source) return source.name === 'crashes' ? replaceInGenerator(source) : source
  return 'at' in source ? replaceInTimed(source) : source
}

function toKill(fault: Fault): Fault {
  const isRestarted = fault.type === 'crash' && fault.lasts !== undefined
  return isRestarted ? { type: 'kill', node: fault.node, lasts: fault.lasts! } : fault
}

function replaceInTimed(timed: TimedFault): TimedFault {
  return { ...timed, fault: toKill(timed.fault) }
}

function replaceInGenerator(generator: FaultGenerator): FaultGenerator {
  return {
    ...generator,
    kinds: ['kill'],
    generate: (random, context) => generator.generate(random, context).map(replaceInTimed),
  }
}

function replaceInTrigger(source: FaultTrigger): FaultTrigger {
  const { onSend, onOutput, onTimer } = source.trigger
  const wrap =
    <Args extends unknown[]>(callback: (...args: Args) => TriggerResult) =>
    (...args: Args) =>
      [callback(...args) || []].flat().map(toKill)
  const trigger = {
    ...source.trigger,
    ...(onSend && { onSend: wrap(onSend) }),
    ...(onOutput && { onOutput: wrap(onOutput) }),
    ...(onTimer && { onTimer: wrap(onTimer) }),
  }
  return { ...source, trigger }
}
