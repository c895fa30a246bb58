import type { RegisterInput } from '../../checkers/models/register.ts'
import type { Property } from '../../checkers/property.ts'
import type { Micros } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Context } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import { part } from '../../node/parts/part.ts'
import * as is from '../../options/checks.ts'
import { everyOperationOf } from '../../workloads/client-progress.ts'
import {
  endOperation,
  type RegisterClient,
  type RegisterClientOptions,
  registerClient,
  registerClientShape,
} from '../../workloads/register-client.ts'
import { sessionShape, type ZookeeperAnswer, type ZookeeperClientOptions, zookeeperClient } from './client.ts'

/** How a client is set up that reads and writes znodes, each of which is a register. */
export interface ZookeeperStoreClientOptions extends ZookeeperClientOptions, RegisterClientOptions {
  /** It watches what it reads; unless told, it does not. */
  readonly watches?: boolean
}

type Ctx = Context<never, ZookeeperStoreClientOptions, 'next'>

const session = part('session', zookeeperClient, {
  options: ({ ensemble, sessionTimeout }: ZookeeperStoreClientOptions) => ({
    ensemble,
    ...(sessionTimeout !== undefined && { sessionTimeout }),
  }),
  answered(state: RegisterClient, answer: ZookeeperAnswer, ctx: Ctx) {
    const { current } = state
    if (current === null || answer.type === 'changed') return
    const { operation, input } = current
    const { zxid } = answer
    if (answer.type === 'done')
      ctx.complete(operation, input.f === 'read' ? { zxid, value: dataOf(answer.value) } : { zxid })
    else if (input.f === 'read') {
      if (answer.why === 'noNode') ctx.complete(operation, { zxid, value: null })
      else ctx.fail(operation, answer.why)
    } else if (answer.why === 'noNode' || answer.why === 'nodeExists') {
      write(state, input, answer.why === 'noNode' ? 'create' : 'setData', ctx)
      return
    }
    // Whether a write takes effect whose connection was lost, nobody can tell: it stays open.
    endOperation(state, ctx)
  },
})

function dataOf(value: unknown): string {
  return (value as { readonly data: string }).data
}

const definition = defineNode<RegisterClient, never, ZookeeperStoreClientOptions, 'next'>(
  'zookeeper-store-client',
  { ...registerClient(({ ensemble }: ZookeeperStoreClientOptions) => ensemble, ask), parts: [session] },
)

const checkOptions = is.options<ZookeeperStoreClientOptions>(
  { ...sessionShape, ...registerClientShape, watches: is.boolean() },
  ['ensemble'],
)

/** Reads and writes znodes, for the checker of what ZooKeeper promises its clients, `orderedSequential`. */
export const zookeeperStoreClient = configured(definition, (options: ZookeeperStoreClientOptions) =>
  checkOptions(options, 'zookeeperStoreClient()'),
)

/** Once the ensemble is whole again, every operation of its clients returns. */
export const everyStoreOperationReturns = (options: { readonly within?: Micros } = {}): Property =>
  everyOperationOf(zookeeperStoreClient, options)

function ask(state: RegisterClient, input: RegisterInput, ctx: Ctx): void {
  if (input.f === 'read')
    session.ask(state, ctx, { type: 'getData', path: pathOf(input), watch: ctx.options.watches === true })
  else write(state, input, 'setData', ctx)
}

function write(
  state: RegisterClient,
  input: Extract<RegisterInput, { f: 'write' }>,
  type: 'create' | 'setData',
  ctx: Ctx,
): void {
  session.ask(state, ctx, { type, path: pathOf(input), data: String(input.value) })
}

function pathOf({ key = 'register' }: RegisterInput): string {
  return `/${key}`
}
