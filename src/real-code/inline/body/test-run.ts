// One run of a `simulated()` test. The test body is itself a node, named `test`, so a run is still
// a function of a scenario and a plan (its seed and faults), and search, shrinking and replay work
// on it unchanged. Invariant: a promise of the API is settled only in an event of the node that
// asked for it, so the code of a crashed or paused node is never resumed.

import { describeFault } from '../../../simulator/faults/describe.ts'
import { markEarlyTimers } from '../../../simulator/faults/early-timers.ts'
import type { Fault } from '../../../simulator/faults/fault.ts'
import { validateFault } from '../../../simulator/faults/validate.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import type { NodeSpec } from '../../../simulator/node/definition.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import { isThenable } from '../../../simulator/node/step.ts'
import { checkNodeSpec } from '../../../simulator/node/validate-definition.ts'
import * as is from '../../../simulator/options/checks.ts'
import type {
  ConditionFailure,
  DriverControl,
} from '../../../simulator/simulation/loop/driver-control.ts'
import type { ConditionMethod } from '../../../simulator/simulation/properties/violation.ts'
import { getNodeLocations } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { markAssertedFailures, trackAssertedValues } from '../checks/asserted-failures.ts'
import { failIfHidden } from '../checks/hidden-failures.ts'
import { getRunChecks } from '../checks/run-checks.ts'
import {
  warnOfGenerator,
  warnOfIgnoredResult,
  warnOfIneffectiveFault,
  warnOfUnawaitedEnding,
  warnOfUnfinishedWork,
  warnOfUnmatchedExpect,
  watchHandleFields,
} from '../checks/run-warnings.ts'
import type { FakeDiscoveries } from '../fakes/fake-discoveries.ts'
import { FakeNodes } from '../fakes/fake-nodes.ts'
import type { CommandWrapper } from '../generated/commands.ts'
import { runKnownFailure } from '../known/known-failures.ts'
import { runFinishHooks } from '../node/finish-hooks.ts'
import { Incarnation } from '../node/incarnation.ts'
import { createSimNode, getCaller, reportMisuse } from '../node/sim-node.ts'
import { Watchers } from '../node/watchers.ts'
import { realClientCheck } from '../real-sockets/real-client-check.ts'
import { runAsOwner } from '../run/ownership.ts'
import { type RunState, testNodeName } from '../run/run-state.ts'
import { testRunner } from '../run/test-runner.ts'
import type { NodeHandle, Sim, SimNode } from '../sim-interface.ts'
import { endFaults } from './fault-ending.ts'
import { runOnNode } from './node-tasks.ts'
import { completeRun, finishUnawaitedWork, waitForAssertions } from './run-ending.ts'
import { Waits } from './waits.ts'

/** `sim` lacks the members that depend on the options. */
type TestBody = (sim: BasicSim, test: Incarnation) => unknown

type BasicSim = Omit<Sim, 'parameters' | 'operations'>

/** The function that starts an async node, or a handler node (one made with `defineNode`). */
export type NodeDeclaration = ((node: SimNode) => unknown) | NodeSpec

export class TestRun {
  readonly state: RunState
  readonly declarations = new Map<string, NodeDeclaration>()
  /** The latest incarnation of each async node. */
  readonly incarnations = new Map<string, Incarnation>()
  readonly fakes: FakeNodes
  readonly injectedFaults: Fault[] = []
  readonly allIncarnations: Incarnation[] = []
  /** The commands of `fc.commands` among its operations. */
  commands: readonly CommandWrapper[] = []
  readonly control: DriverControl
  /** `null` in the run that only discovers which nodes the body declares. */
  readonly scenario: Scenario | null
  private readonly watchers = new Watchers()
  private readonly waits: Waits
  private readonly assertions: { check(): boolean } | undefined
  private acceptsDeclarations = true
  private isEndingFaults = false

