// The variant of the atomic commit suite that contested runs use. A race with recovery needs a slow
// reply and a lost decision within one transaction, which the fast links of the other profiles
// seldom give. So this is a whole run of the profile `lossy`, in which every link is also slow and
// uneven until the faults end. Its last part lets recovery act on what the race has left.

import { at, degrade } from '../../simulator/faults/fault.ts'
import type { FaultGenerator } from '../../simulator/faults/generator.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { logNormal } from '../../simulator/network/latency.ts'
import { createFaults, delayTimeoutsMax } from './fault-profiles.ts'
import { type ContestedRuns, getEndTime, type Setup, type Variant } from './suite.ts'

const defaultRunCount = 1_000
/** Far above a whole run. Retries may multiply on slow links, which is no failure of safety. */
const eventsMax = 100_000

/** @param build Builds the nodes, and the properties of safety. */
export function createCommitContests(build: (variant: Variant) => Setup): ContestedRuns {
  return {
    createSettings({ delays = true }, sizes) {
      // Without slow links, they would only repeat the profile `lossy`.
      if (!delays) return undefined
      // With few participants, more transactions commit despite the losses, and so reach a race.
      const smallest = Math.min(...sizes)
      return { runs: defaultRunCount, swarm: { servers: [...sizes, smallest, smallest] } }
    },
    build(variant, tolerates) {
      const { profile, servers: targets, timeout, stableAt } = variant
      const settings = { targets, timeout, stableAt, tolerates, survivesMinority: false }
      return {
        ...build(variant),
        faults: [...createFaults(profile, settings), createSlowLinks(timeout)],
        healAt: stableAt,
        until: getEndTime(variant),
        events: eventsMax,
      }
    },
  }
}

/** Each run divides the timeout by one of these, for the median latency. */
const latencyDivisors = [15, 30]
/** With this spread, 9% or 4% of the messages take longer than the timeout. */
const latencySigma = 2

function createSlowLinks(timeout: Micros): FaultGenerator {
  return {
    name: 'contestedLinks',
    kinds: ['degrade'],
    generate(random) {
      const median = Math.ceil(timeout / random.pick(latencyDivisors))
      // A protocol may forget a transaction once none of its messages can still be in flight.
      const max = delayTimeoutsMax * timeout
      return [at(0, degrade({ latency: logNormal({ median, sigma: latencySigma, max }) }))]
    },
  }
}
