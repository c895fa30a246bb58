import { createSlowRunNotice } from '../../platform/progress/slow-run-notice.ts'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { deserialize, serialize } from '../../simulator/data/serialize.ts'
import { ProcessFailure } from '../../simulator/kernel/errors.ts'
import type { AnyMessage } from '../../simulator/node/context.ts'
import { defineNode } from '../../simulator/node/define-node.ts'
import type { NodeDefinition, NodeSpec } from '../../simulator/node/definition.ts'
import { thrownType } from '../../simulator/node/envelope.ts'
import type { InstanceContext } from '../../simulator/node/instance/instance-context.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import type { Monitoring } from '../../simulator/node/monitoring.ts'
import { type Packet, packetSizes, packetTypes } from '../../simulator/node/packet.ts'
import { terminationTimer } from '../../simulator/node/runtime-fault-kinds.ts'
import { installContentDecoders } from '../shared/describe/content-decoders.ts'
import type { FakeCaller } from '../shared/fakes/boundary.ts'
import { isAssertionError } from '../shared/swallowed-errors.ts'
import { getModules } from './builtins/module-registry.ts'
import { getOutput } from './builtins/standard-streams.ts'
import { getImmediates } from './builtins/timers.ts'
import { locateProgramCode } from './describe/code-origin.ts'
import { createProgramDescriber } from './describe/program-describer.ts'
import { EmulatedProcess } from './emulated-process.ts'
import { describeFailure, StartHistory } from './failed-starts.ts'
import { ProcessBoundary } from './fakes/process-boundary.ts'
import { Volume } from './files/volume.ts'
import type { LaunchConfig } from './launch.ts'
import { hashProgram } from './loader/program-hash.ts'
import { taskKinds } from './loop/task-queue.ts'
import { copyInitialState } from './plain-data.ts'
import { getProbeReports } from './probe-reports.ts'
import { getPorts } from './sockets/process-ports.ts'
import { getVariables } from './variables.ts'

/**
 * Node.js programs run only in the simulator, where every context is backed by a `NodeInstance`.
 */
type SimulatedContext = InstanceContext & { readonly instance: NodeInstance }

type Handler<Args extends unknown[]> = (state: unknown, ...args: Args) => void

/** Hooks that run inside the process and deliver messages other than packets and signals. */
interface MessageAdapter {
  started(): void
  received(message: AnyMessage): void
}

/** Each node's most recent process. */
const processes = new WeakMap<NodeInstance, EmulatedProcess>()

const monitoring: Monitoring = {
  createMonitor: createSlowRunNotice,
  locateCode(instance: NodeInstance) {
    const proc = processes.get(instance)
    return proc ? locateProgramCode(proc.launch.image, proc.jobs) : null
  },
}
/** Only for supervised programs. */
const startHistories = new WeakMap<NodeInstance, StartHistory>()
const cleanedUp = new WeakSet<EmulatedProcess>()

