import type { Micros } from '../../kernel/time.ts'
import { type Pin, type SentMessage, toPin } from '../../simulation/transport/pinned-network.ts'

/** The nth message on the link between two nodes, given by their indexes. */
interface MessageKey {
  readonly from: number
  readonly to: number
  readonly nth: number
}

/**
 * Records the messages that a guided (adversarial) run withheld or delivered late, so that a plan
 * can reproduce their arrival times.
 */
export class ChangedArrivals {
  /** The times of the late arrivals of each message in µs. */
  private readonly lateArrivalTimes = new Map<string, Micros[]>()

  withhold(message: MessageKey): void {
    this.lateArrivalTimes.set(formatKey(message), [])
  }

  add(message: MessageKey, arrival: Micros): void {
    const key = formatKey(message)
    this.lateArrivalTimes.set(key, [...(this.lateArrivalTimes.get(key) ?? []), arrival])
  }

  arrivesLate(message: MessageKey): boolean {
    return (this.lateArrivalTimes.get(formatKey(message))?.length ?? 0) > 0
  }

  /**
   * Returns the pins (fixed arrival times for individual messages) that reproduce these arrivals.
   */
  toPins(sent: readonly SentMessage[], nodes: readonly string[]): Pin[] {
    return sent.flatMap((message) => {
      const { from, to, nth, at, arrivals } = message
      const late = this.lateArrivalTimes.get(
        formatKey({ from: nodes.indexOf(from), to: nodes.indexOf(to), nth }),
      )
      if (late === undefined) return []
      return { ...toPin(message), arrivals: [...arrivals, ...late.map((time) => time - at)] }
    })
  }
}

function formatKey({ from, to, nth }: MessageKey): string {
  return `${from}>${to}>${nth}`
}
