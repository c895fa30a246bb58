import { types } from 'node:util'
import { parseShard } from '../../search/runs/shard.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import * as is from '../../simulator/options/checks.ts'
import type { Plan, Seed } from '../../simulator/simulation/scenario/plan.ts'
import type {
  FaultSource,
  Nodes,
  Parameters,
  ScenarioParts,
} from '../../simulator/simulation/scenario/scenario.ts'
import {
  checkSeeds,
  corpusChecks,
  type ReportOptions,
  reportChecks,
} from '../testing/failure-options.ts'
import { type Arbitrary, isArbitrary } from '../testing/fast-check/sampling.ts'

/** The options of `simulated`. Those that it shares with `scenario` have the same meaning. */
export interface SimulatedOptions<Operation = unknown, Drawn = Parameters>
  extends ReportOptions,
    Pick<
      ScenarioParts<Nodes>,
      | 'network'
      | 'unboundedOutages'
      | 'diagnostics'
      // The time at which all faults end.
      | 'healAt'
      // Properties that every run must satisfy.
      | 'holds'
      // `sometimes` properties that at least one run must satisfy.
      | 'reaches'
      | 'clocks'
      | 'storage'
      // Processing time per event.
      | 'handling'
      | 'machines'
      | 'hardware'
      // Other implementations of nodes, which `upgrade` faults switch to.
      | 'versions'
      // The most events that a run may handle.
      | 'events'
      // The most promise callbacks and ticks that a node may run at one virtual time.
      | 'continuations'
    > {
  /** The faults, or a function that returns them for the values drawn from `swarm`. */
  readonly faults?: readonly FaultSource[] | ((parameters: Drawn) => readonly FaultSource[])
  /** Values from which each seed draws its `sim.parameters`: `{ servers: [3, 5] }`. */
  readonly swarm?: { readonly [Name in keyof Drawn]: readonly Drawn[Name][] }
  /**
   * Generates `sim.operations`. A fast-check arbitrary of lists, such as `fc.array(…)` or
   * `fc.commands(…)`, shrinks a failure to the fewest and simplest operations. A function must return
   * JSON values, and a failure is shrunk to the fewest of them.
   */
  readonly operations?:
    | ((random: Random, parameters: Drawn) => readonly Operation[])
    | Arbitrary<Iterable<Operation>>
  /**
   * Names the type of a message of `node.send` or `node.call`, or of a reply, for `delayMessages`,
   * the guided search and the viewer. Between async nodes it also gets, as a Buffer, each WebSocket
   * message and each write to another socket. `undefined` keeps the default: the field `type`.
   */
  messageType?(message: unknown): string | undefined
  /**
   * Expects a known bug: some run must fail with a message that matches, and none with another.
   * Such failures are counted, and neither shrunk nor saved.
   */
  readonly fails?: RegExp
  /**
   * The number of seeds, starting at 1, or the first and the last seed.
   * @defaultValue 100
   */
  readonly seeds?: number | readonly [first: number, last: number]
  /**
   * Searches for this long, in µs of real time: further systematic runs, and then seeds from the
   * first on. Reporting a failure takes extra time. The result has only the first 1,000 runs.
   * @defaultValue the environment variable `LIGHTCONE_FOR`, such as `10m`
   */
  readonly for?: Micros
  /**
   * Runs one part of the seeds and of the systematic faults, such as `'3/16'`.
   * @defaultValue the environment variable `LIGHTCONE_SHARD`
   */
  readonly shard?: string
  /**
   * Under vitest, spreads a test that has run for 3 s over this many processes, at most one for each
   * core. The result stays the same. Each further process loads the test file again, with its side
   * effects, and variables outside the body see only the runs of their own process.
   * @defaultValue the environment variable `LIGHTCONE_JOBS`, or 1
   */
  readonly jobs?: number
  /**
   * Goes on after a failure, and reports each distinct one with the systematic faults that cause
   * it. Several are an `AggregateError`.
   * @defaultValue false
   */
  readonly keepGoing?: boolean
  /** Runs only this seed: no saved failures, and no guided runs. */
  readonly seed?: Seed
  /** Runs only these inputs (seed and faults), such as the `plan` of a run or a saved failure. */
  readonly plan?: Plan
  /**
   * Runs only the saved failure in this file or token.
   * @defaultValue the environment variable `LIGHTCONE_REPLAY`, if it names a failure of this test
   */
  readonly replay?: string
  /**
   * The virtual time in µs by which the body must have returned. Fault generators spread their
   * faults up to this time, or up to `healAt`, when all faults end.
   * @defaultValue 60 s
   */
  readonly until?: Micros
  /**
   * Identifies the test's saved failures within its file.
   * @defaultValue the name of the vitest test; none in a concurrent test
   */
  readonly title?: string
  /**
   * The folder of saved failures, which are replayed before any seed; `false` for none.
   * @defaultValue `__failures__` next to the test file
   */
  readonly corpus?: string | false
  /**
   * Whether to save a new failure in the corpus.
   * @defaultValue true
   */
  readonly save?: boolean
  /**
   * Whether hashes, and so the determinism check, cover the contents of messages and saved values.
   * Turn it off for libraries that take ids from a counter or a pool in their module.
   * @defaultValue true
   */
  readonly deepHash?: boolean
  /**
   * More packages whose native addons inline nodes may call. They run outside the simulation, so
   * list only addons that compute a result from their arguments, and use no files or sockets. An
   * addon outside `node_modules` has the name of its file. Each `program` has its own list.
   * @defaultValue none
   */
  readonly addons?: readonly string[]
}