  constructor(
    state: RunState,
    control: DriverControl,
    scenario: Scenario | null,
    discoveries: FakeDiscoveries,
  ) {
    this.state = state
    this.control = control
    this.scenario = scenario
    this.fakes = new FakeNodes(state, discoveries, scenario?.diagnostics)
    this.waits = new Waits(state, this.watchers, this.incarnations)
    this.assertions = testRunner.beginAssertionCount?.(state, discoveries)
    if (scenario === null) state.purpose = 'discovery'
    if (control.calls && !control.plan.faults.some(({ fault }) => fault.type === 'call'))
      trackAssertedValues(state)
    control.onStateChange((isWithinEvent) => {
      if (!isWithinEvent) this.fakes.detectCrashes()
      return this.evaluateWatchers(isWithinEvent)
    })
  }

  /**
   * Runs the body until it first waits.
   * @param runsToEndTime Whether the run goes on after the body has returned.
   */
  startTest(instance: NodeInstance, body: TestBody, runsToEndTime: boolean): void {
    const test = this.createIncarnation(instance)
    test.continuations = new Set()
    test.unawaited = new Set()
    // Those of a run that was cut short.
    testRunner.takeFinishHooks()
    let lastEventOfBody = 0
    const checkHiddenFailures = () => {
      failIfHidden(test, lastEventOfBody, this.scenario?.diagnostics)
      return this.state.failure !== null
    }
    const end = () => {
      this.state.enterPhase('finished')
      this.fakes.finish()
      markAssertedFailures(this.state, this.control.calls)
      if (checkHiddenFailures() || this.assertions?.check() === false) return
      warnOfUnmatchedExpect(test)
      if (runsToEndTime) {
        this.watchers.watch(test, checkHiddenFailures)
        return
      }
      warnOfUnfinishedWork(test, this.watchers, this.scenario!)
      completeRun(this.control, this.watchers, test, this.scenario!.until)
    }
    const onSettled = () => {
      this.state.enterPhase('returned')
      if (runsToEndTime) runFinishHooks(test, end)
      else
        test.wake(() =>
          finishUnawaitedWork(this.watchers, test, this.scenario!.until, () =>
            runFinishHooks(test, end),
          ),
        )
    }
    // In a later event, so that all nodes have started, and invariants have been checked on what
    // the body did last.
    const { eventCount } = test
    const assertionCount = testRunner.countAssertions()
    const finish = (result: unknown) => {
      lastEventOfBody = test.eventCount
      const isIdle =
        this.declarations.size === 0 &&
        test.eventCount === eventCount &&
        testRunner.countAssertions() === assertionCount
      // The body gave its handler no time, so unawaited work may be waiting for a message.
      if (test.firstHandlerEvent === test.eventCount) test.unansweredCount++
      warnOfIgnoredResult(result)
      if (this.isEndingFaults) warnOfUnawaitedEnding()
      if (isIdle && typeof result === 'function')
        this.state.refuse(new UsageError('The test body only returned a function. Call it.'))
      test.wake(() => waitForAssertions(this.watchers, test, onSettled))
    }
    runAsOwner(test, () => {
      Promise.resolve(body(this.createSim(test), test)).then(finish, (error) => test.fail(error))
    })
    this.acceptsDeclarations = false
  }

  /** Whether a `handle.run` or `sim.until` of the test's body has not settled. */
  get hasPendingWaits(): boolean {
    return [...this.watchers].some(({ abandon, owner }) => abandon && owner.continuations)
  }

  /** Refuses a run that has failed, if the misuse of a fake or a real client explains that. */
  checkFailureForMisuse(): void {
    this.fakes.finish()
    this.state.refusal ??= realClientCheck?.explainFailure() ?? null
  }

