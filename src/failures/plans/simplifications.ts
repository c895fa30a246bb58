import { getThinkTime } from '../../search/fault-model/workload-limits.ts'
import { atDiskChange, getActionDuration } from '../../simulator/faults/call-fault.ts'
import type { CallFault, Fault, TimedFault } from '../../simulator/faults/fault.ts'
import { expandOutage } from '../../simulator/faults/outage.ts'
import { type Micros, ms, seconds } from '../../simulator/kernel/time.ts'
import type { Location } from '../../simulator/network/topology.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { TimerPin } from '../../simulator/simulation/scenario/timer-pins.ts'
import type { Pin } from '../../simulator/simulation/transport/pinned-network.ts'

/**
 * Returns simpler candidates for a time: zero, rounded fractions of it, then rounded values near
 * it.
 */
export function listSimplerTimes(time: Micros): Micros[] {
  const units = [seconds(10), seconds(1), ms(100), ms(50), ms(10), ms(5), ms(1), 100]
  const rounded = units.flatMap((unit) => [
    Math.floor(time / unit) * unit,
    Math.ceil(time / unit) * unit,
  ])
  const fractions = [Math.floor(time / 8), Math.floor(time / 4), Math.floor(time / 2)].map(
    (fraction) =>
      units.map((unit) => Math.floor(fraction / unit) * unit).find((value) => value > 0) ?? 0,
  )
  return [...new Set([0, ...fractions, ...rounded])].filter(
    (candidate) => candidate >= 0 && isSimpler(candidate, time),
  )
}

/**
 * Fewer significant digits, or equally many and smaller. This order is well-founded, so
 * simplification terminates.
 */
function isSimpler(a: Micros, b: Micros): boolean {
  const countDigits = (time: Micros) => String(time).replace(/0+$/, '').length
  return countDigits(a) < countDigits(b) || (countDigits(a) === countDigits(b) && a < b)
}

/**
 * Returns variants of a fault, each simpler in one respect: one node instead of a whole location,
 * no end, a rounder duration, a more recent message to replay, or a rounder start time.
 */
export function listFaultVariants(
  { at, fault }: TimedFault,
  nodes?: readonly string[],
  locations: Readonly<Record<string, Location>> = {},
): TimedFault[] {
  if (fault.type === 'call')
    return listCallFaultVariants(fault).map((variant) => ({ at, fault: variant }))
  const variants: TimedFault[] = []
  if (fault.type === 'outage')
    for (const part of expandOutage(
      fault,
      nodes ?? Object.keys(locations),
      (node) => locations[node]!,
    ))
      variants.push({ at, fault: part })
  if ('lasts' in fault && fault.lasts !== undefined) {
    const { lasts, ...permanent } = fault
    // Without a duration, a silence would outlast healing.
    if (fault.type !== 'upgrade' && fault.type !== 'disconnect')
      variants.push({ at, fault: permanent as Fault })
    for (const time of listSimplerTimes(lasts))
      if (time > 0) variants.push({ at, fault: { ...fault, lasts: time } })
  }
  // `by` is the delay that the fault adds to each message.
  if (fault.type === 'delay')
    for (const by of listSimplerTimes(fault.by))
      if (by > 0) variants.push({ at, fault: { ...fault, by } })
  if (fault.type === 'disconnect' && fault.afterBytes !== undefined) {
    const { afterBytes: _, ...withoutPrefix } = fault
    variants.push({ at, fault: withoutPrefix })
  }
  // `back` selects the message to replay, counting back from the most recent.
  if (fault.type === 'replay' && fault.back !== undefined) {
    const { back, ...mostRecent } = fault
    variants.push({ at, fault: mostRecent })
    for (const fewer of [1, back >> 1, back - 1])
      if (fewer > 0 && fewer < back) variants.push({ at, fault: { ...fault, back: fewer } })
  }
  for (const time of listSimplerTimes(at)) variants.push({ at: time, fault })
  return variants
}

/** Returns variants that follow their call sooner, hold a whole request, or have a shorter, rounder duration. */
function listCallFaultVariants(fault: CallFault): CallFault[] {
  const { after = 0, ...immediate } = fault
  const { action } = fault
  const listShorter = (time: Micros) =>
    listSimplerTimes(time).filter((other) => other > 0 && other < time)
  const durationField = action.type === 'hold' ? 'by' : 'lasts'
  return [
    ...(after > 0 ? [immediate] : []),
    ...(fault.tears ? [atDiskChange(fault, action).fault] : []),
    ...(action.type === 'hold' && action.bodyOnly
      ? [{ ...fault, action: { type: action.type, by: action.by } }]
      : []),
    ...listShorter(after).map((time) => ({ ...fault, after: time })),
    ...listShorter(getActionDuration(action)).map((time) => ({
      ...fault,
      action: { ...action, [durationField]: time },
    })),
  ]
}

/** Returns variants of an operation with a shorter, rounder `after` delay, if it has one. */
export function listSimplerOperations(operation: unknown): unknown[] {
  const after = getThinkTime(operation)
  if (after === undefined) return []
  // Never lengthen the delay: an operation postponed to the end of the run cannot complete under
  // any protocol.
  const sooner = listSimplerTimes(after).filter((time) => time < after)
  return sooner.map((time) => ({ ...(operation as object), after: time }))
}

/**
 * Returns variants of a pin (a message's fixed arrival times): without corruption, with one copy
 * fewer, or with a rounder delay.
 */
export function listSimplerPins(pin: Pin): Pin[] {
  const variants: Pin[] = []
  const { damage, ...undamaged } = pin
  if (damage !== undefined) variants.push(undamaged)
  // Unlike damage, a loss lets a run be steered and sliced.
  if (damage === 'detected') variants.push({ ...undamaged, arrivals: pin.arrivals.slice(1) })
  if (pin.arrivals.length > 1)
    for (const [copy] of pin.arrivals.entries())
      variants.push({ ...pin, arrivals: pin.arrivals.toSpliced(copy, 1) })
  for (const [copy, after] of pin.arrivals.entries())
    for (const time of listSimplerTimes(after))
      variants.push({
        ...pin,
        arrivals: pin.arrivals.with(copy, time),
      })
  return variants
}

/** Returns variants of a timer pin (a timer's fixed delay) with a rounder delay. */
export function listSimplerTimers(pin: TimerPin): TimerPin[] {
  return listSimplerTimes(pin.after).map((after) => ({ ...pin, after }))
}

/** Returns the time of the earliest fault in µs, or −1 if there is none. */
export function getFirstFaultTime({ faults }: Plan): Micros {
  return faults.length === 0 ? -1 : Math.min(...faults.map(({ at }) => at))
}

/**
 * Returns up to `count` variants with all faults shifted earlier by the same amount, earliest
 * first.
 */
export function listEarlierVariants(plan: Plan, count: number): Plan[] {
  const first = getFirstFaultTime(plan)
  if (first < ms(20)) return []
  const startTimes = Array.from({ length: count }, (_, index) =>
    Math.max(ms(10), Math.floor((first * index) / count / ms(10)) * ms(10)),
  )
  return [...new Set(startTimes)].map((start) => {
    const faults = plan.faults.map(({ at, fault }) => ({ at: at - first + start, fault }))
    return { ...plan, faults }
  })
}
