// Turns the body of a `simulated()` test into an ordinary scenario. The body is first run until it
// waits, to discover the nodes that it declares. Each async node (one written as ordinary async
// code) then becomes a node definition whose handlers pass the event to the user's code and drain
// the microtask queue.

import { isOperationReference } from '../../failures/plans/generated-operations.ts'
import { shareProgramsBetweenRuns } from '../../real-code/inline/body/body-programs.ts'
import { releaseRun } from '../../real-code/inline/body/dropped-timers.ts'
import {
  adjustTimes,
  enforceDeadline,
  runsToEndTime,
} from '../../real-code/inline/body/fault-ending.ts'
import { addOperations, checkOperations } from '../../real-code/inline/body/operations.ts'
import { type NodeDeclaration, TestRun } from '../../real-code/inline/body/test-run.ts'
import { trackContinuations } from '../../real-code/inline/checks/continuations.ts'
import {
  listSynchronousFakes,
  listUnloadedModules,
} from '../../real-code/inline/checks/fake-usage.ts'
import type { FirstRuns } from '../../real-code/inline/checks/first-runs.ts'
import { getRunChecks } from '../../real-code/inline/checks/run-checks.ts'
import { warnOfDoneCallback } from '../../real-code/inline/checks/run-warnings.ts'
import type { FakeDiscoveries } from '../../real-code/inline/fakes/fake-discoveries.ts'
import { excludeFromFakes } from '../../real-code/inline/fakes/held-objects.ts'
import { saveSessionStorage } from '../../real-code/inline/globals/browser-apis.ts'
import { emptyRandomPools } from '../../real-code/inline/globals/random-pools.ts'
import { hideCallsOfEarlierRuns } from '../../real-code/inline/globals/spies.ts'
import { type Incarnation, wakeUpTimer } from '../../real-code/inline/node/incarnation.ts'
import { receivePacket } from '../../real-code/inline/node/node-network.ts'
import { receiveMessage } from '../../real-code/inline/node/sim-node.ts'
import { deliverTermination, exitIfIdle } from '../../real-code/inline/node/termination.ts'
import { getDescriber, NodeDescriber } from '../../real-code/inline/report/node-describer.ts'
import { ObjectSnapshot } from '../../real-code/inline/report/object-snapshot.ts'
import { trackAwaits } from '../../real-code/inline/report/pending-awaits.ts'
import { listSnapshotChanges } from '../../real-code/inline/report/snapshot-changes.ts'
import { summarizeValue } from '../../real-code/inline/report/value-summary.ts'
import { inlineMonitoring, trackAsyncSources } from '../../real-code/inline/run/async-sources.ts'
import { checkMicrotaskDrain } from '../../real-code/inline/run/microtasks.ts'
import { cleanups, runAsOwner } from '../../real-code/inline/run/ownership.ts'
import {
  type RunSettings,
  RunState,
  terminationName,
  testNodeName,
} from '../../real-code/inline/run/run-state.ts'
import type { Sim } from '../../real-code/inline/sim-interface.ts'
import type { Change } from '../../simulator/data/change.ts'
import { clone } from '../../simulator/data/clone.ts'
import { mapValues } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import { measureJson } from '../../simulator/data/json-size.ts'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { AnyMessage } from '../../simulator/node/context.ts'
import { defineNode, later } from '../../simulator/node/define-node.ts'
import type { NodeDefinition, NodeSpec } from '../../simulator/node/definition.ts'
import { getContents } from '../../simulator/node/envelope.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import { terminationTimer } from '../../simulator/node/runtime-fault-kinds.ts'
import type { TimerIdentity, TimerRequest } from '../../simulator/node/timer-identity.ts'
import { defaultContinuations } from '../../simulator/simulation/loop/real-code-loops.ts'
import type { SimulatedEnvironment } from '../../simulator/simulation/loop/simulated-environment.ts'
import type { InlineGoal } from '../../simulator/simulation/properties/late-goals.ts'
import {
  defineRoughScenario,
  scenario,
} from '../../simulator/simulation/scenario/define-scenario.ts'
import type {
  Nodes,
  Parameters,
  RoughSettings,
  Scenario,
  ScenarioParts,
} from '../../simulator/simulation/scenario/scenario.ts'
import { runSimulation, Simulation } from '../../simulator/simulation/simulation.ts'
import { checkHang } from './checks/hang.ts'
import { checkDeclarations } from './checks/node-declarations.ts'
import { PlainFetchCheck } from './checks/plain-fetch-check.ts'
import { observeRun, TestObservations } from './checks/test-observations.ts'
import { needsMoreTime } from './checks/time-limit.ts'
import { GeneratedWorkload } from './generated/generated-workload.ts'
import { listCommands } from './generated/nested-commands.ts'
import type { SimulatedOptions } from './simulated-options.ts'
import { TimerModels } from './timer-models.ts'