  /** Starts or restarts an async node. */
  startNode(instance: NodeInstance): void {
    if (this.fakes.has(instance.id)) {
      this.fakes.start(instance.id, () => this.createIncarnation(instance))
      return
    }
    const node = this.createIncarnation(instance)
    const start = this.declarations.get(node.name) as (node: SimNode) => unknown
    node.describer?.state.variables.watch('start', start)
    const setResult = (value: unknown) => {
      node.result = { value }
      if (value !== undefined) getRunChecks(this.state).definedValues.add(node.name)
    }
    runAsOwner(node, () => {
      const result = start(createSimNode(node))
      if (isThenable(result)) Promise.resolve(result).then(setResult, (error) => node.fail(error))
      else setResult(result)
    })
  }

  private createIncarnation(instance: NodeInstance): Incarnation {
    const incarnation = new Incarnation(this.state, instance)
    this.incarnations.set(instance.id, incarnation)
    this.allIncarnations.push(incarnation)
    return incarnation
  }

  private createSim(test: Incarnation): BasicSim {
    return {
      ...createSimNode(test, this.scenario !== null),
      // `reportMisuse` makes a usage error fail the test, even if the calling code catches it.
      node: reportMisuse(
        test,
        (name: string, declaration: NodeDeclaration) => this.declareNode(test, name, declaration),
        'sim.node',
      ) as Sim['node'],
      fake: reportMisuse(
        test,
        (name: string, fake: unknown, options: unknown) => {
          is.name()(name, 'the name of sim.fake')
          this.addDeclaration('sim.fake', name, () => {})
          return this.fakes.add(name, fake, options)
        },
        'sim.fake',
      ) as Sim['fake'],
      sleep: reportMisuse(test, (duration) => this.waits.sleep(duration), 'sim.sleep'),
      until: reportMisuse(
        test,
        (condition: () => unknown, timeout: Micros = Infinity) =>
          this.waits.until(condition, timeout),
        'sim.until',
      ) as Sim['until'],
      always: reportMisuse(test, (check) => this.waits.always(test, check), 'sim.always'),
      knownFailure: reportMisuse(
        test,
        (name, check, faults?) =>
          runKnownFailure(this.state, this.control.faultLog, { name, check, faults }),
        'sim.knownFailure',
      ),
      inject: reportMisuse(test, (fault) => this.inject(fault), 'sim.inject'),
      endFaults: reportMisuse(test, () => this.endFaults(), 'sim.endFaults'),
    }
  }

  private addDeclaration(method: string, name: string, declaration: NodeDeclaration): void {
    is.ensure(
      this.acceptsDeclarations,
      `${method}('${name}') was called after the test had waited. Declare all nodes first; to have one join later, crash it at the start and restart it.`,
    )
    is.ensure(
      name !== testNodeName && !this.declarations.has(name),
      `The node name '${name}' is taken. Names must be unique, and '${testNodeName}' is the test body.`,
    )
    this.declarations.set(name, declaration)
  }

  private declareNode(
    test: Incarnation,
    name: string,
    declaration: NodeDeclaration,
  ): NodeHandle<unknown> {
    is.name()(name, 'the name of sim.node')
    // A node factory such as `raft` is a function too, but it must be called.
    const isAsync = typeof declaration === 'function' && !('kind' in declaration)
    if (!isAsync) checkNodeSpec(declaration, `the second argument of sim.node('${name}')`)
    this.addDeclaration('sim.node', name, declaration)
    warnOfGenerator(declaration)
    const instance = this.control.instances.find(({ id }) => id === name)
    const findReady = () => this.findReadyNode(name)
    const getValue = isAsync
      ? () => findReady()?.result?.value
      : () => (instance?.up ? instance.state : undefined)
    const run = (task: (value: unknown) => unknown) => {
      is.callback()(task, `the argument of run() on '${name}'`)
      is.ensure(
        isAsync,
        `run() needs an async node, but '${name}' is a handler node. Use sim.send or sim.call.`,
      )
      warnOfGenerator(task)
      return runOnNode(getCaller(this.state), this.watchers, { name, findReady }, task)
    }
    const readAsyncValue = () => {
      // A node that is down has no value, whatever its function returns.
      if (instance?.up !== false) getRunChecks(this.state).readValues.add(name)
      this.waits.noteRead(name)
      return getValue()
    }
    const handle = {
      name,
      get value() {
        return isAsync ? readAsyncValue() : getValue()
      },
      run: reportMisuse(test, run, 'run') as NodeHandle<unknown>['run'],
    }
    return watchHandleFields(handle, getValue)
  }

