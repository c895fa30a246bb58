import type { Diagram } from '../../../failures/diagram/diagram.ts'
import type { PlaySession } from '../../../failures/recording/play-session.ts'
import { PlayableScenario } from '../../../failures/recording/playable-scenario.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { formatTime, type Micros, seconds } from '../../../simulator/kernel/time.ts'
import * as is from '../../../simulator/options/checks.ts'
import { planOf } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { type FigureOptions, figureColours } from './figure-options.ts'
import {
  createDiagram,
  createHistory,
  createTable,
  type FigureHistory,
  type FigureTable,
  listProperties,
  type PropertyStatus,
  type RecordedFigure,
} from './figure-views.ts'

const STATE_LENGTH_MAX = 300

/** Everything that a page or a check needs of the engine to run a figure. */
export class PlayableFigure {
  readonly options: FigureOptions
  readonly scenario: Scenario
  readonly playable: PlayableScenario
  /** A run ends before this time, so a longer timer fires only on demand. */
  readonly timeLimit: Micros = seconds(60)

  constructor(options: FigureOptions) {
    const { scenario, offers = () => [] } = options
    this.options = options
    this.scenario = scenario
    const lecture = { name: scenario.title, introduction: '', offers, stories: [] }
    this.playable = new PlayableScenario(scenario, lecture, { engine: '', scenario: lecture.name })
  }

  /** Returns a new session in which the first `stepCount` steps have been played. */
  start(stepCount = 0): PlaySession {
    const { seed = 1, steps } = this.options
    const session = this.playable.start({ seed: String(seed), plan: planOf(this.scenario, seed) })
    for (const { script } of steps.slice(0, stepCount)) {
      session.script = script
      this.finishScript(session)
    }
    return session
  }

  /**
   * Plays the rest of a session's script, past any violation.
   * @throws UsageError if an action is impossible or a condition is never met.
   */
  finishScript(session: PlaySession): void {
    while (session.script.length > 0)
      if (session.advance(this.timeLimit - 1))
        throw new UsageError(
          `The script still waits after ${formatTime(this.timeLimit)}, for ${session.script[0]}.`,
        )
  }

  createDiagram(session: PlaySession): Diagram {
    return createDiagram(this.options, session)
  }

  createTable(session: PlaySession): FigureTable {
    return createTable(this.options, session)
  }

  createHistory(session: PlaySession): FigureHistory {
    return createHistory(this.options, session)
  }

  listProperties(session: PlaySession): PropertyStatus[] {
    return listProperties(session)
  }

  record(): RecordedFigure {
    const frames = this.options.steps.map(({ text }, index) => {
      const session = this.start(index + 1)
      const [diagram, table] = [this.createDiagram(session), this.createTable(session)]
      const history = this.options.operations && this.createHistory(session)
      return {
        text,
        diagram,
        table,
        ...(history && { history }),
        properties: listProperties(session),
      }
    })
    return { frames }
  }

  /** Returns the first way in which the run differs from the steps' claims; `null` if none. */
  check(): string | null {
    const session = this.start()
    for (const [index, { script, shows, violates = [] }] of this.options.steps.entries())
      try {
        const known = session.violations.map(({ property }) => property)
        session.script = script
        this.finishScript(session)
        // What fails at the start counts for the first step.
        const found = session.violations.filter(
          ({ property }) => index === 0 || !known.includes(property),
        )
        for (const { property, message } of found)
          is.ensure(violates.includes(property), `'${property}' fails unexpectedly: ${message}`)
        for (const name of violates)
          is.ensure(
            found.some(({ property }) => property === name),
            `'${name}' does not first fail here.`,
          )
        is.ensure(!shows || shows(session.run.simulation.states), '`shows` is false.')
        this.checkDrawing(session)
      } catch (error) {
        const states = session.run
          .listNodes()
          .map(({ id, state }) => `\n  ${id} ${shortJson(state, STATE_LENGTH_MAX)}`)
        return `step ${index + 1}, at ${formatTime(session.now)}: ${(error as Error).message}${states.join('')}`
      }
    return null
  }

  /** Calls the author's functions as the page does, so that their errors show before it is built. */
  private checkDrawing(session: PlaySession): void {
    const { describeNode, describeMessage, describeCluster } = this.options
    const checkColour = is.optional(is.oneOf(figureColours))
    for (const { id, state } of session.run.listNodes())
      checkColour(describeNode?.(state, id).colour, `the colour of ${id}`)
    for (const { sent } of session.run.listFlights())
      checkColour(describeMessage?.(sent.message).colour, `the colour of ${sent.message.type}`)
    for (const { label, colour } of describeCluster?.(session.run.simulation.states) ?? [])
      checkColour(colour, `the colour of '${label}'`)
    for (const { label, start, end, colour } of this.createHistory(session).bars) {
      checkColour(colour, `the colour of '${label}'`)
      is.ensure(
        start <= (end ?? start),
        `Expected the operation '${label}' to have a start in µs, and an end that is null or no earlier, got ${start} and ${end}.`,
      )
    }
    this.createTable(session)
    this.playable.listOffers(session)
  }
}
