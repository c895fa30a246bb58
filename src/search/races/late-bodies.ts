// Chooses the race runs in which other calls arrive between the headers and the body of an HTTP
// request. Each adds that delay to a run that the search has kept. They are a small sample, on which
// the search does not build, so they leave the sequence of its other runs as it is.

import { increment } from '../../simulator/data/collections.ts'
import { Random } from '../../simulator/kernel/random.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import { addCallFaults } from '../runs/base-plan.ts'
import { getLayer } from '../systematic/call-sites.ts'
import { applyChange, drawMargin, type ParentRun } from './changes.ts'
import { ConflictIndex } from './conflict-index.ts'
import type { FaultSet } from './fault-set.ts'
import type { Transfer } from './transfers.ts'

/**
 * In the order of preference. `stall` holds the first body for long, so that all later calls overtake
 * it. `reversal` does so for the second, and delays the first call until after those headers. `brief`
 * releases the first body soon after the second call has arrived, while its handler is still at work.
 */
const variants = ['stall', 'reversal', 'brief'] as const

/** `first` and `second` are concurrent, and arrive at one node in this order. */
interface Candidate {
  readonly parent: ParentRun
  readonly first: Transfer
  readonly second: Transfer
  readonly variant: (typeof variants)[number]
  /** The lowest is tried first. Every site gets every variant before any gets one twice. */
  readonly rank: number
}

export class LateBodies {
  private readonly candidates: Candidate[] = []
  private readonly known = new Set<string>()
  /** By variant and site. */
  private readonly counts = new Map<string, number>()

  get isEmpty(): boolean {
    return this.candidates.length === 0
  }

  add(parent: ParentRun): void {
    const hasRaces = parent.faults.models.some(({ settings }) => settings.delaysManyCalls)
    if (!hasRaces || !parent.arrived.some(hasBody)) return
    const transfers = parent.arrived.filter(({ call }) => getLayer(call) === 0)
    const index = new ConflictIndex(transfers)
    for (const first of transfers)
      for (const second of index.listRivals(first)) {
        if (second.arrivedAt - first.arrivedAt >= parent.faults.delayMax) break
        for (const [position, variant] of variants.entries()) {
          const [late, other] = variant === 'reversal' ? [second, first] : [first, second]
          const key = `${variant} ${late.contents} ${variant === 'stall' ? '' : other.contents}`
          if (!hasBody(late) || this.known.has(key)) continue
          this.known.add(key)
          const rank =
            increment(this.counts, `${variant} ${late.site}`) * variants.length + position
          this.candidates.push({ parent, first, second, variant, rank })
        }
      }
  }

  /** Returns the plans of up to `count` further runs. */
  take(count: number): Plan[] {
    const plans: Plan[] = []
    if (count > 0) this.candidates.sort((a, b) => a.rank - b.rank)
    while (plans.length < count && this.candidates.length > 0) {
      const candidate = this.candidates.shift()!
      const faults = placeFaults(candidate)?.placed.map(({ fault }) => fault)
      if (faults) plans.push(addCallFaults(candidate.parent.base, faults))
    }
    return plans
  }
}

/** Returns `null` if the test does not allow the faults. */
function placeFaults({ parent, first, second, variant, rank }: Candidate): FaultSet | null {
  const random = new Random(`${parent.base.seed}/body/${rank}`)
  if (variant === 'reversal') {
    const change = { parent, kind: 'conflict', target: first, rival: second } as const
    const faults = applyChange(change, true, random)
    return faults?.holdBody(second) ? faults : null
  }
  const faults = parent.faults.copyUpTo(second.part.at > first.part.at ? second : first)
  const by = second.arrivedAt - first.arrivedAt + drawMargin(first, second, random)
  return faults.holdBody(first, variant === 'brief' ? by : undefined) ? faults : null
}

function hasBody({ phase, call }: Transfer): boolean {
  return phase === 'request' && call.hasBody === true
}
