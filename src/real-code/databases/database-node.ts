// The node that stands for a real server. It exchanges the packets of `shared/sockets`, so
// programs, inline code and `dial` all reach it, and passes each event to the server's driver. The
// server holds the data of one run at a time. A run that finds another's data there restores its
// own, by repeating its calls.

import { clone } from '../../simulator/data/clone.ts'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { UnavailableStateError, UsageError } from '../../simulator/kernel/errors.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { defineNode } from '../../simulator/node/define-node.ts'
import type { NodeDefinition, NodeSpec } from '../../simulator/node/definition.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import {
  openPortsAtRefusal,
  type Packet,
  packetSizes,
  packetTypes,
} from '../../simulator/node/packet.ts'
import {
  type DatabaseFaultKind,
  terminationTimer,
} from '../../simulator/node/runtime-fault-kinds.ts'
import * as is from '../../simulator/options/checks.ts'
import type { SimulatedEnvironment } from '../../simulator/simulation/loop/simulated-environment.ts'
import { isInCondition } from '../inline/checks/conditions.ts'
import type { Incarnation } from '../inline/node/incarnation.ts'
import { getCurrentOwner, runOutsideNodes } from '../inline/run/ownership.ts'
import { segmentSize } from '../shared/sockets/packets.ts'
import { getPortOwners } from '../shared/sockets/port-owners.ts'
import { DatabaseDescriber } from './database-describer.ts'
import { createHost, type Driver, type DriverHost, QueryError, type ServerType } from './driver.ts'
import type { RunningServer } from './message-stream.ts'

type DatabaseState = {
  /** Persistent, so a wipe clears it. */
  hasData: boolean
  /** Changes with each event, so that properties which call `query` are evaluated again. */
  events: number
}

interface InstanceHolder {
  readonly instance: NodeInstance
}

/** A call of the driver, at a time and with a seed for its random choices. */
interface Call {
  readonly task: () => unknown
  readonly now?: Micros | undefined
  readonly seed?: number
  readonly hasServiceFaults?: boolean
}

/** The server's part in one run. */
class DatabaseRun {
  instance?: NodeInstance
  describer?: DatabaseDescriber
  readonly calls: Call[] = []
  /** The results of queries since the server's latest event. Conditions ask after any node's. */
  readonly results = new Map<string, unknown>()
  /** Whether a lock has kept a query from running since the server's latest event. */
  hasBlockedQuery = false
  fault: DatabaseFaultKind | null = null
  /** The open connections, with the bytes received since their last window update. */
  readonly connections = new Map<string, number>()
}

/** One real server, shared by all runs that have it as a node. */
class DatabaseServer {
  private readonly kind: string
  private readonly port: number
  private readonly host = createHost()
  private readonly driver: Driver
  private readonly runs = new WeakMap<object, DatabaseRun>()
  /** The run that started or had an event last. */
  private latestRun = new DatabaseRun()
  /** The run whose data the server holds, and the callbacks of its timers. */
  private loadedRun: DatabaseRun | null = null
  private timers: (() => void)[] = []

  constructor(type: ServerType, server: RunningServer) {
    this.kind = type.kind
    this.port = type.port
    this.driver = type.createDriver(server, this.host)
  }

  findRun({ environment }: NodeInstance): DatabaseRun {
    this.latestRun = getOrCreate(this.runs, environment, () => new DatabaseRun())
    return this.latestRun
  }

  attach(instance: NodeInstance): void {
    const run = this.findRun(instance)
    is.ensure(
      run.instance === undefined,
      `The nodes '${run.instance?.id}' and '${instance.id}' are the same server. Call ${this.kind}() once for each.`,
    )
    run.instance = instance
  }

  boot(instance: NodeInstance, state: DatabaseState): void {
    const { connections, fault } = this.findRun(instance)
    connections.clear()
    getPortOwners(instance, 'TCP').addBinding(this.port, instance, () => true)
    const { hasData } = state
    if (instance.incarnation > 0)
      this.step(instance, () => (hasData ? this.driver.restart() : this.driver.reset()))
    if (fault !== null) this.step(instance, () => this.driver.setFault(fault))
    state.hasData = true
  }

  fireTimer(instance: NodeInstance, key: string): void {
    this.step(instance, () => this.timers[Number(key)]!())
  }

  receive(instance: NodeInstance, packet: Packet): void {
    const { ctx } = instance
    const { connection } = ctx
    const { connections } = this.findRun(instance)
    if (packet.type === 'SYN' && packet.port === this.port) {
      connections.set(connection, 0)
      ctx.send(connection, { type: 'ACCEPT' })
    } else if (packet.type === 'SYN') {
      openPortsAtRefusal.set(packet, [`${this.port}`])
      ctx.close(connection)
    } else if (!connections.has(connection)) return
    else if (packet.type === 'DATA') {
      const read = connections.get(connection)! + packet.bytes.length
      connections.set(connection, read < segmentSize ? read : 0)
      if (read >= segmentSize) ctx.send(connection, { type: 'WINDOW', read } as Packet)
      this.step(instance, () => this.driver.receive(connection, packet.bytes))
    } else if (packet.type !== 'WINDOW' && packet.type !== 'KEEPALIVE') {
      // After FIN, the client may still read the replies to its last commands.
      if (packet.type !== 'FIN') connections.delete(connection)
      this.step(instance, () => this.driver.disconnect(connection))
    }
  }

  /** The server changes in an event of its own, or else when it next boots. */
  setFault(instance: NodeInstance, fault: DatabaseFaultKind | null): void {
    this.findRun(instance).fault = fault
    if (instance.up) instance.ctx.after(0, 'fault', fault ?? 'none')
  }

