import { cloneGraph } from '../data/clone.ts'
import type { Random } from '../kernel/random.ts'
import type { Micros } from '../kernel/time.ts'
import type { Location } from '../network/topology.ts'
import { isConnection } from './connection.ts'
import type { NodeId } from './context.ts'
import type { NodeSpec } from './definition.ts'
import { Host } from './host.ts'
import type { ProgramTape } from './program-tape.ts'
import type { MessageHandlers, Workers, World } from './world.ts'

/** Gives a node the program of a tape, after the first `count` things that happened to it; nobody else notices. */
export function relive(host: Host, { inputs, numbers, state, stream }: ProgramTape, count: number): void {
  const echo = new Echo(host.world, numbers)
  const again = new Host(echo, host.id, host.index, host.spec, host.ctx)
  again.state = cloneGraph(state).copy
  again.ctx.stream = stream && cloneGraph(stream).copy
  again.ctx.operations = host.ctx.operations
  for (const input of inputs.slice(0, count)) {
    echo.now = input.now
    try {
      if (input.type === 'start') again.boot()
      else if (input.type === 'timeout') again.program!.timeout()
      else if (input.type === 'worked') again.program!.worked()
      else if (input.type === 'chance') again.drawFrom(input.seed)
      else again.program!.deliver(input.from, input.message, input.call, input.connection)
    } catch {
      // It threw then, too, and that was told then.
    }
  }
  host.adopt(again)
}

/** The world as a program finds it that lives again: it answers what it answered, and does nothing. */
class Echo implements World {
  now: Micros = 0
  readonly rewindable = false
  readonly placesWaits = false
  readonly nodes: readonly NodeId[]
  readonly storage: World['storage']
  readonly workers: Workers
  readonly timerFates = null
  private readonly world: World
  private readonly numbers: Iterator<number>

  constructor(world: World, numbers: readonly number[]) {
    this.world = world
    this.nodes = world.nodes
    this.storage = world.storage
    this.numbers = numbers.values()
    this.workers = {
      take: () => this.numbers.next().value === 1,
      load: () => ({ running: this.numbers.next().value!, waiting: this.numbers.next().value! }),
      cancel: () => 0,
    }
  }

  address(from: Host, to: NodeId): number {
    return isConnection(to) ? 0 : this.world.address(from, to)
  }

  connect(): number {
    return this.numbers.next().value!
  }

  steadyNow(): Micros {
    return this.numbers.next().value!
  }

  locate(from: Host, node: NodeId): Location {
    return this.world.locate(from, node)
  }

  random(label: string): Random {
    return this.world.random(label)
  }

  handlersOf(spec: NodeSpec): MessageHandlers {
    return this.world.handlersOf(spec)
  }

  newCall(): number {
    return this.numbers.next().value!
  }

  invoke(): number {
    return this.numbers.next().value!
  }

  close(): void {}
  addNode(): number {
    return this.numbers.next().value!
  }

  removeNode(): void {}
  send(): void {}
  checkEmptyBroadcast(): void {}
  setTimer(): void {}
  fsync(): void {}
  note(): void {}
  measure(): void {}
  complete(): void {}
  fail(): void {}
  diskFault(): void {}
}
