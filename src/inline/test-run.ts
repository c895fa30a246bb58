// One run of an inline test. The test body is itself a node, named `test`, so a run is still a
// function of a scenario and a plan, and search, shrinking and replay work on it unchanged.
// Invariant: a promise of the API is settled only in an event of the node that asked for it, so the
// code of a crashed or paused node is never resumed.

import { describeFault } from '../faults/describe.ts'
import type { Fault } from '../faults/fault.ts'
import { validateFault } from '../faults/validate.ts'
import { UsageError } from '../kernel/errors.ts'
import { formatTime, type Micros } from '../kernel/time.ts'
import type { NodeSpec } from '../node/definition.ts'
import type { NodeInstance } from '../node/instance/node-instance.ts'
import { isThenable } from '../node/step.ts'
import { checkNodeSpec } from '../node/validate-definition.ts'
import * as is from '../options/checks.ts'
import type { RunControl } from '../simulation/loop/run-control.ts'
import { getNodeLocations } from '../simulation/scenario/node-locations.ts'
import type { Scenario } from '../simulation/scenario/scenario.ts'
import { findCurrentNode, Incarnation } from './incarnation.ts'
import { runAsOwner } from './ownership.ts'
import type { RunState } from './run-state.ts'
import type { NodeHandle, Sim, SimNode } from './sim-interface.ts'
import { createRejection, createSimNode, reportMisuse } from './sim-node.ts'
import { captureStack } from './stack-frames.ts'

/** The name of the node that runs the test body. */
export const testNodeName = 'test'

export type TestBody = (sim: Sim) => unknown

/** The function that starts an async node, or a handler node. */
export type NodeDeclaration = ((node: SimNode) => unknown) | NodeSpec

/** A function that is evaluated after every event, until it returns true. */
interface Watcher {
  readonly owner: Incarnation
  readonly check: () => boolean
}

export class TestRun {
  readonly state: RunState
  readonly declarations = new Map<string, NodeDeclaration>()
  /** The latest incarnation of each async node. */
  readonly incarnations = new Map<string, Incarnation>()
  private readonly control: RunControl
  /** `null` in the run that only discovers which nodes the body declares. */
  private readonly scenario: Scenario | null
  private readonly watchers = new Set<Watcher>()
  private acceptsDeclarations = true

  constructor(state: RunState, control: RunControl, scenario: Scenario | null) {
    this.state = state
    this.control = control
    this.scenario = scenario
    control.onStateChange(() => this.evaluateWatchers())
  }

  /** Runs the body until it first waits. `onFinished` is called when it has returned. */
  startTest(instance: NodeInstance, body: TestBody, onFinished: () => void): void {
    const test = this.createIncarnation(instance)
    const finish = () => {
      this.state.isFinished = true
      // In a later event, so that invariants are first checked on what the body did last.
      test.wake(onFinished)
    }
    runAsOwner(test, () => {
      Promise.resolve(body(this.createSim(test))).then(finish, (error) => test.fail(error))
    })
    this.acceptsDeclarations = false
  }