/** A context or a property's view of a node. In the simulator, both have the node's instance. */
interface InstanceHolder {
  readonly instance: NodeInstance
}

/** What a scenario has besides its nodes. */
export type InlineParts = Omit<ScenarioParts<Nodes>, 'nodes'>

/** How a conformance suite orders its variants, prints its operations, and adds rough runs. */
export interface SuiteHooks
  extends Pick<
    Scenario,
    'fixParameters' | 'describeOperation' | 'listShortcuts' | 'withShortDeadline'
  > {
  readonly rough?: RoughSettings
  /** The seed of a run before all others, so that its usage errors do not depend on their order. */
  readonly preflightSeed?: string
  /** The seed of a run after all others, which a search has however few its seeds. */
  readonly closingSeed?: string
  /** Whether the body's plain requests may bypass Node's `fetch`. */
  readonly allowsPlainFetch?: boolean
  /** Lists the declared nodes that are absent until the body adds them. */
  readonly listLaterNodes?: (parameters: Parameters) => readonly string[]
  /** Returns a clause that says why the body skips some of a saved plan's operations, if it does. */
  readonly explainSkippedOperations?: (operations: readonly unknown[]) => string | undefined
}

interface InlineTest
  extends Pick<SimulatedOptions, 'swarm' | 'operations' | 'messageType' | 'deepHash'> {
  readonly body: (sim: Sim) => unknown
  readonly getParts: (parameters: Parameters) => InlineParts
  readonly discoveries: FakeDiscoveries
  readonly hooks?: SuiteHooks | undefined
  /** See `RunState`. */
  readonly testFiles?: readonly string[] | null
}

/** The test with one value for each parameter. The last two fields are `null` during discovery. */
interface Variant {
  readonly parameters: Parameters
  readonly parts: InlineParts
  /** Boots the test node without handling any event. */
  readonly discover: () => unknown
  discovered: ReadonlyMap<string, NodeDeclaration> | null
  scenario: Scenario | null
}

export class InlineScenario {
  readonly scenario: Scenario
  /** Present if the option `operations` is an arbitrary. */
  readonly workload: GeneratedWorkload | undefined
  /** See `SuiteHooks`. */
  readonly preflightSeed: string | undefined
  readonly closingSeed: string | undefined
  readonly explainSkippedOperations: SuiteHooks['explainSkippedOperations']
  readonly plainFetch: PlainFetchCheck | null
  readonly firstRuns: FirstRuns
  readonly timerModels = new TimerModels()
  private readonly test: InlineTest
  private settings: RunSettings = {}
  /** The run that started last. */
  private latestRun!: TestRun
  private readonly runs = new WeakMap<object, TestRun>()
  private readonly programs = shareProgramsBetweenRuns(
    () => this.latestParameters,
    () => this.latestRun.fakes,
  )
  private latestParameters: Parameters = {}
  /** Whether a run has started since the event loop last turned. */
  private isInSlice = false
  private readonly observations = new TestObservations()
  private isObserving = true
  private hasBegunFullRun = false
  /** The latest run, until it is added to the observations. */
  private runToObserve: TestRun | undefined

  /** @throws UsageError if the body's declarations or the scenario's parts are invalid. */
  constructor(test: InlineTest) {
    const { operations } = test
    if (typeof operations === 'object') this.workload = new GeneratedWorkload(operations)
    this.test = test
    this.firstRuns = test.discoveries.firstRuns
    const {
      rough,
      preflightSeed,
      closingSeed,
      allowsPlainFetch,
      explainSkippedOperations,
      listLaterNodes: _,
      ...fields
    } = test.hooks ?? {}
    this.explainSkippedOperations = explainSkippedOperations
    this.preflightSeed = preflightSeed
    this.closingSeed = closingSeed
    this.plainFetch = allowsPlainFetch ? new PlainFetchCheck(test.discoveries) : null
    const declared = this.defineScenario(rough)
    this.scenario = this.addWorkload(test.hooks ? { ...declared, ...fields } : declared)
  }

  get isSuite(): boolean {
    return this.test.hooks !== undefined
  }

  /** Why the results so far do not count: a usage error, or a restart of the test. */
  get refusal(): UsageError | null {
    return this.latestRun.state.refusal ?? this.test.discoveries.restartCause
  }

