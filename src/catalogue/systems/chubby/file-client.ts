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
import { chubbyClient } from './client.ts'
import type { ChubbyAnswer } from './client-state.ts'
import { root } from './database.ts'
import type { Stat } from './messages.ts'
import { type ChubbyClientOptions, clientShape } from './options.ts'

/** Options of `chubbyFileClient`, which treats each file as a register. */
export interface ChubbyFileClientOptions extends ChubbyClientOptions, RegisterClientOptions {}

type Ctx = Context<never, ChubbyFileClientOptions, 'next'>

/**
 * The nested Chubby client library. `session.ask` sends it a request, and `answered` handles the
 * response.
 */
const session = part('session', chubbyClient, {
  options: ({ workload, operations, thinkTime, rate, ...options }: ChubbyFileClientOptions) =>
    options,
  answered(state: RegisterClient, response: ChubbyAnswer, ctx: Ctx) {
    const { current } = state
    if (current === null || !('request' in response)) return
    const { operation, input } = current
    if (response.type === 'refused' && response.why.endsWith('is not open')) {
      session.ask(state, ctx, { type: 'open', path: getRegisterPath(input), create: {} })
      return
    }
    if (response.request.type === 'open' && response.type === 'done') {
      sendOperation(state, input, ctx)
      return
    }
    // Record the result in the operation history; `input.f` is the operation's name. A write whose
    // session was lost may or may not have taken effect, so its operation stays open.
    if (response.type === 'done')
      ctx.complete(
        operation,
        input.f === 'read' ? (response.value as Stat).contents || null : undefined,
      )
    else if (input.f === 'read') ctx.fail(operation, response.why)
    endOperation(state, ctx)
  },
})

const definition = defineNode<
  RegisterClient,
  never,
  ChubbyFileClientOptions,
  'next',
  never,
  PlannedOperation<RegisterInput>
>('chubby-file-client', {
  // The generic register workload, which calls `sendOperation` for each operation.
  ...registerClient(({ servers }: ChubbyFileClientOptions) => servers, sendOperation),
  parts: [session],
})

const checkOptions = is.options<ChubbyFileClientOptions>({ ...clientShape, ...workloadShape }, [
  'servers',
])

/** A client that reads and writes Chubby files and records a history for the register checkers. */
export const chubbyFileClient = withParsedOptions(definition, (options: ChubbyFileClientOptions) =>
  checkOptions(options, 'chubbyFileClient()'),
)

/**
 * Liveness: once the cell has healed, every client operation returns. `within` is the time allowed
 * for that, in µs.
 */
export const everyFileOperationReturns = (options: EventuallyOptions = {}): Property =>
  createOperationsReturnProperty(chubbyFileClient, options)

function sendOperation(state: RegisterClient, input: RegisterInput, ctx: Ctx): void {
  const path = getRegisterPath(input)
  session.ask(
    state,
    ctx,
    input.f === 'read'
      ? { type: 'getContentsAndStat', path }
      : { type: 'setContents', path, contents: String(input.value) },
  )
}

function getRegisterPath({ key = 'register' }: RegisterInput): string {
  return `${root}/${key}`
}