  /** Starts or restarts an async node. */
  startNode(instance: NodeInstance): void {
    const node = this.createIncarnation(instance)
    const start = this.declarations.get(node.name) as (node: SimNode) => unknown
    const setResult = (value: unknown) => {
      node.result = { value }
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
    return incarnation
  }

  private createSim(test: Incarnation): Sim {
    return {
      ...createSimNode(test, this.scenario !== null),
      node: reportMisuse(test, (name: string, declaration: NodeDeclaration) =>
        this.declareNode(test, name, declaration),
      ) as Sim['node'],
      sleep: reportMisuse(test, (duration) => this.sleep(duration)),
      until: reportMisuse(test, (condition: () => unknown) =>
        this.until(condition),
      ) as Sim['until'],
      always: reportMisuse(test, (check) => this.always(test, check)),
      inject: reportMisuse(test, (fault) => this.inject(fault)),
    }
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
    is.ensure(
      this.acceptsDeclarations,
      `sim.node('${name}') was called after the test had waited. Declare all nodes first; to have one join later, crash it at the start and restart it.`,
    )
    is.ensure(
      name !== testNodeName && !this.declarations.has(name),
      `The node name '${name}' is taken. Names must be unique, and '${testNodeName}' is the test body.`,
    )
    this.declarations.set(name, declaration)
    const instance = this.control.instances.find(({ id }) => id === name)
    const getValue = isAsync
      ? () => this.findReadyNode(name)?.result?.value
      : () => (instance?.up ? instance.state : undefined)
    const run = (task: (value: unknown) => unknown) => {
      is.callback()(task, `the argument of run() on '${name}'`)
      is.ensure(
        isAsync,
        `run() needs an async node, but '${name}' is a handler node. Use sim.send or sim.call.`,
      )
      return this.runOnNode(name, task)
    }
    return {
      name,
      get value() {
        return getValue()
      },
      run: reportMisuse(test, run) as NodeHandle<unknown>['run'],
    }
  }

  /** Returns the node if it is up and its function has returned. */
  private findReadyNode(name: string): Incarnation | undefined {
    const node = this.incarnations.get(name)
    return node?.isAlive && node.result !== null ? node : undefined
  }

  private getCaller(): Incarnation {
    const caller = findCurrentNode()
    if (caller?.run === this.state) return caller
    const error = new UsageError('A sim or node handle was used after its run had ended.')
    throw caller?.run.refuse(error) ?? error
  }

  private runOnNode(name: string, task: (value: unknown) => unknown): Promise<unknown> {
    const caller = this.getCaller()
    const origin = this.state.isDiagnostic ? captureStack() : null
    return new Promise((resolve, reject) => {
      let target: Incarnation | undefined
      let isSettled = false
      const settle = (complete: (outcome: unknown) => void) => (outcome: unknown) => {
        isSettled = true
        caller.wake(() => complete(outcome))
      }
      const startTask = (node: Incarnation) => {
        node.describer?.setTrigger(`${name} starts a task for ${caller.name}`, origin)
        const execute = async () => await task(node.result?.value)
        execute().then(settle(resolve), settle(reject))
      }
      this.watch(caller, () => {
        if (target === undefined) {
          const ready = this.findReadyNode(name)
          ready?.wake(() => startTask(ready), 'run')
          target = ready
        } else if (!isSettled && !target.isAlive)
          settle(reject)(createRejection('CrashError', `${name} crashed during run()`, origin))
        return isSettled
      })
    })
  }

  private sleep(duration: Micros): Promise<void> {
    is.time(undefined, 0)(duration, 'the duration of sim.sleep')
    const caller = this.getCaller()
    return new Promise((resolve) => caller.setTimer('sim.sleep', duration, resolve))
  }

  private until(condition: () => unknown): Promise<unknown> {
    is.callback()(condition, 'the condition of sim.until')
    const caller = this.getCaller()
    const { promise, resolve } = createDeferred()
    this.watch(caller, () => {
      const value = this.requireSynchronous(condition(), 'sim.until')
      if (value) caller.wake(() => resolve(value))
      return Boolean(value)
    })
    return promise
  }

  private always(test: Incarnation, check: () => unknown): void {
    is.callback()(check, 'the argument of sim.always')
    const origin = this.state.isDiagnostic ? captureStack() : null
    this.watch(test, () => {
      if (this.requireSynchronous(check(), 'sim.always') === false)
        throw createRejection('InvariantError', 'the check of sim.always returned false', origin)
      return false
    })
  }

  /** A promise is truthy, so it would satisfy any condition. */
  private requireSynchronous(result: unknown, method: string): unknown {
    if (!isThenable(result)) return result
    throw this.state.refuse(
      new UsageError(`The function given to ${method} returned a promise. It must be synchronous.`),
    )
  }

  private inject(fault: Fault): Promise<void> {
    const { scenario, control } = this
    const caller = this.getCaller()
    if (scenario !== null) {
      const { nodes, versions, healAt } = scenario
      validateFault(fault, Object.keys(nodes), Object.keys(versions), 'sim.inject', () =>
        Object.values(getNodeLocations(scenario)),
      )
      is.ensure(
        !('node' in fault && fault.node === testNodeName && fault.type !== 'clockJump'),
        `sim.inject cannot apply '${fault.type}' to the node that runs the test body.`,
      )
      if (healAt !== null && caller.instance.environment.now >= healAt)
        throw new UsageError(
          `sim.inject was called after healAt (${formatTime(healAt)}), when faults have ended. Remove healAt or make it later.`,
        )
      control.inject(fault)
      caller.describer?.addEffect(`injects ${describeFault(fault)}`)
    }
    return new Promise((resolve) => caller.wake(resolve))
  }

  /** Evaluates `check` now and after every event, until it returns true. */
  private watch(owner: Incarnation, check: () => boolean): void {
    if (!check()) this.watchers.add({ owner, check })
  }

  private evaluateWatchers(): void {
    const { state, watchers } = this
    for (const watcher of watchers) {
      if (state.failure !== null || state.refusal !== null) return
      const { owner, check } = watcher
      if (!owner.isAlive) watchers.delete(watcher)
      else runAsOwner(owner, () => check() && watchers.delete(watcher))
      // Only a handler can fail the run, so give the test an event in which to throw.
      if (state.failure ?? state.refusal) this.incarnations.get(testNodeName)!.wake(() => {})
    }
  }
}

function createDeferred(): { promise: Promise<unknown>; resolve: (value: unknown) => void } {
  let resolve: (value: unknown) => void = () => {}
  const promise = new Promise((settle) => {
    resolve = settle
  })
  return { promise, resolve }
}