  /** Says what the runs so far have not simulated of their fakes. */
  listFakeWarnings(): Diagnostic[] {
    return [
      ...listSynchronousFakes(this.getObservations().fakesWithCalls),
      ...listUnloadedModules(this.getObservations().loadedModules),
      ...this.test.discoveries.survivingState.listWarnings(),
      ...this.test.discoveries.uncheckedRows.notes.list(),
    ]
  }

  private defineScenario(rough: RoughSettings | undefined): Scenario {
    const { swarm = {} } = this.test
    if (Object.keys(swarm).length === 0) return scenario(this.defineVariant({}))
    const defaults = mapValues(swarm, (values) => values[0]!)
    const define = (drawn: Parameters) => ({ ...this.defineVariant(drawn), swarm })
    return rough ? defineRoughScenario(defaults, rough, define) : scenario(defaults, define)
  }

  private addWorkload(declared: Scenario): Scenario {
    const { workload } = this
    if (workload === undefined) return declared
    const drawOperations = (seed: string, client: string) =>
      client === testNodeName ? workload.draw(seed, client) : undefined
    return { ...declared, drawOperations }
  }

  /** Runs the body to discover its nodes, which may depend on the parameters. */
  private defineVariant(parameters: Parameters): ScenarioParts<Nodes> {
    const parts = this.test.getParts(parameters)
    const { title, until, continuations = defaultContinuations, holds = [] } = parts
    const discover = () => new Simulation(this.addWorkload(discovery), { seed: 1 }).runUntil(-1)
    const variant: Variant = { parameters, parts, discover, discovered: null, scenario: null }
    const nodes: Record<string, NodeSpec> = { [testNodeName]: this.createSpec('test', variant) }
    // With a copy, `discover` stays a discovery once the variant is complete.
    const alone = { [testNodeName]: this.createSpec('test', { ...variant }) }
    const discovery = scenario({ title, nodes: alone, until, continuations })
    discover()
    const { state, declarations, fakes } = this.latestRun
    // A refusal is a usage error, such as real I/O.
    if (state.refusal !== null) throw state.refusal
    // An invalid declaration, such as a missing program, is not a failure to shrink and save.
    if (state.failure?.error instanceof UsageError) throw state.failure.error
    this.programs.compile()
    const asyncSpec = this.createSpec('async', variant)
    const fakeSpec = this.createSpec('fake', variant)
    for (const [name, declaration] of declarations)
      if (fakes.has(name)) nodes[name] = fakeSpec
      else nodes[name] = typeof declaration === 'function' ? asyncSpec : declaration
    for (const name of this.test.hooks?.listLaterNodes?.(parameters) ?? [])
      if (name in nodes) nodes[name] = later(nodes[name]!)
    const complete = {
      ...parts,
      ...adjustTimes(parts),
      nodes,
      holds: [this.createTermination(), ...holds],
    }
    variant.discovered = declarations
    variant.scenario = scenario(complete)
    return complete
  }

  private createSpec(kind: 'test' | 'async' | 'fake', variant: Variant): NodeSpec {
    const isTest = kind === 'test'
    const generate = isTest ? this.test.operations : undefined
    const base = defineNode<{ saved: object }, AnyMessage>(kind, {
      initial: () => ({ saved: {} }),
      persistent: ['saved'],
      // Fault generators leave clients alone.
      client: isTest,
      ...(generate && {
        operations: (_, random) =>
          typeof generate === 'function'
            ? checkOperations(generate(random, variant.parameters))
            : [],
      }),
    })
    const onMessage = (_: unknown, message: AnyMessage, { instance }: InstanceHolder) =>
      this.handleEvent(instance, false, (node, { fakes }) => {
        node.run.receivedAt.set(node.name, instance.environment.now)
        if (fakes.receive(node, message)) return
        if (!receivePacket(node, message)) receiveMessage(node, message)
      })
    const createTimerHandler =
      (name: string) =>
      (_: unknown, { instance }: InstanceHolder, key: string) =>
        this.handleEvent(instance, name === wakeUpTimer, (node) => {
          if (name === wakeUpTimer) node.describer?.setEventCause(`${node.name} continues`, null)
          if (name === terminationTimer) deliverTermination(node)
          else node.fireTimer(name, key)
        })
    const definition = {
      ...base.definition,
      ...(isTest && { isDriver: true }),
      ...(kind === 'fake'
        ? { isFake: true }
        : { identifyTimer: this.identifyTimer.bind(this), watchValue: this.watchValue.bind(this) }),
      isReal: true,
      isInline: true,
      monitoring: inlineMonitoring,
      steady: () => true,
      createDescriber: (instance: NodeInstance) => new NodeDescriber(instance),
      boot: (_: unknown, { instance }: InstanceHolder) => this.boot(instance, variant),
      sizes: { get: () => getDataSize },
      // Every message type and timer name has a handler.
      on: Object.assign(new Map(), { get: () => onMessage, has: () => true }),
      timeout: Object.assign(new Map(), { get: createTimerHandler, has: () => true }),
    }
    return { kind, definition: definition as unknown as NodeDefinition, options: {} }
  }

