// Takes one step of a node without touching its run. The handler gets copies of the state, the
// input, the timers, the disk and the random stream, and an environment that only lists effects.

import { cloneGraph } from '../../simulator/data/clone.ts'
import type { AnyMessage, Delay, Disk } from '../../simulator/node/context.ts'
import type { NodeSpec } from '../../simulator/node/definition.ts'
import { ignore } from '../../simulator/node/ignore.ts'
import type { InstanceContext } from '../../simulator/node/instance/instance-context.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import type { Timers } from '../../simulator/node/instance/timers.ts'
import type { NodeEnvironment, RunningNode } from '../../simulator/node/node-environment.ts'
import { type NodeInput, step } from '../../simulator/node/step.ts'
import type { DiskImage } from '../../simulator/storage/disk.ts'

/** What a step does besides changing its state. Notes and metrics change nothing, and do not count. */
export type Effect = Readonly<
  | { type: 'send'; to: string; message: AnyMessage; call: number }
  | { type: 'output'; part: string; value: AnyMessage }
  /** The net effect on a timer: the delay that the node asks for, or `null` if it is cancelled. */
  | { type: 'timer'; name: string; key: string; delay: Delay | null }
  /** Any other call of `ctx`, such as `disk.fsync`. */
  | { type: 'call'; name: string; values: readonly unknown[] }
  | { type: 'throw'; error: string }
>

export interface DryRun {
  readonly state: Record<string, unknown>
  readonly effects: readonly Effect[]
  /** A method of `ctx` that the step called, and whose result only the run itself can give. */
  readonly unsupportedCall: string | null
}

/** Runs the handler that `spec` has for an input, in the situation in which `instance` is now. */
export function runDry(
  instance: NodeInstance,
  spec: NodeSpec,
  original: { readonly state: Record<string, unknown>; readonly input: NodeInput },
): DryRun {
  const { state, input } = cloneGraph(original).copy
  const node = new DryNode(instance, spec, state)
  try {
    // A base does nothing when a timer fires that only its variant has.
    if (input.type !== 'timeout' || spec.definition.timeout.has(input.name))
      step(spec.definition, state, input, node.ctx)
  } catch (error) {
    node.record({ type: 'throw', error: String(error) })
  }
  return { state, effects: node.listEffects(), unsupportedCall: node.unsupportedCall }
}

type TimerEffect = Extract<Effect, { type: 'timer' }>

class DryNode implements RunningNode {
  readonly environment: NodeEnvironment
  readonly spec: NodeSpec
  readonly state: Record<string, unknown>
  readonly ctx: InstanceContext
  readonly timers: Timers
  readonly clock: RunningNode['clock']
  readonly localNow: number
  readonly generator = null
  readonly occupy = ignore
  unsupportedCall: string | null = null
  private readonly instance: NodeInstance
  private readonly effects: Effect[] = []
  /** The last setting of each timer, by its id. */
  private readonly settings = new Map<number, TimerEffect>()
  private copiedDisk: DiskImage | null = null

  constructor(instance: NodeInstance, spec: NodeSpec, state: Record<string, unknown>) {
    this.instance = instance
    this.spec = spec
    this.state = state
    this.clock = instance.clock
    this.localNow = instance.localNow
    this.timers = cloneGraph(instance.timers).copy
    this.environment = this.createEnvironment(instance)
    this.ctx = instance.ctx.copyFor(this)
    this.ctx.disk = this.recordWrites(this.ctx.disk)
  }

  /** Copied on first use, because few steps use it. Even a read can change it, by bit rot. */
  get disk(): DiskImage {
    const { disk, environment } = this.instance
    const replacements = new Map<object, unknown>([[environment, this.environment]])
    if (disk.observer !== null) replacements.set(disk.observer, null)
    this.copiedDisk ??= cloneGraph(disk, replacements).copy
    return this.copiedDisk
  }

  record(effect: Effect): void {
    this.effects.push(cloneGraph(effect).copy)
  }

  listEffects(): Effect[] {
    const { timers } = this.instance
    const armed = new Set(this.timers.listArmed().map(({ id }) => id))
    const cancelled = timers.listArmed().filter(({ id }) => !armed.has(id))
    return [
      ...this.effects,
      ...[...this.settings].filter(([id]) => armed.has(id)).map(([, setting]) => setting),
      ...cancelled.map(
        ({ id }): Effect => ({
          type: 'timer',
          name: timers.getName(id),
          key: timers.getKey(id),
          delay: null,
        }),
      ),
    ]
  }

  private recordCall(name: string, ...values: unknown[]): void {
    this.record({ type: 'call', name, values })
  }

  private recordWrites(disk: Disk): Disk {
    return {
      append: (file, bytes) => {
        this.recordCall('disk.append', file, bytes)
        return disk.append(file, bytes)
      },
      write: (file, offset, bytes) => {
        this.recordCall('disk.write', file, offset, bytes)
        return disk.write(file, offset, bytes)
      },
      read: (file) => disk.read(file),
      fsync: (file, completion) => disk.fsync(file, completion),
    }
  }

  /** Lists every member, so that a new one cannot reach the run unnoticed. */
  private createEnvironment(instance: NodeInstance): NodeEnvironment {
    const { environment: real } = instance
    // The nodes, followed by the connections that the step sends over.
    const addresses = [...real.nodes]
    const refuse = (name: string) => (): never => {
      this.unsupportedCall ??= name
      throw new Error(`ctx.${name} cannot run on a copy`)
    }
    return {
      now: real.now,
      nodes: real.nodes,
      rewindable: false,
      tracksWaitLocations: false,
      storage: real.storage,
      steadyNow: () => real.steadyNow(instance),
      locate: (_from, node) => real.locate(instance, node),
      isTransferring: (connection) => real.isTransferring(connection),
      findKind: (node) => real.findKind(node),
      getDeclaration: (node) => real.getDeclaration(node),
      random: (label) => real.random(label),
      workers: {
        load: () => real.workers.load(instance),
        submit: refuse('work'),
        cancel: refuse('cancelWork'),
      },
      timerOverrides: {
        next: (_node, name, key, drawn, delay) => {
          this.settings.set(this.timers.getId(name, key), { type: 'timer', name, key, delay })
          return drawn
        },
      },
      resolveAddress: (_from, to) => addresses.push(to) - 1,
      send: (_from, to, _type, message, call) =>
        this.record({ type: 'send', to: addresses[to]!, message, call }),
      output: (_node, value, part) => this.record({ type: 'output', part, value }),
      fsync: (_node, file, completion) => this.recordCall('disk.fsync', file, completion),
      close: (_from, connection) => this.recordCall('close', connection),
      removeNode: (_from, node, keepsDisk) => this.recordCall('removeNode', node, { keepsDisk }),
      complete: (_node, operation, output) => this.recordCall('complete', operation, output),
      fail: (_node, operation, reason) => this.recordCall('fail', operation, reason),
      connect: refuse('connect'),
      addNode: refuse('addNode'),
      invoke: refuse('invoke'),
      newCall: refuse('call'),
      getHandlers: () => [],
      setTimer: ignore,
      checkEmptyBroadcast: ignore,
      recordDiskFault: ignore,
      note: ignore,
      measure: ignore,
    }
  }
}
