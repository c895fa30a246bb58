import { createOperationsReturnProperty } from '../../../protocols/problems/workloads/client-progress.ts'
import { type PlannedOperation, workloadShape } from '../../../protocols/problems/workloads/pace.ts'
import {
  endOperation,
  type RegisterClient,
  type RegisterClientOptions,
  registerClient,
} from '../../../protocols/problems/workloads/register-client.ts'
import type { RegisterInput } from '../../../simulator/checkers/models/register.ts'
import type { Context } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import { part } from '../../../simulator/node/parts/part.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { EventuallyOptions } from '../../../simulator/properties/eventually.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import {
  sessionShape,
  type ZookeeperAnswer,
  type ZookeeperClientOptions,
  zookeeperClient,
} from './client.ts'

/** Options of `zookeeperStoreClient`, which treats each znode as a register. */
export interface ZookeeperStoreClientOptions extends ZookeeperClientOptions, RegisterClientOptions {
  /**
   * Set a watch with every read.
   * @defaultValue false
   */
  readonly watches?: boolean
}

type Ctx = Context<never, ZookeeperStoreClientOptions, 'next'>

/**
 * The nested ZooKeeper client. `session.ask` sends it a request, and `answered` handles the
 * response.
 */
const session = part('session', zookeeperClient, {
  options: ({
    workload,
    operations,
    thinkTime,
    rate,
    watches,
    ...options
  }: ZookeeperStoreClientOptions) => options,
  answered(state: RegisterClient, response: ZookeeperAnswer, ctx: Ctx) {
    const { current } = state
    if (current === null || response.type === 'changed') return
    const { operation, input } = current
    const { zxid } = response
    if (response.type === 'done')
      ctx.complete(
        operation,
        input.f === 'read'
          ? { zxid, value: (response.value as { readonly data: string }).data }
          : { zxid },
      )
    else if (input.f === 'read') {
      if (response.why === 'noNode') ctx.complete(operation, { zxid, value: null })
      else ctx.fail(operation, response.why)
    } else if (response.why === 'noNode' || response.why === 'nodeExists') {
      write(state, input, response.why === 'noNode' ? 'create' : 'setData', ctx)
      return
    }
    // A write whose connection was lost may or may not take effect, so its operation stays open.
    endOperation(state, ctx)
  },
})

const definition = defineNode<
  RegisterClient,
  never,
  ZookeeperStoreClientOptions,
  'next',
  never,
  PlannedOperation<RegisterInput>
>('zookeeper-store-client', {
  // The generic register workload, which calls `sendOperation` for each operation.
  ...registerClient(({ servers }: ZookeeperStoreClientOptions) => servers, sendOperation),
  parts: [session],
})

const checkOptions = is.options<ZookeeperStoreClientOptions>(
  {
    ...sessionShape,
    ...workloadShape,
    watches: is.boolean(),
  },
  ['servers'],
)

/**
 * A client that reads and writes znodes and records a history for the `orderedSequential` checker.
 */
export const zookeeperStoreClient = withParsedOptions(
  definition,
  (options: ZookeeperStoreClientOptions) => checkOptions(options, 'zookeeperStoreClient()'),
)

/**
 * Liveness: once the ensemble has healed, every client operation returns. `within` is the time
 * allowed for that, in µs.
 */
export const everyStoreOperationReturns = (options: EventuallyOptions = {}): Property =>
  createOperationsReturnProperty(zookeeperStoreClient, options)

function sendOperation(state: RegisterClient, input: RegisterInput, ctx: Ctx): void {
  if (input.f === 'read')
    session.ask(state, ctx, {
      type: 'getData',
      path: getRegisterPath(input),
      watch: ctx.options.watches === true,
    })
  else write(state, input, 'setData', ctx)
}

function write(
  state: RegisterClient,
  input: Extract<RegisterInput, { f: 'write' }>,
  type: 'create' | 'setData',
  ctx: Ctx,
): void {
  session.ask(state, ctx, { type, path: getRegisterPath(input), data: String(input.value) })
}

function getRegisterPath({ key = 'register' }: RegisterInput): string {
  return `/${key}`
}