  private getIncarnation({ environment, id }: NodeInstance): Incarnation {
    return this.runs.get(environment)!.incarnations.get(id)!
  }

  private watchValue(instance: NodeInstance): () => Change[] {
    const takeSnapshot = () => new ObjectSnapshot(this.getIncarnation(instance).result?.value)
    const before = takeSnapshot()
    return () => listSnapshotChanges(before, takeSnapshot(), new Set())
  }

  private identifyTimer(instance: NodeInstance, timer: TimerRequest): TimerIdentity {
    const identity = this.getIncarnation(instance).identifyTimer(timer)
    // An interval repeats its delay without drawing again.
    if (timer.name !== 'setTimeout' || timer.word === undefined) return identity
    return { ...identity, model: this.timerModels.observe(identity.name, timer.word, timer.delay) }
  }

  private boot(instance: NodeInstance, variant: Variant): void {
    getDescriber(instance)?.beginEvent(false)
    // The test node boots first, and creates the run.
    const existing = this.runs.get(instance.environment)
    const run = existing ?? this.startRun(instance, variant)
    if (existing !== undefined && instance.id === testNodeName)
      run.state.refuse(new UsageError(`A fault crashed '${testNodeName}', the test body's node.`))
    else if (existing !== undefined) run.startNode(instance)
    this.finishEvent(run, instance)
  }

  /** Covers all runs so far. */
  getObservations(): TestObservations {
    if (this.runToObserve) this.observations.add(observeRun(this.runToObserve))
    this.runToObserve = undefined
    return this.observations
  }

  /** The runs that `body` executes have these settings, in addition to those of an outer call. */
  withRunSettings<Result>(settings: RunSettings, body: () => Result): Result {
    const outer = this.settings
    this.settings = { ...outer, ...settings }
    try {
      return body()
    } finally {
      this.settings = outer
    }
  }

  /** Returns the result of `body`, with the state of the last run that it has started. */
  captureRun<Result>(body: () => Result): [Result, TestRun] {
    return [body(), this.latestRun]
  }

  /** The runs that `body` executes are not observed, and `latestRun` is restored after them. */
  withoutObservation<Result>(body: () => Result): Result {
    const { latestRun } = this
    const restoreDiscoveries = this.test.discoveries.save()
    this.releaseLatestRun()
    this.isObserving = false
    try {
      return body()
    } finally {
      this.releaseLatestRun()
      this.isObserving = true
      this.latestRun = latestRun
      restoreDiscoveries()
    }
  }

  private beginSlice(): void {
    this.isInSlice = true
    cleanups.push(this.programs.intercept(), trackContinuations(), () => {
      this.isInSlice = false
      this.releaseLatestRun()
    })
  }

  private releaseLatestRun(): void {
    if (this.latestRun === undefined) return
    this.getObservations()
    releaseRun(this.latestRun)
  }

