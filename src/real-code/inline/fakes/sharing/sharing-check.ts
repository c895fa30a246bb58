// Tracks whether the service's code or a fake's is running, for the `SharedValues` of all fakes.

import type { SharedValues, Side } from './shared-values.ts'

export class SharingCheck {
  readonly fakes: SharedValues[] = []
  private side: Side = 'service'

  compare(side = this.side): void {
    for (const fake of this.fakes) fake.compare(side)
  }

  /** @param isFakesWork Whether the result shows that the code worked for the fake after all. */
  runAs<Result>(side: Side, work: () => Result, isFakesWork?: (result: Result) => boolean): Result {
    const outer = this.side
    this.compare()
    this.side = side
    try {
      const result = work()
      if (isFakesWork?.(result)) this.side = 'fake'
      return result
    } finally {
      this.compare()
      this.side = outer
    }
  }

  /** Returns the function to call when a request with these values arrives. */
  prepareDelivery(values: readonly object[], recipient: SharedValues): () => void {
    const deliveries = this.fakes.map((fake) => fake.prepareDelivery(values, fake === recipient))
    return () => {
      for (const deliver of deliveries) deliver()
    }
  }
}