/** `scenario` checks these options once the nodes are known. */
const checkedLater = is.anything

export const simulatedShape: is.Shape<SimulatedOptions> = {
  swarm: is.record(
    is.list(
      is.satisfying('a number, string or boolean', (value) =>
        /^(number|string|boolean)$/.test(typeof value),
      ),
      { min: 1 },
    ),
  ),
  operations: is.satisfying(
    'a function or a fast-check arbitrary',
    (value) => typeof value === 'function' || isArbitrary(value),
  ),
  messageType: is.callback(),
  fails: is.satisfying('a regular expression for the message', types.isRegExp),
  unboundedOutages: checkedLater,
  diagnostics: checkedLater,
  network: checkedLater,
  faults: checkedLater,
  healAt: checkedLater,
  holds: is.list(checkedLater),
  reaches: checkedLater,
  clocks: checkedLater,
  storage: checkedLater,
  handling: checkedLater,
  machines: checkedLater,
  hardware: checkedLater,
  versions: checkedLater,
  events: checkedLater,
  continuations: checkedLater,
  seeds: checkSeeds,
  for: is.time(),
  shard: is.name(),
  jobs: is.integer({ min: 1 }),
  keepGoing: is.boolean(),
  seed: is.either((seed) => typeof seed === 'string', is.name(), is.signedInteger()),
  plan: is.satisfying('a plan', is.isObject),
  replay: is.name(),
  until: is.time(),
  title: is.name(),
  ...corpusChecks,
  ...reportChecks,
  deepHash: is.boolean(),
  addons: is.list(is.string()),
}

const checkFields = is.options<SimulatedOptions>(
  simulatedShape,
  [],
  // Names from other libraries, and the options that the error suggests for them.
  {
    runs: 'seeds',
    numRuns: 'seeds',
    timeout: 'until',
    invariants: 'holds',
    name: 'title',
    violates: 'fails',
    workload: 'operations',
    parameters: 'swarm',
    workers: 'jobs',
  },
)

/** @throws UsageError for an unknown option, an invalid value or a conflict. */
export function checkSimulatedOptions(options: SimulatedOptions): void {
  const { seed, plan, replay, corpus, save } = checkFields(options, 'simulated()')
  is.ensure(
    [seed, plan, replay].filter((option) => option !== undefined).length <= 1,
    'simulated() got more than one of seed, plan and replay. Pass only one.',
  )
  const { for: duration, shard } = options
  if (shard !== undefined) parseShard(shard, 'simulated({ shard })')
  is.ensure(
    (seed ?? plan ?? replay) === undefined || (duration ?? shard) === undefined,
    'simulated() got for or shard with seed, plan or replay, which select a single run.',
  )
  is.ensure(corpus !== false || save !== true, 'simulated() got save: true with corpus: false.')
}
