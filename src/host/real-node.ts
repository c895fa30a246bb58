import { deserialize, serialize } from '../data/serialize.ts'
import type { AnyMessage } from '../node/context.ts'
import { defineNode } from '../node/define-node.ts'
import type { NodeDefinition, NodeSpec } from '../node/definition.ts'
import type { Host } from '../node/host.ts'
import type { HostContext } from '../node/host-context.ts'
import { restorers } from '../simulation/ambient-guard.ts'
import { modulesOf } from './builtins/catalogue.ts'
import { outputOf } from './builtins/standard-streams.ts'
import { immediatesOf } from './builtins/timers.ts'
import { Volume } from './files/volume.ts'
import { Guest } from './guest.ts'
import type { Launch } from './launch.ts'
import { hashProgram } from './loader/program-hash.ts'
import { taskKinds } from './loop/agenda.ts'
import { reportsOf } from './reports.ts'
import { type Packet, packetSizes, packetTypes } from './sockets/packets.ts'
import { portsOf } from './sockets/ports.ts'

/** Real programs run only in the simulator, where the node behind a context is a `Host`. */
type RealContext = HostContext & { readonly host: Host }

type Handler<Given extends unknown[]> = (state: unknown, ...given: Given) => void

/** What a program is told besides packets and signals, within its process. */
export interface Adapter {
  started(): void
  received(message: AnyMessage): void
}

/** The latest process of each node. */
const guests = new WeakMap<Host, Guest>()

/** Whether the event under way is kept from the program, as `explain` tries whether it is needed. */
let isUnheard = false

restorers.push(() => (isUnheard = false))

function unheard<Result>(handle: () => Result): Result {
  isUnheard = true
  try {
    return handle()
  } finally {
    isUnheard = false
  }
}

/** The node that starts a program, passes on to it what happens, and sees to its end. */
export function realNode<State>(launch: Launch, adapter?: Adapter): NodeSpec<State> {
  const { kind, client = false, operations, signals = [] } = launch
  const initial = serialize(launch.state ?? {}, { prefersToJson: true })

  function start(state: unknown, { host }: RealContext): void {
    if (isUnheard) return
    guests.set(host, new Guest(host, launch))
    turn(state, host, ({ jobs }) => {
      const load = () => modulesOf().load(launch.entry)
      // Node runs an ES module as a microtask, so that its promises come before its ticks.
      jobs.run(launch.entry.compiled.isModule ? () => jobs.microtasks.push(load, undefined) : load)
      if (adapter !== undefined) jobs.run(adapter.started)
    })
  }

  function boot(state: unknown, ctx: RealContext): void {
    const { disk, world } = ctx.host
    disk.mounted ??= new Volume(ctx.host, launch)
    for (const [index, { at }] of signals.entries())
      if (at >= world.now) ctx.after(at - world.now, 'signal', `${index}`)
    start(state, ctx)
  }

  const timeout = new Map<string, Handler<[RealContext, string]>>()
  for (const name of taskKinds)
    timeout.set(name, (state, { host }) => {
      turn(state, host, wake)
    })
  timeout.set('restart', start)
  timeout.set('signal', (state, ctx, index) => signalled(state, signals[Number(index)]!, ctx))

  const on = new Map<string, Handler<[never, RealContext]>>(packetTypes.map((type) => [type, received]))
  on.set('SIGNAL', signalled)
  if (adapter !== undefined) {
    const known = new Map(on)
    const other: Handler<[AnyMessage, RealContext]> = (state, message, { host }) => {
      turn(state, host, ({ jobs }) => jobs.run(() => adapter.received(message)))
    }
    on.get = (type) => known.get(type) ?? other
  }

  const plain = defineNode<object, Packet>(kind, {
    initial: () => deserialize(initial) as Record<string, unknown>,
    client,
    sizes: packetSizes,
    ...(operations && { operations: (_, random, outlook) => operations(random, outlook) }),
  })
  const definition = {
    ...plain.definition,
    isReal: true,
    unheard,
    steady: () => true,
    boot,
    on,
    timeout,
    hashProgram: () => hashProgram(launch.entry),
  }
  return { kind, definition: definition as unknown as NodeDefinition, options: {} }
}

function wake(guest: Guest): void {
  guest.wake(isUnheard)
}

function signalled(state: unknown, { signal }: { readonly signal: string }, { host }: RealContext): void {
  turn(state, host, (guest) => guest.jobs.run(() => guest.signal(signal)))
}

function received(state: unknown, packet: Packet, ctx: RealContext): void {
  const isHeard = turn(state, ctx.host, (guest) => portsOf(guest).receive(packet, ctx.from, ctx.connection))
  if (!isHeard && packet.type === 'SYN' && ctx.connection !== '') ctx.close(ctx.connection)
}

/** One round of a process's event loop; false when the process has ended before. */
function turn(state: unknown, host: Host, body: (guest: Guest) => void): boolean {
  const guest = guests.get(host)!
  const reports = reportsOf(guest)
  reports.begin(state as Record<string, unknown>)
  if (guest.isOver) return false
  guest.turn(() => {
    if (!isUnheard || body === wake) body(guest)
    immediatesOf(guest).run()
    reports.look()
    if (guest.holds === 0) runOut(guest)
  })
  if (guest.isOver) bury(guest)
  reports.end()
  return true
}

/** Nothing keeps a process alive. */
function runOut(guest: Guest): void {
  const { jobs, emitter } = guest
  jobs.run(() => emitter?.emit('beforeExit', emitter.exitCode ?? 0))
  immediatesOf(guest).run()
  if (guest.holds === 0) jobs.run(() => guest.exit(emitter?.exitCode ?? (modulesOf().isUnsettled ? 13 : 0)))
}

/** Does what the operating system does when a process ends. @throws why it has failed, unless it has a supervisor. */
function bury(guest: Guest): void {
  const { host, launch } = guest
  const ending = guest.ending!
  const output = outputOf(guest)
  output.close()
  portsOf(guest).close()
  const isSupervised = launch.restartAfter !== undefined
  if (ending.by === 'refusal' || (ending.by === 'error' && !isSupervised)) throw ending.error
  if (ending.by === 'error') output.write(2, `${String(ending.error)}\n`)
  const code = ending.by === 'exit' ? ending.code : 1
  host.ctx.note(ending.by === 'signal' ? `is killed by ${ending.signal}` : `exits with ${code}`)
  if (isSupervised) {
    reportsOf(guest).forget()
    host.ctx.after(launch.restartAfter, 'restart')
  } else if (ending.by === 'signal') reportsOf(guest).forget()
  else if (code !== 0) {
    const why =
      code === 13 && modulesOf(guest).isUnsettled
        ? 'it awaits what nothing is left to bring about'
        : output.complaint
    throw Object.assign(new Error(`the program exited with ${code}${why === '' ? '' : `: ${why}`}`), {
      stack: undefined,
    })
  }
}
