// The faults of one race run. Every limit that a test sets on them is checked here.

import { sortBy, sumBy } from '../../simulator/data/collections.ts'
import { atCall, getActionDuration, holdsBody } from '../../simulator/faults/call-fault.ts'
import type { CallAction, CallFault } from '../../simulator/faults/fault.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import { faultsMax } from '../../simulator/simulation/calls/random-call-faults.ts'
import type { ServiceModel } from '../../simulator/simulation/calls/service-model.ts'
import { mayFollow } from '../systematic/trial-planner.ts'
import type { Transfer } from './transfers.ts'

/** As in the systematic runs. */
const dropsMax = 2
/** Under `serviceFaults()`, a stall stays within the usual timeouts. */
const serviceStall = ms(750)
/** A stall leaves some of the allowed time for later changes. */
const stallShare = 0.9

export interface PlacedFault {
  readonly fault: CallFault
  /** The source of faults that allows it. */
  readonly model: ServiceModel
  readonly target: Transfer
}

export class FaultSet {
  placed: readonly PlacedFault[]
  readonly models: readonly ServiceModel[]

  constructor(models: readonly ServiceModel[], placed: readonly PlacedFault[]) {
    this.models = models
    this.placed = placed
  }

  /** Returns a copy without the faults after `last`, which would hit other calls after a change. */
  copyUpTo(last: Transfer): FaultSet {
    return new FaultSet(
      this.models,
      this.placed.filter(({ target }) => target.part.at <= last.part.at),
    )
  }

  allows(kind: 'drop' | 'delay', target: Transfer): boolean {
    if (kind === 'drop' && this.placed.filter((each) => !isDelay(each)).length >= dropsMax)
      return false
    return this.models.some((model) => createAction(model, kind, target) !== null)
  }

  /** In µs. */
  get delayMax(): Micros {
    return Math.max(...this.models.map(({ settings }) => settings.lastFor[1]))
  }

  /** Like the other changes, it returns false and changes nothing if the test does not allow it. */
  drop(target: Transfer): boolean {
    return this.models.some((model) =>
      this.place(model, target, createAction(model, 'drop', target)),
    )
  }

  /** Delays a transfer for a fraction of the time that the other delays leave, or of an equal part. */
  stall(target: Transfer, fraction: number): boolean {
    return this.models.some((model) =>
      this.extendDelay(model, target, Math.floor(fraction * this.computeLongestStall(model))),
    )
  }

  /** Delays the body of a request by `by` µs, or else stalls it. Only `races()` allows that. */
  holdBody(target: Transfer, by?: Micros): boolean {
    return this.models.some((model) => {
      const duration = by ?? Math.floor(this.computeLongestStall(model))
      const action = createAction(model, 'delay', target, duration)
      if (!model.settings.delaysManyCalls || action?.type !== 'hold') return false
      return this.place(model, target, { ...action, bodyOnly: true })
    })
  }

  /** Makes a transfer arrive `by` µs later, if necessary at the expense of the longest delay. */
  delay(target: Transfer, by: Micros): boolean {
    return this.models.some((model) => this.extendDelay(model, target, by))
  }

  private computeLongestStall(model: ServiceModel): Micros {
    const equalPart = model.settings.lastFor[1] / (1 + this.placed.filter(isDelay).length)
    const available = stallShare * Math.max(equalPart, getTimeLeft(model, this.placed))
    return model.settings.delaysManyCalls ? available : Math.min(available, serviceStall)
  }

  private extendDelay(model: ServiceModel, target: Transfer, by: Micros): boolean {
    const current = this.placed.find((each) => each.target === target)
    const duration = by + (current ? getDuration(current) : 0)
    return by > 0 && this.place(model, target, createAction(model, 'delay', target, duration))
  }

  private place(model: ServiceModel, target: Transfer, action: CallAction | null): boolean {
    if (action === null) return false
    const added = { fault: atCall(target.call, target.phase, action).fault, model, target }
    // The new fault moves the later ones, so their distances would be unknown.
    const others = this.placed.filter(
      (each) =>
        (each.target !== target || holdsBody(added.fault)) &&
        !(needsGap(each) && each.target.part.sequence > target.part.sequence),
    )
    const getStart = ({ fault, target }: PlacedFault) => ({ fault, at: target.part.at })
    const isTooClose = (each: PlacedFault) =>
      each.model === model &&
      needsGap(each) &&
      !mayFollow(getStart(each), getStart(added), model.gap)
    if (others.some(isTooClose)) return false
    const count = others.filter((each) => each.model === model).length
    if (count >= faultsMax && !model.settings.delaysManyCalls) return false
    const fitted = fitDelays(model, [...others, added])
    if (fitted === null) return false
    this.placed = sortBy(fitted, (each) => each.target.part.sequence)
    return true
  }
}

function createAction(
  model: ServiceModel,
  kind: 'drop' | 'delay',
  { call, phase, part }: Transfer,
  duration: Micros = 0,
): CallAction | null {
  return part.followsEndOfFaults
    ? null
    : model.createAction(call, { kind, phase, target: 'to', duration })
}

/** Shortens the longest delay until the sum is allowed. Returns `null` if that is impossible. */
function fitDelays(model: ServiceModel, placed: PlacedFault[]): PlacedFault[] | null {
  const excess = -getTimeLeft(model, placed)
  if (excess <= 0) return placed
  const longest = sortBy(
    placed.filter((each) => each.model === model),
    getDuration,
  ).at(-1)!
  const by = getDuration(longest) - excess
  if (by < Math.max(1, model.settings.lastFor[0]) || placed.some(needsGap)) return null
  const action = { ...longest.fault.action, type: 'hold', by } as const
  const shortened: PlacedFault = { ...longest, fault: { ...longest.fault, action } }
  return placed.map((each) => (each === longest ? shortened : each))
}

function getTimeLeft(model: ServiceModel, placed: readonly PlacedFault[]): Micros {
  return (
    model.settings.lastFor[1] -
    sumBy(placed, (each) => (each.model === model ? getDuration(each) : 0))
  )
}

/** `races()` limits only the sum of its delays. */
function needsGap(placed: PlacedFault): boolean {
  return isDelay(placed) && placed.model.gap !== null && !placed.model.settings.delaysManyCalls
}

function isDelay({ fault }: PlacedFault): boolean {
  return fault.action.type === 'hold'
}

function getDuration({ fault }: PlacedFault): Micros {
  return getActionDuration(fault.action)
}