/** Creates the node that starts a program, forwards events to it and handles its exit. */
export function createProgramNode<State>(
  launch: LaunchConfig,
  adapter?: MessageAdapter,
): NodeSpec<State> {
  const { kind, client = false, operations, signals = [], createFakeCaller } = launch
  const initial = serialize(copyInitialState(launch.state))
  installContentDecoders()

  function start(state: unknown, { instance }: SimulatedContext): void {
    const proc = new EmulatedProcess(instance, launch)
    if (createFakeCaller) proc.boundary = new ProcessBoundary(proc, createFakeCaller)
    processes.set(instance, proc)
    if (launch.restartAfter !== undefined)
      getOrCreate(startHistories, instance, () => new StartHistory()).noteStart(
        instance.environment.now,
      )
    runEventLoopTurn(state, instance, ({ jobs }) => {
      const load = () => getModules().load(launch.entry)
      // Node evaluates an ES module in a microtask, so its promise callbacks run before its
      // `nextTick` callbacks.
      jobs.run(launch.entry.compiled.isModule ? () => jobs.microtasks.push(load, undefined) : load)
      if (adapter !== undefined) jobs.run(adapter.started)
      // A script runs before the loop's first timers, whereas a module is loaded within the loop.
      if (!launch.entry.compiled.isModule && getImmediates(proc).queue.length > 0)
        proc.lateWakeUps?.postponeIteration()
    })
  }

  function boot(state: unknown, ctx: SimulatedContext): void {
    const { disk, environment } = ctx.instance
    const crashed = processes.get(ctx.instance)
    // The new process may read what those operations have written.
    if (crashed) getProbeReports(crashed).recordInvocations()
    const volume = (disk.mounted as Volume | null) ?? new Volume(ctx.instance, launch)
    disk.mounted = volume
    volume.boot()
    for (const [index, { at }] of signals.entries())
      if (at >= environment.now) ctx.after(at - environment.now, 'signal', `${index}`)
    start(state, ctx)
  }

  const timeout = new Map<string, Handler<[SimulatedContext, string]>>()
  for (const name of taskKinds)
    timeout.set(name, (state, { instance }) => {
      runEventLoopTurn(state, instance, runDueTasks)
    })
  timeout.set('restart', (state, ctx) => {
    // The restart may be due before the timer that applies the old process's deferred reports.
    if (getProbeReports(processes.get(ctx.instance)).beginTurn(state as object)) start(state, ctx)
  })
  timeout.set('signal', (state, ctx, index) => handleSignal(state, signals[Number(index)]!, ctx))
  timeout.set(terminationTimer, (state, ctx) => {
    if (processes.get(ctx.instance)?.hasExited) ctx.instance.onExit?.()
    else handleSignal(state, { signal: 'SIGTERM' }, ctx)
  })

  const on = new Map<string, Handler<[never, SimulatedContext]>>(
    packetTypes.map((type) => [type, handlePacket]),
  )
  on.set('SIGNAL', handleSignal)
  if (adapter !== undefined) {
    const builtInHandlers = new Map(on)
    const forwardToAdapter: Handler<[AnyMessage, SimulatedContext]> = (
      state,
      message,
      { instance },
    ) => {
      runEventLoopTurn(state, instance, ({ jobs }) => jobs.run(() => adapter.received(message)))
    }
    on.get = (type) => builtInHandlers.get(type) ?? forwardToAdapter
  }
  if (createFakeCaller) addFakeHandlers(on, timeout)

  const base = defineNode<object, Packet>(kind, {
    initial: () => deserialize(initial) as Record<string, unknown>,
    client,
    sizes: packetSizes,
    ...(operations && { operations: (_, random, workload) => operations(random, workload) }),
  })
  const definition = {
    ...base.definition,
    isReal: true,
    monitoring,
    exposure: initial === '{}' ? undefined : {},
    steady: () => true,
    boot,
    on,
    timeout,
    createDescriber: createProgramDescriber,
    getVariables: (node: string) => getVariables(launch, node),
    onRunWithoutFaults: warnIfNeverStarted,
    hashProgram: () => [launch.entry, ...launch.replacements.values()].map(hashProgram).join(''),
  }
  return { kind, definition: definition as unknown as NodeDefinition, options: {} }
}

/** The messages of fakes, and all timers that are not the runtime's, go to the process's caller. */
function addFakeHandlers(
  on: Map<string, Handler<[never, SimulatedContext]>>,
  timeout: Map<string, Handler<[SimulatedContext, string]>>,
): void {
  const [ownMessages, ownTimers] = [new Map(on), new Map(timeout)]
  const forward = (state: unknown, host: NodeInstance, handle: (caller: FakeCaller) => void) =>
    runEventLoopTurn(state, host, ({ jobs, boundary }) =>
      jobs.run(() => boundary!.leave(() => handle(boundary!.caller))),
    )
  const onMessage: Handler<[AnyMessage, SimulatedContext]> = (state, message, ctx) => {
    const own = ownMessages.get(message.type)
    if (own && !processes.get(ctx.instance)!.boundary!.caller.isFake(ctx.from))
      own(state, message as never, ctx)
    else forward(state, ctx.instance, (caller) => caller.handleMessage(message))
  }
  for (const type of ['reply', thrownType, 'disconnected']) on.set(type, onMessage)
  timeout.has = () => true
  timeout.get = (name) =>
    ownTimers.get(name) ??
    ((state, { instance }, key) =>
      forward(state, instance, (caller) => caller.handleTimer(name, key)))
}

function runDueTasks(proc: EmulatedProcess): void {
  proc.runDueTasks()
}

function handleSignal(
  state: unknown,
  { signal }: { readonly signal: string },
  { instance }: SimulatedContext,
): void {
  runEventLoopTurn(state, instance, (proc) => {
    proc.describer?.notes.addCause({ text: `gets ${signal}`, isSignal: true })
    proc.receivedSignals.add(signal)
    proc.jobs.run(() => proc.signal(signal))
  })
}

function handlePacket(state: unknown, packet: Packet, ctx: SimulatedContext): void {
  const wasDelivered = runEventLoopTurn(state, ctx.instance, (proc) => {
    proc.hasReceivedInput ||= 'bytes' in packet
    getPorts(proc).receive(packet, ctx.from, ctx.connection)
  })
  if (!wasDelivered && packet.type === 'SYN' && ctx.connection !== '') ctx.close(ctx.connection)
}

