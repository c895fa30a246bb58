// A simulated client of a key-value store, which records its reads and writes in the history.

import type { RegisterInput } from '../../../simulator/checkers/models/register.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { NodeId, ProgramContext, Wait } from '../../../simulator/node/context.ts'
import { defineProgram } from '../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { EventuallyOptions } from '../../../simulator/properties/eventually.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import type { KeyValueRequest, KeyValueResponse } from '../key-value.ts'
import { getGrowingTimeout, pickSuccessor } from '../server-rotation.ts'
import { type ClientProgress, createOperationsReturnProperty } from './client-progress.ts'
import { registerWorkload } from './mixes.ts'
import { type PaceOptions, planOperations, readThinkTime, workloadShape } from './pace.ts'
import type { Workload } from './workload.ts'

/** The options of {@link keyValueClient}. */
export interface KeyValueClientOptions extends PaceOptions {
  /** The servers to send requests to. */
  readonly servers: readonly NodeId[]
  /**
   * The operation generator.
   * @defaultValue `registerWorkload()`
   */
  readonly workload?: Workload<RegisterInput>
  /**
   * The number of operations.
   * @defaultValue 10
   */
  readonly operations?: number
  /**
   * How long to wait for a response before trying the next server, in µs.
   * @defaultValue 300 ms, and 300 ms more for each 100 timeouts of one request
   */
  readonly timeout?: Micros
  /**
   * How long to retry an operation before leaving it indeterminate and moving on, in µs. By default
   * it retries forever.
   */
  readonly giveUpAfter?: Micros
}

/** A planned operation, with the think time before it (`after`) in µs. */
export interface KeyValueClientOperation {
  readonly after: Micros
  readonly input: RegisterInput
}

/** The state of a key-value client. */
export interface KeyValueClient extends ClientProgress {
  /**
   * The counter of the client's latest write. Persistent, so that no two of its writes share a
   * version.
   */
  counter: number
}

type Message = KeyValueRequest | KeyValueResponse
type Ctx = ProgramContext<Message, KeyValueClientOptions>

const defaultWorkload = registerWorkload()

const definition = defineProgram<
  KeyValueClient,
  Message,
  KeyValueClientOptions,
  KeyValueClientOperation
>('key-value-client', {
  client: true,
  steady: true,
  persistent: ['counter'],
  initial: ({ servers }) => ({ favourite: servers[0]!, counter: 0, over: 0, planned: 0 }),
  operations: (options, random, { self }) =>
    planOperations(options, options.workload ?? defaultWorkload, random, self),
  *run(state, ctx) {
    const { operations } = ctx
    const { giveUpAfter = Infinity, servers } = ctx.options
    state.planned = operations.length
    // Clients begin at different servers, as behind a load balancer.
    state.favourite = ctx.random.pick(servers)
    for (const planned of operations) {
      yield* ctx.sleep(readThinkTime(planned, ctx.self))
      const { input } = planned
      // Records the invocation in the history. Without `complete`, it stays indeterminate.
      const operation = ctx.invoke(input)
      const output = yield* executeOperation(state, ctx, input, ctx.steadyNow + giveUpAfter)
      state.over++
      if (output !== null) ctx.complete(operation, output.value)
    }
  },
})

/**
 * A key-value store client that tries each server in turn until one responds. For a write, it first
 * reads the latest version and picks a higher one, so that retries are idempotent.
 */
export const keyValueClient = withOptionChecks(
  definition,
  'keyValueClient()',
  {
    servers: is.nameList(),
    ...workloadShape,
    timeout: is.time(),
    // `is.limit` also accepts `Infinity`.
    giveUpAfter: is.limit(is.number({ min: 0 })),
  },
  ['servers'],
)

/** Returns the operation's output, or `null` if the deadline passed. */
function* executeOperation(
  state: KeyValueClient,
  ctx: Ctx,
  input: RegisterInput,
  deadline: Micros,
): Wait<{ value: unknown } | null> {
  const key = `${input.key ?? ''}`
  if (input.f === 'read') {
    const response = yield* callWithRetries(state, ctx, { type: 'get', key }, deadline)
    return response?.type === 'got' ? { value: response.value } : null
  }
  const latest = yield* callWithRetries(state, ctx, { type: 'version', key }, deadline)
  if (latest?.type !== 'versionRead') return null
  state.counter = Math.max(state.counter, latest.counter) + 1
  const put = {
    type: 'put',
    key,
    counter: state.counter,
    writer: ctx.self,
    value: input.value,
  } as const
  const written = yield* callWithRetries(state, ctx, put, deadline)
  return written === null ? null : { value: null }
}

/**
 * Tries each server in turn until one responds. Returns `null` once the client's clock reaches
 * `deadline`.
 */
function* callWithRetries(
  state: KeyValueClient,
  ctx: Ctx,
  request: KeyValueRequest,
  deadline: Micros,
): Wait<KeyValueResponse | null> {
  for (let timeouts = 0; ctx.steadyNow < deadline;) {
    const { servers, timeout = getGrowingTimeout(timeouts) } = ctx.options
    const response = (yield* ctx.call(state.favourite, request, timeout)) as KeyValueResponse | null
    if (response === null) timeouts++
    else if (response.type !== 'unavailable') return response
    state.favourite = pickSuccessor(servers, state.favourite)
    if (response !== null) yield* ctx.sleep(ms(10))
  }
  return null
}

/** Once faults stop, every operation of a key-value client returns, within `within` µs if given. */
export function everyKeyValueOperationReturns(options: EventuallyOptions = {}): Property {
  return createOperationsReturnProperty(keyValueClient, options)
}
