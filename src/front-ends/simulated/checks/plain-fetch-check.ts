// Decides when a suite's client may use `fetchPlainly`. The real `fetch` defines each run, so it
// executes the saved failures, the first run, and everything from the first failure on. Those two
// runs are executed both ways. If they differ, the test starts again with the real `fetch` alone.

import type { FakeDiscoveries } from '../../../real-code/inline/fakes/fake-discoveries.ts'
import type { PlainFetchPolicy } from '../../../real-code/inline/run/run-state.ts'
import type { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { isSameRun } from './determinism-check.ts'

const discovery = 'a client that needs the real fetch'

export class PlainFetchCheck implements PlainFetchPolicy {
  /** `unused` until the client makes a plain request, and then `untried` until the comparison. */
  private status: 'unused' | 'untried' | 'on' | 'off'
  private readonly discoveries: FakeDiscoveries

  constructor(discoveries: FakeDiscoveries) {
    this.discoveries = discoveries
    this.status = discoveries.has(discovery) ? 'off' : 'unused'
  }

  admitRequest(): boolean {
    if (this.status === 'unused') this.status = 'untried'
    return this.status === 'on'
  }

  abandon(): UsageError {
    this.discoveries.add(discovery)
    return this.discoveries.requestRestart(discovery)
  }

  /**
   * Takes each run, and repeats the first one and the first failing one with the other `fetch`.
   * @throws the error that restarts the test, if the run depends on the kind of `fetch`.
   */
  compare(run: Run, repeat: () => Run): void {
    const hasPassed = run.verdict === 'passed'
    const wasOn = this.status === 'on'
    if (!hasPassed) this.status = 'off'
    else if (this.status === 'untried') this.status = 'on'
    if (wasOn !== (this.status === 'on') && !isSameRun(run, repeat())) throw this.abandon()
  }
}