  /** Returns the node if it is up and its function has returned. */
  private findReadyNode(name: string): Incarnation | undefined {
    const node = this.incarnations.get(name)
    return node?.isAlive && node.result !== null ? node : undefined
  }

  private inject(given: Fault): Promise<void> {
    const fault = markEarlyTimers(given)
    const { scenario, control } = this
    const caller = getCaller(this.state)
    if (scenario !== null) {
      const { nodes, versions, healAt } = scenario
      validateFault(fault, Object.keys(nodes), Object.keys(versions), 'sim.inject', () =>
        Object.values(getNodeLocations(scenario)),
      )
      is.ensure(
        !('node' in fault && fault.node === testNodeName && fault.type !== 'clockJump'),
        `sim.inject cannot apply '${fault.type}' to the node that runs the test body.`,
      )
      const hasHealed = healAt !== null && caller.instance.environment.now >= healAt
      // Stops a background loop that has outlived the body.
      if ((hasHealed || this.state.hasEndedFaults) && this.state.phase !== 'body')
        return new Promise(() => {})
      is.ensure(
        !this.state.hasEndedFaults,
        'sim.inject was called after sim.endFaults. Call it earlier.',
      )
      if (hasHealed)
        throw new UsageError(
          `sim.inject was called after healAt (${formatTime(healAt)}), when faults have ended. Remove healAt or make it later.`,
        )
      warnOfIneffectiveFault(fault, scenario)
      control.inject(fault)
      this.injectedFaults.push(fault)
      caller.describer?.addEffect(`injects ${describeFault(fault)}`)
    }
    return new Promise((resolve) => caller.wake(resolve))
  }

  private endFaults(): Promise<void> {
    this.state.hasEndedFaults = this.isEndingFaults = true
    const waits = {
      sleep: this.waits.sleep.bind(this.waits),
      until: this.waits.until.bind(this.waits) as Sim['until'],
    }
    const isStarting = (node: Incarnation) => node.isAlive && node.result === null
    const ended = endFaults(
      this.control,
      waits,
      () =>
        this.allIncarnations.some(
          ({ name, result }) => result !== null && isStarting(this.incarnations.get(name)!),
        ),
      () => {
        this.isEndingFaults = false
      },
    )
    const { longerWait } = this.state.settings
    return longerWait?.wait === 'endFaults'
      ? ended.then(() => this.waits.sleep(longerWait.by))
      : ended
  }

  private evaluateWatchers(isWithinEvent?: true): ConditionFailure | undefined {
    const { state, watchers } = this
    for (const watcher of watchers) {
      if (state.failure !== null || state.refusal !== null) break
      const { owner, check, method } = watcher
      // An invariant also sees a program's state before the runtime resets it.
      if (isWithinEvent && method !== 'sim.always') continue
      if (!owner.isAlive) watchers.delete(watcher)
      else runAsOwner(owner, () => check() && watchers.delete(watcher))
      if (state.failure ?? state.refusal) return this.endAfterWatcher(method)
    }
    return undefined
  }

  private endAfterWatcher(method: ConditionMethod | undefined): ConditionFailure | undefined {
    const { state } = this
    const test = this.incarnations.get(testNodeName)!
    if (method !== undefined && state.failure !== null) {
      this.checkFailureForMisuse()
      if (state.refusal === null) return { driver: test.instance, method, ...state.failure }
    }
    // Any other error is thrown by a handler, so give the test an event.
    test.wake(() => {})
    return undefined
  }
}
