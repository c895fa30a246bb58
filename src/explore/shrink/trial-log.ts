/**
 * Logs trial results in order. The shrinker is deterministic, so restarting it against this log
 * fast-forwards to where it was interrupted without rerunning any trial.
 */
export class TrialLog {
  private readonly results: unknown[] = []
  private next = 0

  get hasCachedResult(): boolean {
    return this.next < this.results.length
  }

  rewind(): void {
    this.next = 0
  }

  /** Returns the next logged result, or computes and logs it. */
  replayOrCompute<Result>(compute: () => Result): Result {
    if (!this.hasCachedResult) this.results.push(compute())
    return this.results[this.next++] as Result
  }
}
