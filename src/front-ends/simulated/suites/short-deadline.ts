import type { Micros } from '../../../simulator/kernel/time.ts'

const shortTimeouts = 5

/** Shortens a suite's option `deadline` while the shrinker asks for that. Times are in µs. */
export class ShortDeadline {
  private isActive = false
  private readonly saving: Micros

  constructor(deadline: Micros, timeout: Micros) {
    this.saving = Math.max(0, deadline - shortTimeouts * timeout)
  }

  /** The scenario's `withShortDeadline`. */
  readonly activate = <Result>(body: () => Result): Result => {
    this.isActive = true
    try {
      return body()
    } finally {
      this.isActive = false
    }
  }

  /** Returns the settings for a run that starts now. */
  apply<Settings extends { readonly deadline: Micros }>(settings: Settings): Settings {
    return this.isActive ? { ...settings, deadline: settings.deadline - this.saving } : settings
  }
}
