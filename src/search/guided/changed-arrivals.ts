import { getOrCreate } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import {
  formatPinKey,
  type Pin,
  type SentMessage,
  toPin,
} from '../../simulator/simulation/transport/pinned-network.ts'

/** The nth message on the link between two nodes, given by their indexes. */
interface MessageKey {
  readonly from: number
  readonly to: number
  readonly nth: number
}

interface Change {
  /** The delay of each copy in µs, as chosen when it was sent; `null` if the network chose. */
  readonly delays: readonly Micros[] | null
  /** The times in µs of the arrivals that were added later. */
  readonly lateArrivals: Micros[]
}

/**
 * Records the messages whose delivery a guided run (one that observes the nodes and aims faults)
 * changed, so that a replay can reproduce their arrival times.
 */
export class ChangedArrivals {
  private readonly changes = new Map<string, Change>()
  private readonly isRecorded: boolean

  /** @param isRecorded False if the run will not be replayed, which saves the work. */
  constructor(isRecorded: boolean) {
    this.isRecorded = isRecorded
  }

  /** Notes the delays in µs that the run chose for a message when it was sent. */
  decide(message: MessageKey, delays: readonly Micros[]): void {
    if (this.isRecorded) this.changes.set(formatPinKey(message), { delays, lateArrivals: [] })
  }

  /** Notes a further arrival of a message that was sent earlier. */
  add(message: MessageKey, arrival: Micros): void {
    if (!this.isRecorded) return
    const key = formatPinKey(message)
    const change = getOrCreate(this.changes, key, () => ({ delays: null, lateArrivals: [] }))
    change.lateArrivals.push(arrival)
  }

  /**
   * Returns the pins (fixed arrival times for individual messages) that reproduce these arrivals.
   */
  toPins(sent: readonly SentMessage[], nodes: readonly string[]): Pin[] {
    return sent.flatMap((message) => {
      const { from, to, nth, at, arrivals } = message
      const change = this.changes.get(
        formatPinKey({ from: nodes.indexOf(from), to: nodes.indexOf(to), nth }),
      )
      if (change === undefined) return []
      const lateDelays = change.lateArrivals.map((time) => time - at)
      return { ...toPin(message), arrivals: [...(change.delays ?? arrivals), ...lateDelays] }
    })
  }
}
