import { clone } from '../../../../simulator/data/clone.ts'
import { getOrCreate } from '../../../../simulator/data/collections.ts'
import { stateFingerprint } from '../../../../simulator/data/fingerprint.ts'
import { describeLayout } from '../../audit/layouts.ts'
import type { InputLog, LoggedInput } from './input-log.ts'

/**
 * Describes the layouts of generators' logs, for their keys. A replay copies each input separately,
 * so a generator cannot tell whether two inputs share objects. That depends on the thread that
 * logged them, and must not distinguish states. In the canonical form, equal inputs share all their
 * objects, and others share none.
 */
export class LogLayouts {
  /** False in a search that continues a checkpoint whose keys were not canonical. */
  isCanonical = true
  private readonly copiesByText = new Map<string, LoggedInput>()
  private readonly copiesByInput = new WeakMap<LoggedInput, LoggedInput>()

  describe(log: InputLog | undefined): string {
    if (log === undefined || !this.isCanonical) return describeLayout(log)
    return describeLayout({
      ...log,
      consumed: log.consumed.map(([input, now]) => [this.canonicalize(input), now]),
      mailbox: log.mailbox.map((input) => this.canonicalize(input)),
    })
  }

  /** Whether a log has the same key as in checkpoints up to 0.5.0. */
  keepsOlderKey(log: InputLog | undefined): boolean {
    return this.describe(log) === describeLayout(log)
  }

  private canonicalize(input: LoggedInput): LoggedInput {
    if (input.type !== 'deliver') return input
    let copy = this.copiesByInput.get(input)
    if (copy === undefined) {
      const text = stateFingerprint(input, () => 'an input') + describeLayout(input)
      copy = getOrCreate(this.copiesByText, text, () => clone(input))
      this.copiesByInput.set(input, copy)
    }
    return { ...copy }
  }
}
