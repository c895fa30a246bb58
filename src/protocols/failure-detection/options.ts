import { type Micros, ms, seconds } from '../../kernel/time.ts'
import type { Delay, NodeId } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import { type SwimBug, selectRules, swimBugs } from './bugs.ts'
import type { Rules } from './rules.ts'

/** How a member is set up that watches others by SWIM; all of it optional. */
export interface SwimOptions {
  /** How often a member asks another one, µs; 1 s unless told. */
  readonly period?: Micros
  /** After how long without an answer others are to ask, µs; half a period unless told. */
  readonly timeout?: Micros
  /** How many others are to ask; 3 unless told. */
  readonly helpers?: number
  /**
   * For how many periods a suspect can refute the suspicion; with 0 who does not answer is faulty at once. Unless told, 4 for
   * every digit of the number of members.
   */
  readonly suspicion?: number
  /**
   * Whether a member that hears nothing doubts itself first, more witnesses shorten a suspicion, and suspects hear of it at once;
   * not so unless told.
   */
  readonly lifeguard?: boolean
  /**
   * How often a member exchanges its whole list with another one, and once as it starts, µs; more rarely beyond 32 members.
   * Never unless told; memberlist has 30 s.
   */
  readonly pushPullEvery?: Micros
  /** When a member asks for the first time after its start, µs; at any moment of the first period unless told. */
  readonly firstAfter?: Delay
  /** A node that is to hear whom this one suspects by itself, such as a `detectorTrial`. */
  readonly reportTo?: NodeId
  /** A planted bug, by its name in `swimBugs`. */
  readonly bug?: SwimBug
}

export interface SwimSettings {
  readonly period: Micros
  readonly timeout: Micros
  readonly helpers: number
  readonly suspicion: number | null
  readonly lifeguard: boolean
  readonly pushPullEvery: Micros | null
  readonly firstAfter: Delay
  readonly reportTo: NodeId | null
  readonly rules: Rules
}

const checkOptions = is.options<SwimOptions>({
  period: is.time(undefined, ms(1)),
  timeout: is.time(),
  helpers: is.integer(undefined, 0),
  suspicion: is.integer(undefined, 0),
  lifeguard: is.boolean(),
  pushPullEvery: is.time(),
  firstAfter: is.either(Array.isArray, is.range(undefined, 0), is.time(undefined, 0)),
  reportTo: is.name(),
  bug: is.oneOf(Object.keys(swimBugs)),
})

/** Validates the options and fills in the defaults. @throws UsageError for invalid options. */
export function resolveSwimOptions(options: SwimOptions): SwimSettings {
  const { period = seconds(1) } = checkOptions(options, 'swim()')
  const settings: SwimSettings = {
    period,
    timeout: options.timeout ?? Math.floor(period / 2),
    helpers: options.helpers ?? 3,
    suspicion: options.suspicion ?? null,
    lifeguard: options.lifeguard ?? false,
    pushPullEvery: options.pushPullEvery ?? null,
    firstAfter: options.firstAfter ?? [0, period],
    reportTo: options.reportTo ?? null,
    rules: selectRules(options.bug),
  }
  is.ensure(
    settings.timeout < period,
    `Expected swim({ timeout }) to be below the period (${period}), got ${settings.timeout}.`,
  )
  return settings
}