/**
 * Runs one iteration of a process's event loop. Returns false if the process has already exited, or
 * the run has stopped.
 */
function runEventLoopTurn(
  state: unknown,
  host: NodeInstance,
  body: (proc: EmulatedProcess) => void,
): boolean {
  const proc = processes.get(host)!
  const reports = getProbeReports(proc)
  if (!reports.beginTurn(state as object)) return false
  if (proc.hasExited) {
    // It may have exited in a callback, during an event of a fake.
    if (!cleanedUp.has(proc)) cleanUpAfterExit(proc)
    return false
  }
  const runner = proc.boundary ?? proc
  runner.runTurn(() => {
    body(proc)
    getImmediates(proc).run()
    reports.exposedState.refreshExposedState()
    if (isIdle(proc)) exitIfIdle(proc)
  })
  if (proc.hasExited) cleanUpAfterExit(proc)
  reports.endTurn()
  return true
}

/** A listener on a fake stands for a driver's open socket, which a program closes on a signal. */
function isIdle({ refCount, boundary, receivedSignals }: EmulatedProcess): boolean {
  return refCount === 0 && (!boundary?.caller.hasListeners || receivedSignals.size > 0)
}

/** Emits `beforeExit`, then exits unless a listener has scheduled more work. */
function exitIfIdle(proc: EmulatedProcess): void {
  const { jobs, emitter } = proc
  jobs.run(() => emitter?.emit('beforeExit', emitter.exitCode ?? 0))
  getImmediates(proc).run()
  // Node.js exits with code 13 if a top-level await never settles.
  if (isIdle(proc))
    jobs.run(() => proc.exit(emitter?.exitCode ?? (getModules().hasUnsettledAwait ? 13 : 0)))
  else getProbeReports(proc).exposedState.refreshExposedState()
}

/**
 * Closes an exited process's output and ports, as the operating system would.
 * @throws the cause of a failure, unless the program is supervised (`restartAfter`). A restart
 *   does not make up for a failed assertion.
 */
function cleanUpAfterExit(proc: EmulatedProcess): void {
  const { host, launch } = proc
  cleanedUp.add(proc)
  const exitReason = proc.exitReason!
  // The fault decides what becomes of its connections, and when it restarts.
  if (exitReason.by === 'fault') return
  const output = getOutput(proc)
  output.close()
  getPorts(proc).close()
  const isSupervised = launch.restartAfter !== undefined
  const mayRestart =
    isSupervised && exitReason.by === 'error' && !isAssertionError(exitReason.error)
  if ('error' in exitReason && !mayRestart) throw exitReason.error
  if (exitReason.by === 'error') output.write(2, `${String(exitReason.error)}\n`)
  const code = exitReason.by === 'exit' ? exitReason.code : 1
  host.ctx.note(
    exitReason.by === 'signal' ? `is killed by ${exitReason.signal}` : `exits with ${code}`,
  )
  proc.describer?.noteProcessEnd(code !== 0)
  const wasAskedToStop =
    exitReason.by === 'signal' &&
    [exitReason.signal, 'SIGTERM', 'SIGINT', 'SIGQUIT'].some((signal) =>
      proc.receivedSignals.has(signal),
    )
  const isFailure = code !== 0 && proc.receivedSignals.size === 0
  startHistories.get(host)?.noteExit(host.environment.now, isFailure ? describeFailure(proc) : null)
  // A deploy restarts the program, whatever its exit code.
  if (host.onExit !== null) host.onExit()
  else if (isSupervised) {
    getProbeReports(proc).exposedState.resetState()
    host.ctx.after(launch.restartAfter, 'restart')
  } else if (wasAskedToStop) getProbeReports(proc).exposedState.resetState()
  else if (code !== 0) {
    const ending =
      exitReason.by === 'signal' ? `killed itself with ${exitReason.signal}` : `exited with ${code}`
    const message = `the program, which has no supervisor (option restartAfter), ${ending}`
    throw code === 13 && getModules(proc).hasUnsettledAwait
      ? new ProcessFailure(`${message}: it awaits a promise that can never settle`)
      : new ProcessFailure(message, output.lastErrorLine && `: ${output.lastErrorLine}`)
  }
}

function warnIfNeverStarted(host: NodeInstance): void {
  const history = startHistories.get(host)
  if (history === undefined) return
  const proc = processes.get(host)!
  history.warnIfNeverStarted(host, proc.hasReceivedInput || !getPorts(proc).tcp.isEmpty())
}
