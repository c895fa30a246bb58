// When the suites for real code demand that a request settles. By default, only one that has taken
// effect at its server must, in a run without faults: a fault may rightly lose the reply, and a
// follower may ignore a request. With `hangingRequests: false`, every request to a healthy server
// must settle once the faults have ended. With `true`, none has to.

import type { Tolerance } from '../../../protocols/conformance/fault-profiles.ts'
import { findCurrentNode } from '../../../real-code/inline/node/incarnation.ts'
import { markIdleWait } from '../../../real-code/inline/report/idle-wait.ts'
import type { Gap } from '../../../search/campaign/pass-summary.ts'
import { sumBy } from '../../../simulator/data/collections.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import type { SimulatedEnvironment } from '../../../simulator/simulation/loop/simulated-environment.ts'

/** It differs from the property of a stall, so that shrinking keeps them apart. */
export const settlingProperty = 'requests settle'

const countLabel = 'open requests: '

/** Waits for at most `limit` µs, and may return early once the condition holds. */
type Wait = (condition: () => boolean, limit: Micros) => Promise<unknown>

export interface OpenRequest {
  readonly server: string
  /** When a read at its server first showed its effect, in µs. */
  seenAt?: Micros
}

/** The calls of the adapter in one run that have neither returned nor thrown. */
export class OpenRequests<Request extends OpenRequest> {
  /** For each request, oldest first, the incarnation of its server, if that was up at the call. */
  private readonly incarnations = new Map<Request, number | null>()
  private readonly environment = findCurrentNode()!.instance.environment as SimulatedEnvironment
  private readonly tolerates: Tolerance

  constructor(tolerates: Tolerance) {
    this.tolerates = tolerates
  }

  add(request: Request): void {
    const { up, incarnation } = this.getInstance(request)
    this.incarnations.set(request, up ? incarnation : null)
  }

  delete(request: Request): void {
    this.incarnations.delete(request)
  }

  list(): Request[] {
    return [...this.incarnations.keys()]
  }

  /** Whether a visible effect obliges a request to settle. Even the option `network` has faults. */
  areEffectsBinding(): boolean {
    const { faults, dropped, duplicates } = this.environment.control!.counters
    const faultCount = faults.size + dropped.loss + dropped.corrupted + duplicates
    return !this.tolerates.hangingRequests && faultCount === 0
  }

  /**
   * Waits for the requests that must settle, and throws if one does not. Call it after the faults
   * have ended.
   * @param servers Those that have to serve requests, unless they are down or have a permanent fault.
   * @param deadlines In µs: from the read that showed an effect, and from now.
   */
  async requireSettled(
    servers: readonly string[],
    deadlines: { readonly effect: Micros; readonly recovery: Micros },
    wait: Wait,
    createError: (request: Request, advice: string) => Error,
  ): Promise<void> {
    const { environment, incarnations, tolerates } = this
    const start = environment.now
    const findLimit = (request: Request) => {
      if (request.seenAt !== undefined && this.areEffectsBinding())
        return {
          at: request.seenAt + deadlines.effect,
          advice: `The run has no faults, and the request is still open ${formatTime(deadlines.effect)} after that read. If it needs longer, raise the option deadline. If callers must time out by themselves, set tolerates: { hangingRequests: true }.`,
        }
      if (tolerates.hangingRequests === false && this.canSettle(request, servers))
        return {
          at: start + deadlines.recovery,
          advice: `It is still open after ${formatTime(deadlines.recovery)} without new faults. If it needs longer, raise the option deadline. If a server may ignore a request, remove hangingRequests: false from tolerates.`,
        }
      return null
    }
    for (const request of incarnations.keys())
      while (incarnations.has(request)) {
        const limit = findLimit(request)
        if (limit === null) break
        if (environment.now >= limit.at)
          throw markIdleWait(createError(request, limit.advice), start, environment.now)
        await wait(() => !incarnations.has(request), limit.at - environment.now)
      }
  }

  /** Returns a label for the run's `tried`. It has the seed, so that a repeated run counts once. */
  createCountLabel(servers: readonly string[]): string {
    const { length } = this.list().filter((request) => this.canSettle(request, servers))
    return `${countLabel}${length} in ${this.environment.control!.plan.seed}`
  }

  /** A server that has stopped knows nothing of the requests before that. */
  private canSettle(request: Request, servers: readonly string[]): boolean {
    const { id, isHealthy, incarnation } = this.getInstance(request)
    return servers.includes(id) && isHealthy && incarnation === this.incarnations.get(request)
  }

  private getInstance({ server }: Request): NodeInstance {
    return this.environment.control!.instances.find(({ id }) => id === server)!
  }
}

/** For a pass: the requests that were open at the end of their runs, and may only be slow. */
export function listOpenRequests(tried: ReadonlySet<string>, tolerates: Tolerance): Gap[] {
  const labels = [...tried].filter((label) => label.startsWith(countLabel))
  const count = sumBy(labels, (label) => Number.parseInt(label.slice(countLabel.length), 10))
  const text = `${pluralize(count, 'request')} that healthy servers had not answered when a run ended`
  const advice =
    tolerates.hangingRequests === false ? undefined : 'set tolerates.hangingRequests to false'
  return count === 0 ? [] : [{ type: 'unchecked', text, advice }]
}
