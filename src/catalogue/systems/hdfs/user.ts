import { formatValue } from '../../../simulator/data/format.ts'
import type { Random } from '../../../simulator/kernel/random.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Context } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import { part } from '../../../simulator/node/parts/part.ts'
import * as is from '../../../simulator/options/checks.ts'
import { eventually } from '../../../simulator/properties/eventually.ts'
import { hdfsClient } from './client.ts'
import type { HdfsAnswer, HdfsClientOptions, HdfsRequest } from './requests.ts'

/** A request, or a pause in µs. */
export type HdfsStep = HdfsRequest | Micros

/** Options of `hdfsUser`. The steps run in sequence, regardless of their results. */
export interface HdfsUserOptions {
  /** `hdfsCluster(…).client`. */
  readonly hdfs: HdfsClientOptions
  /**
   * Number of random operations, on two shared log files and on the user's own files.
   * @defaultValue 0
   */
  readonly operations?: number
  /** Steps to run after the random operations. */
  readonly script?: readonly HdfsStep[]
}

/** Progress of an `hdfsUser`. After a crash it continues with the next step. */
export interface HdfsUser {
  /** Index of the current operation, which is a group of steps. */
  operation: number
  /** Index of the next step within that operation. */
  step: number
  /** The request in flight. */
  asked: HdfsRequest | null
  /** The response to the last completed request. */
  answer: HdfsAnswer | null
  isDone: boolean
}

type Ctx = Context<never, HdfsUserOptions, 'next'>

/** The nested HDFS client. `dfs.ask` sends it a request, and `answered` handles the response. */
const dfs = part('dfs', hdfsClient, {
  options: ({ hdfs }: HdfsUserOptions) => hdfs,
  answered(
    state: HdfsUser,
    answer: HdfsAnswer,
    ctx: Ctx,
    [operation, startTime]: [number, Micros],
  ) {
    // Record the response in the operation history that the checkers read.
    ctx.complete(operation, answer)
    if (answer.type === 'records') ctx.measure('read', ctx.steadyNow - startTime, 'µs')
    state.asked = null
    state.answer = answer
    ctx.after(0, 'next')
  },
})

const definition = defineNode<HdfsUser, never, HdfsUserOptions, 'next', never, readonly HdfsStep[]>(
  'hdfs-user',
  {
    initial: () => ({ operation: 0, step: 0, asked: null, answer: null, isDone: false }),
    persistent: ['operation', 'step'],
    parts: [dfs],
    operations(options, random, { self }) {
      const { hdfs, operations = 0, script = [] } = options
      return [
        ...Array.from({ length: operations }, (_, index) =>
          generateOperation(`${self}.${index}`, hdfs, random),
        ),
        script,
      ]
    },
    boot: runNextStep,
    timeout: { next: runNextStep },
    steady: ['next'],
  },
)

/**
 * A workload node that runs random operations and a script, and records them in the history. Fault
 * generators target it too, because leases exist to handle writer crashes.
 */
export const hdfsUser = withOptionChecks(
  definition,
  'hdfsUser()',
  {
    hdfs: is.satisfying<HdfsClientOptions>(
      'hdfsCluster(…).client',
      ({ nameNodes }) => nameNodes !== undefined,
    ),
    operations: is.size({ min: 0 }),
    script: is.list(is.anything),
  },
  ['hdfs'],
)

function runNextStep(state: HdfsUser, ctx: Ctx): void {
  const operations = ctx.operations as readonly (readonly HdfsStep[])[]
  while (state.step === operations[state.operation]?.length) {
    state.operation++
    state.step = 0
  }
  const step = operations[state.operation]?.[state.step++]
  if (step === undefined) state.isDone = true
  else if (typeof step === 'number') ctx.after(step, 'next')
  else {
    state.asked = step
    // The last argument is passed back to `answered`.
    dfs.ask(state, ctx, step, [ctx.invoke(step), ctx.steadyNow])
  }
}

/**
 * Generates one operation as a group of steps, so that a file is never left open when a failing run
 * is minimized by removing operations.
 */
function generateOperation(
  name: string,
  { heartbeat, packetSize }: HdfsClientOptions,
  random: Random,
): HdfsStep[] {
  const pause = () => random.int(0, 4 * heartbeat)
  const createRecords = (batch: string) => {
    const records = Array.from(
      { length: random.int(1, 3) },
      (_, index) => `${name}${batch}${index}`,
    )
    return { records, bytes: records.length * packetSize }
  }
  const path = random.pick(['/logs/a', '/logs/b'])
  const temporary = `/tmp/${name}`
  const ownPath = `/home/${name}`
  const kind = random.pick(['append', 'append', 'read', 'read', 'own'])
  if (kind === 'read') return [pause(), { type: 'read', path }, pause(), { type: 'read', path }]
  if (kind === 'append')
    return [
      { type: 'create', path },
      { type: 'append', path },
      { type: 'write', path, ...createRecords('a') },
      { type: 'hflush', path },
      pause(),
      { type: 'write', path, ...createRecords('b') },
      pause(),
      { type: 'close', path },
    ]
  return [
    { type: 'put', path: temporary, ...createRecords('a') },
    { type: 'rename', path: temporary, to: ownPath },
    pause(),
    random.chance(1, 2)
      ? { type: 'delete', path: ownPath }
      : { type: 'setReplication', path: ownPath, replication: random.pick([2, 4]) },
  ]
}

/** Liveness: once the cluster has healed, all running users finish their steps. */
export const everyRequestIsAnswered = eventually(
  'every request is answered',
  hdfsUser,
  (_users, nodes) => {
    const waiting = nodes.find(({ up, state }) => up && !state.isDone)
    return (
      waiting === undefined ||
      `${waiting.id} waits for ${formatValue(waiting.state.asked ?? 'a pause to end')}`
    )
  },
)
