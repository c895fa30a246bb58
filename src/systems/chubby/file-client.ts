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
import { type ChubbyAnswer, chubbyClient } from './client.ts'
import { root } from './database.ts'
import type { Stat } from './messages.ts'
import type { ChubbyClientOptions } from './options.ts'
import { clientShape } from './options.ts'

/** How a client is set up that reads and writes files, each of which is a register. */
export interface ChubbyFileClientOptions extends ChubbyClientOptions, RegisterClientOptions {}

type Ctx = Context<never, ChubbyFileClientOptions, 'next'>

const session = part('session', chubbyClient, {
  options: ({ workload, operations, thinkTime, rate, ...options }: ChubbyFileClientOptions) => options,
  answered(state: RegisterClient, answer: ChubbyAnswer, ctx: Ctx) {
    const { current } = state
    if (current === null || !('request' in answer)) return
    const { operation, input } = current
    if (answer.type === 'refused' && answer.why.endsWith('is not open')) {
      session.ask(state, ctx, { type: 'open', path: pathOf(input), create: {} })
      return
    }
    if (answer.request.type === 'open' && answer.type === 'done') {
      ask(state, input, ctx)
      return
    }
    // Whether a write took effect before its session was lost, nobody can tell: it stays open.
    if (answer.type === 'done')
      ctx.complete(operation, input.f === 'read' ? (answer.value as Stat).contents || null : undefined)
    else if (input.f === 'read') ctx.fail(operation, answer.why)
    endOperation(state, ctx)
  },
})

const definition = defineNode<RegisterClient, never, ChubbyFileClientOptions, 'next'>('chubby-file-client', {
  ...registerClient(({ cell }: ChubbyFileClientOptions) => cell, ask),
  parts: [session],
})

const checkOptions = is.options<ChubbyFileClientOptions>({ ...clientShape, ...registerClientShape }, ['cell'])

/** Reads and writes files of a Chubby cell, for the checkers of registers. */
export const chubbyFileClient = configured(definition, (options: ChubbyFileClientOptions) =>
  checkOptions(options, 'chubbyFileClient()'),
)

/** Once the cell is whole again, every operation of its clients returns. */
export const everyFileOperationReturns = (options: { readonly within?: Micros } = {}): Property =>
  everyOperationOf(chubbyFileClient, options)

function ask(state: RegisterClient, input: RegisterInput, ctx: Ctx): void {
  const path = pathOf(input)
  session.ask(
    state,
    ctx,
    input.f === 'read'
      ? { type: 'getContentsAndStat', path }
      : { type: 'setContents', path, contents: String(input.value) },
  )
}

function pathOf({ key = 'register' }: RegisterInput): string {
  return `${root}/${key}`
}