  private startRun(instance: NodeInstance, variant: Variant): TestRun {
    checkMicrotaskDrain()
    if (this.isInSlice) this.releaseLatestRun()
    else this.beginSlice()
    const { environment } = instance
    const control = (environment as SimulatedEnvironment).control!
    const { settings } = this
    const state = new RunState(environment, settings, getDescriber(instance) !== undefined)
    state.plainFetch = this.plainFetch
    state.testFiles = this.test.testFiles ?? null
    emptyRandomPools()
    // Code outside the test must not get the rest of a pool, whose bytes follow from the seed.
    state.cleanups.push(emptyRandomPools)
    state.cleanups.push(saveSessionStorage())
    const run = new TestRun(state, control, variant.scenario, this.test.discoveries)
    const { body, messageType, operations } = this.test
    const { parameters, discovered } = variant
    // A handler node understands only its own types.
    state.getMessageNamer = (recipient) =>
      typeof run.declarations.get(recipient) === 'object' ? undefined : messageType
    const { until } = variant.parts
    if (variant.scenario !== null && variant.scenario.until > until)
      enforceDeadline(control, until + (settings.longerWait?.by ?? 0))
    this.runs.set(environment, run)
    this.latestRun = run
    const replay = () => runSimulation(this.scenario, { plan: control.plan })
    const isDiscovery = state.purpose === 'discovery'
    const repeat = isDiscovery ? variant.discover : replay
    if (this.test.deepHash !== false)
      this.test.discoveries.latestRun = { log: run.fakes.log, repeat }
    if (this.isObserving) this.runToObserve = run
    this.latestParameters = parameters
    if (getDescriber(instance)?.isDescribing)
      state.cleanups.push(trackAsyncSources(), trackAwaits())
    hideCallsOfEarlierRuns(this)
    const stored = instance.ctx.operations
    const values = operations ? (this.workload?.restore(stored) ?? clone([...stored])) : null
    if (values !== null && stored.some(isOperationReference)) run.commands = listCommands(values)
    run.startTest(
      instance,
      (sim, test) => {
        const complete = addOperations(
          { ...sim, parameters: { ...parameters } },
          test,
          values,
          this.test.hooks?.describeOperation,
        )
        excludeFromFakes(complete)
        const result = body(complete)
        warnOfDoneCallback(body, result)
        return result
      },
      runsToEndTime(variant.parts),
    )
    if (discovered !== null && state.failure === null)
      checkDeclarations(run, discovered, environment.nodes)
    // The plan of a guided run, which exposes values, does not have its faults.
    if (this.isObserving && (isDiscovery || !(this.hasBegunFullRun || settings.exposesValues)))
      this.addFirstRun(run, repeat)
    return run
  }

  private addFirstRun(run: TestRun, repeat: () => unknown): void {
    this.hasBegunFullRun ||= run.state.purpose !== 'discovery'
    this.firstRuns.add(run.incarnations.get(testNodeName)!, () =>
      this.withoutObservation(() => {
        repeat()
        return this.latestRun.incarnations.get(testNodeName)!
      }),
    )
  }

  private handleEvent(
    instance: NodeInstance,
    isWakeUp: boolean,
    handle: (node: Incarnation, run: TestRun) => void,
  ): void {
    const run = this.runs.get(instance.environment)!
    const node = run.incarnations.get(instance.id)!
    node.describer?.beginEvent(isWakeUp)
    node.clockReads = 0
    node.eventCount++
    const event = () => {
      try {
        handle(node, run)
      } catch (error) {
        node.onUncaught(error)
      }
    }
    if (!node.hasExited) run.fakes.runEvent(node, () => runAsOwner(node, event))
    exitIfIdle(node)
    this.finishEvent(run, instance)
  }

  /**
   * @throws the run's usage error (`refusal`) or test failure, if any. The engine reports that as a
   *   violation.
   */
  private finishEvent(run: TestRun, instance: NodeInstance): void {
    const { state, incarnations } = run
    const describer = getDescriber(instance)
    describer?.compareValue(incarnations.get(instance.id)?.result)
    if (this.settings.exposesValues && describer === undefined)
      for (const [key, field] of Object.entries(
        summarizeValue(incarnations.get(instance.id)?.result?.value),
      ))
        if (key !== 'saved' && field !== instance.id && !equal(instance.state[key], field))
          instance.state[key] = field
    if (state.failure !== null) run.checkFailureForMisuse()
    if (state.refusal !== null) throw state.refusal
    if (state.failure !== null) throw state.failure.error
  }

  /**
   * A hang is a liveness failure, so the shrinker will not cause one by prolonging a fault.
   * `exercised` counts the checks, and `ended` returns the violation message, if any.
   */
  private createTermination(): InlineGoal {
    return {
      name: terminationName,
      type: 'eventually',
      // The node kinds whose state changes it observes: none.
      kinds: [],
      // A run that a report has prolonged has had its time.
      isMetLater: (run, eventsMax) =>
        !this.settings.longerWait && needsMoreTime(this, run, eventsMax),
      monitor: ([view]) => ({
        exercised: () => 1,
        ended: ({ at }) => {
          const run = this.runs.get((view as unknown as InstanceHolder).instance.environment)!
          if (!run.state.isFinished) return checkHang(run, at, this.settings.requiredAwaits)
          const checks = getRunChecks(run.state)
          // A suite does not wait for the requests that a fault has left unanswered.
          checks.hasDroppedWork = !this.test.hooks && (checks.hasDroppedWork || run.hasPendingWaits)
          return null
        },
      }),
    }
  }
}

/** A socket's packet has the size of its bytes. A user's message may have the same type. */
function getDataSize(message: AnyMessage): number {
  const { type, bytes } = Object(getContents(message))
  return type === 'DATA' && typeof bytes === 'string' ? bytes.length : measureJson(message)
}
