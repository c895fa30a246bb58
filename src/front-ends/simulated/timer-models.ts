// Learns how async code computes its random delays, such as `150 + Math.random() * 150`. Sample runs
// pair the delay of each timer with the random number before it. The pairs of one callback that lie on
// a line give a model. A callback may have several, as for the rounds of a backoff.
//
// A shortened plan holds only random numbers, from which the user's code computes each delay again. So
// a wrong model costs a trial, and cannot yield an impossible run.

import { recordSteps } from '../../failures/steps/record-steps.ts'
import { attemptTrial } from '../../failures/trials/trial-runner.ts'
import { getOrCreate, sumBy } from '../../simulator/data/collections.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { DelayModel } from '../../simulator/node/timer-identity.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'

interface Sample {
  /** The result of `Math.random()`. */
  readonly random: number
  readonly delay: Micros
}

const wordCount = 2 ** 32
/** Node.js rounds each delay down to this. */
const resolution = ms(1)
/** A line needs so many different delays, and this share of the samples that are on no other. */
const support = { delaysMin: 5, share: 1 / 3 }
const samplesMax = 60
const faultlessRuns = 3

export class TimerModels {
  /** By name and word; `null` outside the sample runs. */
  private samples: Map<string, Map<number, Sample>> | null = null
  private readonly lines = new Map<string, DelayLine[]>()

  /** Replaces the models by those from a plan's run, and from some like it without faults. */
  learn(scenario: Scenario, plan: Plan): void {
    const { seed, operations, parameters } = plan
    const faultless = { faults: [], conditions: [], operations, ...(parameters && { parameters }) }
    const samples = new Map<string, Map<number, Sample>>()
    this.lines.clear()
    this.samples = samples
    try {
      for (let index = 0; index < faultlessRuns; index++)
        attemptTrial(() => recordSteps(scenario, { ...faultless, seed: `${seed}/timers/${index}` }))
      attemptTrial(() => recordSteps(scenario, plan))
    } finally {
      this.samples = null
    }
    for (const [name, byWord] of samples) this.lines.set(name, findLines([...byWord.values()]))
  }

  /** Notes a timer that is being set, and returns its model if exactly one explains its delay. */
  observe(name: string, word: number, delay: Micros): DelayModel | undefined {
    const sample = { random: toFraction(word), delay }
    const known = this.samples && getOrCreate(this.samples, name, () => new Map<number, Sample>())
    if (known && known.size < samplesMax) known.set(word, sample)
    const [line, rival] = this.lines.get(name)?.filter((each) => each.contains(sample)) ?? []
    return rival === undefined ? line : undefined
  }
}

/** The least-squares line through some samples. It claims no delay outside their range. */
class DelayLine implements DelayModel {
  readonly resolution = resolution
  readonly delayMin: Micros
  readonly delayMax: Micros
  private readonly slope: number
  private readonly intercept: number

  constructor(samples: readonly Sample[]) {
    const meanRandom = sumBy(samples, ({ random }) => random) / samples.length
    const meanDelay = sumBy(samples, ({ delay }) => delay) / samples.length
    this.slope =
      sumBy(samples, ({ random, delay }) => (random - meanRandom) * (delay - meanDelay)) /
      sumBy(samples, ({ random }) => (random - meanRandom) * (random - meanRandom))
    this.intercept = meanDelay - this.slope * meanRandom
    this.delayMin = Math.min(...samples.map(({ delay }) => delay))
    this.delayMax = Math.max(...samples.map(({ delay }) => delay))
  }

  contains({ random, delay }: Sample): boolean {
    return Math.abs(this.intercept + this.slope * random - delay) <= resolution
  }

  redraw(word: number, delay: Micros): number {
    // Changed code may make ids from these numbers, so equal delays must not get equal ones.
    const offset = ((toFraction(word) - 0.5) * resolution) / 4
    const random = (delay + offset - this.intercept) / this.slope
    return random >= 0 && random < 1 ? (random * wordCount) | 0 : word
  }
}

function toFraction(word: number): number {
  return (word >>> 0) / wordCount
}

/** Takes the line through two samples that has the most others on it, and repeats that for the rest. */
function findLines(samples: readonly Sample[]): DelayLine[] {
  let best: Sample[] = []
  for (const [index, first] of samples.entries())
    for (const second of samples.slice(index + 1)) {
      const line = new DelayLine([first, second])
      const members = samples.filter((sample) => line.contains(sample))
      if (members.length > best.length) best = members
    }
  if (best.length < Math.max(support.delaysMin, support.share * samples.length)) return []
  const others = findLines(samples.filter((sample) => !best.includes(sample)))
  const isRandom = new Set(best.map(({ delay }) => delay)).size >= support.delaysMin
  return isRandom ? [new DelayLine(best), ...others] : others
}
