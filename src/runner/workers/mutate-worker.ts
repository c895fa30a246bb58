import { Adversary } from '../../explore/adversary/adversary.ts'
import { gamesToPlay } from '../../explore/adversary/games-to-play.ts'
import { planOf } from '../../simulation/plan.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { simulate } from '../../simulation/simulate.ts'
import type { Run } from '../../simulation/simulation.ts'
import type { SeedRange } from '../campaign/seed-range.ts'
import { Switch } from '../mutation/mutant-switch.ts'
import { restartableCode } from '../mutation/restartable-code.ts'
import type { Betrayal, Fate, Original, Outset, Trial } from '../mutation/trial.ts'
import { beginTask } from '../threads/thread-pool.ts'
import { pulseLayout } from '../threads/watchdog.ts'

interface CodeTask {
  /** The module with the scenarios and all mutants. */
  readonly code: string
  readonly mutants: number
  /** Where the worker shows that it is alive. */
  readonly pulse: SharedArrayBuffer
}

/** To run a scenario as it is written. */
export interface OriginalTask extends CodeTask {
  readonly scenario: number
  readonly seeds: SeedRange
  readonly plays: boolean
}

/** To run a mutant until it is given away. */
export interface MutantTask extends CodeTask {
  readonly mutant: number
  /** The trials in which its code is run, with the hashes of the original. */
  readonly trials: readonly (Trial & { readonly hash: string })[]
  /** What these trials must show, by the names of properties and their scenarios. */
  readonly mustShow: readonly (Trial & { readonly name: string })[]
}

/** Runs a scenario as it is written, or a mutant, in a worker thread. */
export default async function work(task: OriginalTask | MutantTask): Promise<Outset | Fate> {
  beginTask(task.pulse)
  const laboratory = await laboratoryOf(task)
  const vitals = new Int32Array(task.pulse)
  return 'mutant' in task ? laboratory.fateOf(task, vitals) : laboratory.outsetOf(task, vitals)
}

let known: {
  readonly code: string
  readonly begin: Awaited<ReturnType<typeof restartableCode>>
  readonly mutant: Switch
} | null = null

/** A laboratory to which nothing has happened yet. */
async function laboratoryOf({ code, mutants }: CodeTask): Promise<Laboratory> {
  if (known?.code !== code) known = { code, begin: await restartableCode(code), mutant: new Switch(mutants) }
  const { scenarios } = await known.begin()
  return new Laboratory(scenarios as readonly Scenario[], known.mutant)
}

/** Where the scenarios are run, with a mutant or without. */
class Laboratory {
  private readonly scenarios: readonly Scenario[]
  private readonly adversaries: Adversary[] = []
  private readonly mutant: Switch

  constructor(scenarios: readonly Scenario[], mutant: Switch) {
    this.scenarios = scenarios.map((scenario) => mutant.watching(scenario))
    this.mutant = mutant
  }

  /** What the seeds come to, and the games that they have earned. */
  outsetOf({ scenario, seeds, plays }: OriginalTask, vitals: Int32Array): Outset {
    const originals: Original[] = []
    const tally = { seeds: 0, events: 0, games: 0, eventsOfGames: 0 }
    const attempt = (trial: Trial): Betrayal | null => {
      this.mutant.reached.fill(0)
      const outcome = this.outcomeOf(trial, vitals)
      if (outcome.by !== null) return { ...trial, by: outcome.by }
      if (trial.type === 'seed') {
        tally.seeds++
        tally.events += outcome.events
      } else {
        tally.games++
        tally.eventsOfGames += outcome.events
      }
      const { hash, shows } = outcome
      originals.push({ ...trial, hash, shows, reached: this.mutant.reached.slice() })
      return null
    }
    this.mutant.on = 0
    for (let number = seeds.first; number <= seeds.last; number++) {
      const betrayal = attempt({ scenario, type: 'seed', number })
      if (betrayal !== null) return { originals, betrayal }
    }
    const games = () => (plays ? gamesToPlay(this.scenarios[scenario]!, tally) : 0)
    for (let left = games(); left > 0; left = games())
      for (; left > 0; left--) {
        const betrayal = attempt({ scenario, type: 'game', number: seeds.first + tally.games })
        if (betrayal !== null) return { originals, betrayal }
      }
    return { originals, betrayal: null }
  }

  fateOf({ mutant, trials, mustShow }: MutantTask, vitals: Int32Array): Fate {
    this.mutant.on = mutant
    let differed = false
    const shown = new Set<string>()
    for (const { hash, ...trial } of trials) {
      const { by, ...outcome } = this.outcomeOf(trial, vitals)
      if (by !== null) return { type: 'killed', betrayal: { ...trial, by } }
      if (outcome.hash !== hash) differed = true
      for (const name of outcome.shows) shown.add(`${trial.scenario} ${name}`)
    }
    const missing = mustShow.find(({ scenario, name }) => !shown.has(`${scenario} ${name}`))
    if (missing === undefined) return { type: 'lived', differed }
    const { name, ...trial } = missing
    return { type: 'killed', betrayal: { ...trial, by: `no run shows ${name} any more` } }
  }

  private outcomeOf({ scenario: index, type, number }: Trial, vitals: Int32Array): Outcome {
    vitals[pulseLayout.runsAt]!++
    const scenario = this.scenarios[index]!
    try {
      if (type === 'game') {
        this.adversaries[index] ??= new Adversary(scenario)
        const { events, won } = this.adversaries[index].play(number, { vitals })
        return won === null ? { events, hash: `${events}`, shows: [], by: null } : outcomeOfRun(scenario, won)
      }
      const plan = planOf(scenario, number)
      return outcomeOfRun(
        scenario,
        simulate(scenario, { plan, vitals, messages: 'trusted', deepHash: 'exact' }),
      )
    } catch (error) {
      // A run that cannot go on: time stands still, or a node writes to one that there is not.
      const by = error instanceof Error ? error.message : String(error)
      return { events: 0, hash: '', shows: [], by }
    }
  }
}

interface Outcome {
  readonly events: number
  readonly hash: string
  readonly shows: readonly string[]
  /** What is wrong; `null` if nothing is. */
  readonly by: string | null
}

function outcomeOfRun({ violates }: Scenario, run: Run): Outcome {
  const { events, hash, verdict, violations, properties } = run
  const declared = new Set(violates.map(({ name }) => name))
  const wrong = violations.find(({ property }) => !declared.has(property))
  const by = wrong?.property ?? (verdict === 'undecided' ? 'it is not decided within its limits' : null)
  const reached = properties.filter(({ type, exercised }) => type === 'sometimes' && exercised > 0)
  const shows = [...violations.map(({ property }) => property), ...reached.map(({ name }) => name)]
  return { events, hash, shows, by }
}
