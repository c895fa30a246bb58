import { eventuallyAlways } from '../../checkers/eventually-always.ts'
import type { Property } from '../../checkers/property.ts'
import { type Micros, ms } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { NodeId } from '../../node/context.ts'
import { defineProgram } from '../../node/define-node.ts'
import * as is from '../../options/checks.ts'
import { type PaceOptions, paceShape, pauseDrawer } from '../../workloads/pace.ts'
import type { Workload } from '../../workloads/workload.ts'
import type { Addition } from './counters.ts'
import { pnCounter } from './counters.ts'
import type { Write } from './registers.ts'
import { type CrdtMessage, crdtReplica } from './replica.ts'
import type { SetUpdate } from './sets.ts'

/** Draws a client's next update. */
type Draw<Update> = Workload<Update>['next']

export interface CrdtClientOptions extends PaceOptions {
  /** The replica that it asks: another could not know which of its updates it has made. */
  readonly replica: NodeId
  /** Draws an update, such as `additions`. */
  readonly updates: Draw<unknown>
  /** How many; 10 unless told. */
  readonly operations?: number
  /** After how long it asks again, µs; 200 ms unless told. */
  readonly retryEvery?: Micros
}

/** A client that makes updates, as properties see it. */
export interface CrdtClient {
  /** Updates that were acknowledged, and the one that may have been made. */
  acknowledged: unknown[]
  open: unknown
}

interface Planned {
  readonly after: Micros
  readonly update: unknown
}

const definition = defineProgram<CrdtClient, CrdtMessage, CrdtClientOptions>('crdt-client', {
  client: true,
  initial: () => ({ acknowledged: [], open: null }),
  operations(options, random, { self }) {
    const pause = pauseDrawer(options)
    return Array.from({ length: options.operations ?? 10 }, (_, index): Planned => {
      const after = pause(random)
      return { after, update: options.updates(random, self, index + 1) }
    })
  },
  *run(state, ctx) {
    const { replica, retryEvery = ms(200) } = ctx.options
    for (const [index, { after, update }] of (ctx.operations as readonly Planned[]).entries()) {
      yield* ctx.sleep(after)
      state.open = update
      const operation = ctx.invoke(update)
      const id = `${ctx.self}#${index + 1}`
      while ((yield* ctx.call(replica, { type: 'update', id, update }, retryEvery)) === null);
      ctx.complete(operation)
      state.acknowledged.push(update)
      state.open = null
    }
  },
})

const checkOptions = is.options<CrdtClientOptions>(
  {
    replica: is.name(),
    updates: is.callback(),
    operations: is.integer(undefined, 0),
    retryEvery: is.time(),
    ...paceShape,
  },
  ['replica', 'updates'],
)

/** Makes updates at one replica, each until it is acknowledged. */
export const crdtClient = configured(definition, (options: CrdtClientOptions) =>
  checkOptions(options, 'crdtClient()'),
)

/** Additions from -5 to 5, for counters. */
export const additions: Draw<Addition> = (random) => ({ f: 'add', value: random.int(-5, 5) })

/** Additions from 1 to 5, for counters that only grow. */
export const growth: Draw<Addition> = (random) => ({ f: 'add', value: random.int(1, 5) })

/** Writes of registers, each of a value of its own. */
export const writes: Draw<Write> = (_random, client, number) => ({
  f: 'write',
  value: `${client}.${number}`,
})

/** Three elements that are added and removed again. */
export const elements: Draw<SetUpdate> = (random) => ({
  f: random.chance(1, 2) ? 'add' : 'remove',
  value: random.pick(['x', 'y', 'z']),
})

/** Once all is whole again, a `pnCounter` has counted what was acknowledged, and what is open once at most. */
export const everyAdditionCounts: Property = eventuallyAlways(
  'every acknowledged addition counts',
  { client: crdtClient, replica: crdtReplica },
  ({ client, replica }) => {
    const sum = (updates: readonly unknown[]) =>
      (updates as unknown as readonly Addition[]).reduce((total, { value }) => total + value, 0)
    const least = sum(client.flatMap(({ acknowledged }) => acknowledged))
    const open = client.flatMap(({ open }) => (open === null ? [] : [open as Addition]))
    const down = sum(open.filter(({ value }) => value < 0))
    const up = sum(open.filter(({ value }) => value > 0))
    const { value } = pnCounter()
    const counted = replica.map(({ data }) => value(data as never))
    const isRight = counted.every((total) => total >= least + down && total <= least + up)
    return isRight || `replicas have counted ${counted.join(', ')}, where ${least} was acknowledged`
  },
)
