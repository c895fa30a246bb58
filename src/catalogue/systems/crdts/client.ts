import {
  createThinkTimeSampler,
  type PaceOptions,
  paceShape,
} from '../../../protocols/problems/workloads/pace.ts'
import type { Workload } from '../../../protocols/problems/workloads/workload.ts'
import { sumBy } from '../../../simulator/data/collections.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { defineProgram } from '../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import { eventuallyAlways } from '../../../simulator/properties/eventually-always.ts'
import { isHealthy } from '../../../simulator/properties/healthy-nodes.ts'
import { type Addition, pnCounter } from './counters.ts'
import type { Write } from './registers.ts'
import { type CrdtMessage, crdtReplica } from './replica.ts'
import type { SetUpdate } from './sets.ts'

/** Generates a client's next update. */
type UpdateGenerator<Update> = Workload<Update>['next']

/** The options of {@link crdtClient}. */
export interface CrdtClientOptions extends PaceOptions {
  /** The only replica that it contacts; another one could not deduplicate its retries. */
  readonly replica: NodeId
  /** Generates the updates, such as `additions`. */
  readonly updates: UpdateGenerator<unknown>
  /**
   * Number of updates.
   * @defaultValue 10
   */
  readonly operations?: number
  /**
   * Retry interval in µs.
   * @defaultValue 200 ms
   */
  readonly retryEvery?: Micros
}

/** State of a CRDT client. */
export interface CrdtClient {
  /** Acknowledged updates. `open` is the pending one, which may or may not have been applied. */
  acknowledged: unknown[]
  open: unknown
}

/** One operation of a CRDT client. */
export interface PlannedUpdate {
  /** The think time before it, in µs. */
  readonly after: Micros
  readonly update: unknown
}

const definition = defineProgram<CrdtClient, CrdtMessage, CrdtClientOptions, PlannedUpdate>(
  'crdt-client',
  {
    client: true,
    // Its waits follow the monotonic clock.
    steady: true,
    initial: () => ({ acknowledged: [], open: null }),
    operations(options, random, { self }) {
      const drawThinkTime = createThinkTimeSampler(options)
      return Array.from({ length: options.operations ?? 10 }, (_, index): PlannedUpdate => {
        const after = drawThinkTime(random)
        return { after, update: options.updates(random, self, index + 1) }
      })
    },
    *run(state, ctx) {
      const { replica, retryEvery = ms(200) } = ctx.options
      for (const [index, { after, update }] of ctx.operations.entries()) {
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
  },
)

/** A client that sends updates to one replica, retrying each until it is acknowledged. */
export const crdtClient = withOptionChecks(
  definition,
  'crdtClient()',
  {
    replica: is.name(),
    updates: is.callback(),
    operations: is.size({ min: 0 }),
    retryEvery: is.time(),
    ...paceShape,
  },
  ['replica', 'updates'],
)

/** Additions from -5 to 5, for counters. */
export const additions: UpdateGenerator<Addition> = (random) => ({
  f: 'add',
  value: random.int(-5, 5),
})

/** Additions from 1 to 5, for counters that only grow. */
export const growth: UpdateGenerator<Addition> = (random) => ({ f: 'add', value: random.int(1, 5) })

/** Register writes, each with a unique value. */
export const writes: UpdateGenerator<Write> = (_random, client, number) => ({
  f: 'write',
  value: `${client}.${number}`,
})

/** Random additions and removals of three set elements. */
export const elements: UpdateGenerator<SetUpdate> = (random) => ({
  f: random.chance(1, 2) ? 'add' : 'remove',
  value: random.pick(['x', 'y', 'z']),
})

/**
 * After healing, a `pnCounter` includes every acknowledged addition, and each pending one at most
 * once.
 */
export const everyAdditionCounts = eventuallyAlways(
  'every acknowledged addition counts',
  { client: crdtClient, replica: crdtReplica },
  ({ client }, { replica }) => {
    const sum = (updates: readonly Addition[]) => sumBy(updates, ({ value }) => value)
    const acknowledged = client.flatMap((state) => state.acknowledged as Addition[])
    const acknowledgedSum = sum(acknowledged)
    const open = client.flatMap(({ open }) => (open === null ? [] : [open as Addition]))
    const pendingDecrements = sum(open.filter(({ value }) => value < 0))
    const pendingIncrements = sum(open.filter(({ value }) => value > 0))
    const { value } = pnCounter()
    const counted = replica.filter(isHealthy).map(({ state }) => value(state.data as never))
    // Fractions are summed in another order here, which rounds differently.
    const values = [...acknowledged, ...open].map((update) => update.value)
    const slack = values.every(Number.isInteger)
      ? 0
      : values.length * Number.EPSILON * sumBy(values, Math.abs)
    const isInRange = counted.every(
      (total) =>
        total >= acknowledgedSum + pendingDecrements - slack &&
        total <= acknowledgedSum + pendingIncrements + slack,
    )
    return (
      isInRange ||
      `replicas have counted ${counted.join(', ')}, where ${acknowledgedSum} was acknowledged`
    )
  },
)
