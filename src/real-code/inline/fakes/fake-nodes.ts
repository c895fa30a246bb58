// The nodes that `sim.fake` declares in one run.

import type { DiagnosticLevels } from '../../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'
import { isThenable } from '../../../simulator/node/step.ts'
import * as is from '../../../simulator/options/checks.ts'
import { invalidValue } from '../../../simulator/options/messages.ts'
import { FakeUsage } from '../checks/fake-usage.ts'
import type { Incarnation } from '../node/incarnation.ts'
import type { RunState } from '../run/run-state.ts'
import { isReference } from '../values.ts'
import type { LoggedMessage } from './call-log.ts'
import { ClassObserver } from './class-observer.ts'
import { ConnectionPool } from './connection-pool.ts'
import { FakeClient } from './fake-client.ts'
import type { FakeDiscoveries } from './fake-discoveries.ts'
import type { FakeContext } from './method-use.ts'
import { SharingCheck } from './sharing/sharing-check.ts'

const checkOptions = is.options<{
  readonly error?: () => unknown
  readonly local?: readonly string[]
}>({ error: is.callback(), local: is.list(is.name()) })

/** The context of the run that first used each fake. */
const firstUses = new WeakMap<object, FakeContext>()

export class FakeNodes {
  readonly log: LoggedMessage[] = []
  readonly usage = new FakeUsage()
  private readonly pools = new Map<string, ConnectionPool>()
  private readonly objects = new Map<string, object>()
  private readonly context: FakeContext

  constructor(run: RunState, discoveries: FakeDiscoveries, levels: DiagnosticLevels | undefined) {
    this.context = {
      run,
      discoveries,
      classes: new ClassObserver(run, discoveries),
      sharing: new SharingCheck(),
      usage: this.usage,
      levels,
    }
  }

  has(name: string): boolean {
    return this.pools.has(name)
  }

  /** Whether a value is the client of a fake, or a part of one. */
  isClient(value: unknown): boolean {
    return this.context.classes.clients.has(value as object)
  }

  /** Returns the fake's client. */
  add(name: string, fake: unknown, options: unknown = {}): object {
    const where = `sim.fake('${name}')`
    if (!isReference(fake))
      throw invalidValue(`the second argument of ${where}`, 'an object with async methods', fake)
    is.ensure(
      !('then' in fake && isThenable(fake)),
      `${where} got a promise. Create the fake without waiting, and fill it after declaring the nodes.`,
    )
    is.ensure(
      (firstUses.get(fake) ?? this.context) === this.context,
      `${where} got the same object in two runs, so each run would start with the data of the last. Create it inside the test body. For a module or a plain object without state, pass { ...fake }. For a client, wrap its methods: { send: async (command) => client.send(command) }.`,
    )
    is.ensure(
      !isFactory(fake),
      `${where} got a function without parameters. If it creates the fake, call it. If it is the fake, declare it async.`,
    )
    const { error, local = [] } = checkOptions(options, where)
    firstUses.set(fake, this.context)
    this.context.discoveries.survivingState.noteFake(name, fake)
    const pool = new ConnectionPool(name, error, this.log)
    this.pools.set(name, pool)
    this.objects.set(name, fake)
    return new FakeClient({ name, root: fake, pool, context: this.context }, local).proxy
  }

  /** Starts or restarts a fake's node. Its object and its running methods survive a crash. */
  start(name: string, createNode: () => Incarnation): void {
    const pool = this.pools.get(name)!
    if (pool.server === undefined) {
      pool.server = createNode()
      pool.server.isDurable = true
      pool.server.result = { value: undefined }
      pool.server.describer?.state.watchFake(this.objects.get(name)!)
    } else pool.server.resume()
  }

  /** Returns false if a message has nothing to do with a fake. */
  receive(node: Incarnation, message: AnyMessage): boolean {
    for (const pool of this.pools.values()) if (pool.receive(node, message)) return true
    if (!this.has(node.name)) return false
    throw node.run.refuse(
      new UsageError(
        `'${node.instance.ctx.from}' sent a message or opened a socket to '${node.name}', which is a fake. Call the object that sim.fake returned. Give it to a program in place of the module that has opened the socket (see docs/fakes.md#give-a-program-a-fake).`,
      ),
    )
  }

  /** Runs an event of any node. */
  runEvent(node: Incarnation, event: () => void): void {
    if (this.has(node.name)) {
      this.context.discoveries.survivingState.forgetCleared()
      this.context.sharing.runAs('fake', event)
    } else event()
  }

  /** Call it when the test has finished or failed. It may refuse the run. */
  finish(): void {
    const { run, sharing, discoveries } = this.context
    if (run.refusal !== null || run.purpose === 'probe') return
    for (const shared of sharing.fakes) shared.finish()
    discoveries.survivingState.finishRun(run, this.log)
  }

  /** Call it after every event. */
  detectCrashes(): void {
    for (const pool of this.pools.values()) pool.detectCrashes()
  }
}

/**
 * `sim.node` takes such a function, so it is an easy mistake. This reads the full text, because a
 * working fake may have a comment in place of the parameters that it ignores.
 */
function isFactory(fake: object): boolean {
  if (typeof fake !== 'function' || Object.keys(fake).length > 0) return false
  return /^(?:function [\w$]+)?\(\)/.test(Function.prototype.toString.call(fake))
}
