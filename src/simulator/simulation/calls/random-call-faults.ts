// Chooses the faults of one seed of `serviceFaults()`, as the calls are made. The nth call of a name
// is hit with a probability proportional to 1/n, so a poller does not take the faults from the rare
// calls. Each choice is recorded as a fault at a named call, and a plan of those gives the same run.
// A dense run hits every call at one high rate, since a long list repeats the same few names.

import { atCall, getActionSpan, isNodeAction } from '../../faults/call-fault.ts'
import type { CallAction, CallPhase, TimedFault } from '../../faults/fault.ts'
import { drawLogUniform } from '../../faults/generator.ts'
import type { CallFaultKind } from '../../faults/service-faults.ts'
import type { Random } from '../../kernel/random.ts'
import { type Micros, ms, seconds } from '../../kernel/time.ts'
import type { Call } from '../../trace/calls/call.ts'
import type { CallFaults } from './call-faults.ts'
import type { CallListener } from './call-tracker.ts'
import { type FailureMode, serviceKinds } from './service-kinds.ts'
import type { ServiceModel } from './service-model.ts'

/** The most faults that `serviceFaults()` places in one run. */
export const faultsMax = 6
/** The range of `rarity`. */
const rarities = [3, 63] as const
/** The same in a dense run. At the lower rates, the faults reach the end of a long list. */
const denseRarities = [4, 31] as const
/** In some seeds, each of the first few messages after a fault is hit once in `burstRarity`. */
const burstLength = 8
const burstRarity = 4
/** A fault may also follow its call by this much, and so hit a node that works or is idle. */
const delays = [ms(1), seconds(4)] as const

export class RandomCallFaults implements CallListener {
  private readonly model: ServiceModel
  private readonly random: Random
  private readonly faults: CallFaults
  private readonly chosen: TimedFault[]
  /** This seed's kinds. The others are used only at a call to which none of these applies. */
  private readonly preferredKinds: readonly CallFaultKind[]
  /** The first call of a name is hit once in this many times. */
  private readonly rarity: number
  /** The longest duration in this seed, in µs. */
  private readonly timeScale: Micros
  private readonly hasBursts: boolean
  private readonly isDense: boolean
  private faultsLeft: number
  private burstLeft = 0
  /** Until when, in µs, no fault with a duration may begin, and none that affects a whole node. */
  private busyUntil: Micros = -1
  private nodeBusyUntil: Micros = -1

  /** @param chosen Receives the faults. */
  constructor(
    model: ServiceModel,
    random: Random,
    faults: CallFaults,
    chosen: TimedFault[],
    isDense: boolean,
  ) {
    const { kinds, lastFor } = model.settings
    this.model = model
    this.random = random
    this.faults = faults
    this.chosen = chosen
    this.preferredKinds = random.sample(kinds, drawLogUniform(random, 1, kinds.length))
    this.isDense = isDense
    const [rarityMin, rarityMax] = isDense ? denseRarities : rarities
    this.rarity = drawLogUniform(random, rarityMin, rarityMax)
    // The larger of two draws, because most timers of real code take seconds.
    const drawScale = () => drawLogUniform(random, Math.max(1, lastFor[0]), Math.max(1, lastFor[1]))
    this.timeScale = Math.max(drawScale(), drawScale())
    this.hasBursts = !isDense && random.chance(1, 2)
    this.faultsLeft = isDense ? faultsMax : random.int(1, faultsMax)
  }

  onCall(call: Call, phase: CallPhase): void {
    const { model, random } = this
    model.observe(call)
    if (this.faultsLeft === 0 || !this.faults.isActive) return
    const usualRarity = this.rarity * (this.isDense ? 1 : call.nth) * (call.isHandshake ? 2 : 1)
    if (!random.chance(1, this.burstLeft-- > 0 ? burstRarity : usualRarity)) return
    for (const kinds of [this.preferredKinds, model.settings.kinds])
      for (const kind of random.sample(kinds, kinds.length)) {
        const mode = this.drawMode(kind, phase)
        const action = model.createAction(call, mode)
        if (action !== null && this.tryInject(call, mode, action)) return
      }
  }

  private drawMode(kind: CallFaultKind, phase: CallPhase): FailureMode {
    const { random, timeScale } = this
    const isDelayed = serviceKinds[kind].scope !== 'message' && random.chance(1, 2)
    return {
      kind,
      phase,
      target: random.chance(1, 2) ? 'from' : 'to',
      duration: random.int(Math.ceil(timeScale / 2), timeScale),
      after: isDelayed ? drawLogUniform(random, ...delays) : 0,
      truncates: kind === 'close' && !isDelayed && random.chance(1, 2),
      throttles: kind === 'error-reply' && random.chance(1, 2),
    }
  }

  /** Returns false if the action would take a second node out of service, or come too soon. */
  private tryInject(call: Call, { phase, after = 0 }: FailureMode, action: CallAction): boolean {
    const start = call[phase]!.at + after
    if (isNodeAction(action) && start <= this.nodeBusyUntil) return false
    const end = start + getActionSpan(action)
    if (end > start && this.model.gap !== null) {
      if (start <= this.busyUntil) return false
      this.busyUntil = end + this.model.gap
    }
    if (isNodeAction(action)) this.nodeBusyUntil = end
    const entry = atCall(call, phase, action, after)
    this.chosen.push(entry)
    this.faults.fire(entry.fault, call)
    this.faultsLeft--
    this.burstLeft = this.hasBursts ? burstLength : 0
    return true
  }
}