  applyFault(instance: NodeInstance, key: string): void {
    const fault = key === 'none' ? null : (key as DatabaseFaultKind)
    this.step(instance, () => this.driver.setFault(fault))
    if (fault !== 'restart') return
    // The driver does not know the clients that have sent nothing yet.
    const { connections } = this.findRun(instance)
    for (const connection of connections.keys()) instance.ctx.close(connection)
    connections.clear()
  }

  shutDown(instance: NodeInstance): void {
    this.applyFault(instance, 'restart')
    instance.onExit?.()
  }

  /** A shutdown rolls back the open transactions, and so changes no committed row. */
  releaseLocks(instance: NodeInstance): boolean {
    const run = this.runs.get(instance.environment)!
    if (!run.hasBlockedQuery) return false
    this.findRun(instance).results.clear()
    this.call(run, { task: () => this.driver.setFault('restart'), now: instance.localNow })
    ;(instance.state as DatabaseState).events++
    return true
  }

  private step(instance: NodeInstance, task: () => void): void {
    const { ctx, localNow: now } = instance
    const run = this.findRun(instance)
    const { connections, describer } = run
    run.results.clear()
    run.hasBlockedQuery = false
    const effects: Partial<DriverHost> = {
      send(connection, bytes) {
        describer?.addReply(connection, bytes.length)
        for (let at = 0; at < bytes.length && connections.has(connection); at += segmentSize)
          ctx.send(connection, { type: 'DATA', bytes: bytes.slice(at, at + segmentSize) } as Packet)
      },
      close: (connection) => connections.delete(connection) && ctx.close(connection),
      after: (delay, callback) => ctx.after(delay, 'server', `${this.timers.push(callback) - 1}`),
      report: describer?.addActivity.bind(describer),
    }
    const { hasServiceFaults } = instance.environment as SimulatedEnvironment
    this.call(run, { task, now, seed: ctx.random.bits(), hasServiceFaults }, effects)
    ;(instance.state as DatabaseState).events++
  }

  query(args: unknown[]): unknown {
    is.name()(args[0] ?? '', `the first argument of ${this.kind}'s query()`)
    // The run that discovers an inline test's nodes has no database yet.
    const caller = (getCurrentOwner() as Incarnation | null)?.instance
    const run = caller === undefined ? this.latestRun : this.findRun(caller)
    const result = this.readResult(run, args)
    // What a test reads decides its outcome, so it must be equal in a replay.
    ;(caller?.environment as SimulatedEnvironment | undefined)?.hashValue(result)
    return result
  }

  private readResult(run: DatabaseRun, args: unknown[]): unknown {
    const key = isInCondition() ? this.driver.identifyQuery?.(args) : undefined
    if (key !== undefined && run.results.has(key)) return clone(run.results.get(key))
    const result = this.call(run, {
      task: () => this.driver.query(args),
      now: run.instance?.localNow,
    })
    if (key !== undefined) run.results.set(key, clone(result))
    return result
  }

  /** @throws UsageError whose code ends the test at once, without a failure to shrink or save. */
  private call(run: DatabaseRun, next: Call, effects?: Partial<DriverHost>): unknown {
    try {
      if (this.loadedRun !== run) {
        this.loadedRun = run
        this.timers = []
        for (const earlier of [{ task: () => this.driver.reset() }, ...run.calls])
          this.execute(earlier, { after: (_, callback) => this.timers.push(callback) })
      }
      const result = this.execute(next, effects)
      run.calls.push(next)
      return result
    } catch (error) {
      if (error instanceof UnavailableStateError) {
        run.hasBlockedQuery = true
        throw error
      }
      if (!(error instanceof QueryError)) this.loadedRun = null
      const message = `${run.instance?.id ?? this.kind}: ${(error as Error).message}`
      throw new UsageError(message, { code: 'unsupported-feature' })
    }
  }

  private execute(
    { task, now, seed, hasServiceFaults }: Call,
    effects?: Partial<DriverHost>,
  ): unknown {
    Object.assign(this.host, createHost(now, seed, hasServiceFaults), effects)
    return runOutsideNodes(task)
  }
}

export function createDatabaseNode(type: ServerType, running: RunningServer): NodeSpec {
  const { kind } = type
  const server = new DatabaseServer(type, running)
  const version = `${running.version}, Node.js ${process.versions.node}`
  const onPacket = (_: unknown, packet: Packet, { instance }: InstanceHolder) =>
    server.receive(instance, packet)
  const definition = {
    ...defineNode<DatabaseState, Packet>(kind, {
      initial: () => ({ hasData: false, events: 0 }),
      persistent: ['hasData'],
      sizes: packetSizes,
    }).definition,
    isReal: true,
    database: {
      version,
      attach: server.attach.bind(server),
      setFault: server.setFault.bind(server),
      releaseLocks: server.releaseLocks.bind(server),
    },
    steady: () => true,
    boot: (state: DatabaseState, { instance }: InstanceHolder) => server.boot(instance, state),
    on: new Map(packetTypes.map((packetType) => [packetType, onPacket])),
    timeout: new Map<string, (state: unknown, ctx: InstanceHolder, key: string) => void>([
      ['server', (_, { instance }, key) => server.fireTimer(instance, key)],
      ['fault', (_, { instance }, key) => server.applyFault(instance, key)],
      [terminationTimer, (_, { instance }) => server.shutDown(instance)],
    ]),
    createDescriber: (instance: NodeInstance) =>
      (server.findRun(instance).describer = new DatabaseDescriber(instance, version)),
  }
  const spec = { kind, definition: definition as unknown as NodeDefinition, options: {} }
  return Object.defineProperty(spec, 'query', { value: (...args: unknown[]) => server.query(args) })
}
