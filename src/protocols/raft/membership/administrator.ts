// A simulated client that requests Raft membership changes and leadership transfers.

import { type Micros, ms, seconds } from '../../../simulator/kernel/time.ts'
import type { NodeId, ProgramContext } from '../../../simulator/node/context.ts'
import { defineProgram } from '../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type EventuallyOptions, eventually } from '../../../simulator/properties/eventually.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { getGrowingTimeout, pickNextServer } from '../../problems/server-rotation.ts'
import { readUptime } from '../../problems/uptime.ts'
import type { AdministratorRequest, Message } from '../messages.ts'

/** A request to the leader, and its earliest start time in µs since the start of the run. */
export interface RaftAdministratorStep {
  readonly at: Micros
  readonly request: AdministratorRequest
}

/** Options for `raftAdministrator`. */
export interface RaftAdministratorOptions {
  /** The servers to contact. */
  readonly servers: readonly NodeId[]
  /** Scheduled requests, in addition to the random ones from `draws`. */
  readonly steps?: readonly RaftAdministratorStep[]
  /**
   * The number of random membership changes and leadership transfers.
   * @defaultValue 0
   */
  readonly draws?: number
  /**
   * The minimum size of a random configuration.
   * @defaultValue 3
   */
  readonly membersMin?: number
  /** How long to wait for a response before trying another server, µs. @defaultValue 1 s */
  readonly timeout?: Micros
  /**
   * Whether to number the requests. The cluster then logs each one that it answers, so
   * that no leader runs a late request again. @defaultValue true
   */
  readonly numbered?: boolean
}

/** The state of a Raft administrator. */
export interface RaftAdministrator {
  /** The server to contact next: the presumed leader. */
  favourite: NodeId
  /** The number of requests completed so far. */
  fulfilled: number
  refused: number
  /** The total number of requests to make. */
  planned: number
}

type Ctx = ProgramContext<Message, RaftAdministratorOptions>

const definition = defineProgram<
  RaftAdministrator,
  Message,
  RaftAdministratorOptions,
  RaftAdministratorStep
>('raft-administrator', {
  client: true,
  steady: true,
  initial: ({ servers }) => ({
    favourite: servers[0] ?? '',
    fulfilled: 0,
    refused: 0,
    planned: 0,
  }),
  // Generates the requests up front. Random ones fall in the first half of the run (`until` µs).
  operations({ servers, steps = [], draws = 0, membersMin = 3 }, random, { until }) {
    const randomSteps = Array.from({ length: draws }, (): RaftAdministratorStep => {
      const at = random.int(0, Math.floor(until / 2))
      if (random.chance(1, 3))
        return { at, request: { type: 'transferLeadership', to: random.pick(servers) } }
      const members = random.sample(
        servers,
        random.int(Math.min(membersMin, servers.length), servers.length),
      )
      return { at, request: { type: 'changeMembership', members } }
    })
    return [...steps, ...randomSteps].sort((a, b) => a.at - b.at)
  },
  *run(state, ctx) {
    const steps = ctx.operations
    state.planned = steps.length
    for (const [index, { at, request }] of steps.entries()) {
      yield* ctx.sleep(Math.max(0, at - readUptime(ctx)))
      const isNumbered = ctx.options.numbered !== false
      yield* callUntilDone(state, ctx, isNumbered ? { ...request, sequence: index + 1 } : request)
    }
  },
})

type RequestOf<Type> = Extract<AdministratorRequest, { readonly type: Type }>

const requestType = is.oneOf(['changeMembership', 'transferLeadership'])

const checkRequest = is.either(
  (value) => is.isObject(value) && ('to' in value || value.type === 'transferLeadership'),
  is.options<RequestOf<'transferLeadership'>>(
    { type: is.oneOf(['transferLeadership']), to: is.name(), sequence: is.integer() },
    ['type', 'to'],
  ),
  // The leader decides whether the members are valid, and refuses them if not.
  is.options<RequestOf<'changeMembership'>>(
    { type: requestType, members: is.list(is.name()), sequence: is.integer() },
    ['type', 'members'],
  ),
)

/**
 * A client that requests membership changes and leadership transfers, and retries each until it is
 * done or refused.
 * @throws UsageError for unknown or invalid options.
 */
export const raftAdministrator = withOptionChecks(
  definition,
  'raftAdministrator()',
  {
    servers: is.list(is.name(), { min: 1 }),
    steps: is.list(
      is.options<RaftAdministratorStep>({ at: is.time({ min: 0 }), request: checkRequest }, [
        'at',
        'request',
      ]),
    ),
    draws: is.size({ min: 0 }),
    membersMin: is.integer(),
    timeout: is.time(),
    numbered: is.boolean(),
  },
  ['servers'],
)

function* callUntilDone(state: RaftAdministrator, ctx: Ctx, request: AdministratorRequest) {
  const { servers, timeout = seconds(1) } = ctx.options
  // The refusal of such a request is lost if it comes late, so the wait grows until it outlasts the
  // leader's. For other requests it grows slowly, until it outlasts a round trip.
  const isRestartedByRetry = request.type === 'transferLeadership' || request.sequence === undefined
  const period = isRestartedByRetry ? servers.length : undefined
  const rotation = {}
  for (let timeouts = 0; ;) {
    const wait = getGrowingTimeout(timeouts, timeout, period)
    const response = yield* ctx.call(state.favourite, request, wait)
    if (response === null) timeouts++
    if (response?.type === 'membershipChanged' || response?.type === 'leadershipTransferred') {
      state.fulfilled++
      return
    }
    if (response?.type === 'refused') {
      state.refused++
      return
    }
    const hint = response?.type === 'notLeader' ? response.leader : null
    if (hint !== null && hint !== state.favourite) state.favourite = hint
    else {
      state.favourite = pickNextServer(rotation, servers, state.favourite, ctx)
      yield* ctx.sleep(ms(20))
    }
  }
}

/**
 * Once faults stop, every administrator request is completed or refused, within `within` µs if
 * given.
 */
export function everyChangeIsAnswered(options: EventuallyOptions = {}): Property {
  return eventually(
    'every change is answered',
    raftAdministrator,
    (administrators, nodes) =>
      administrators.every(({ planned, fulfilled, refused }) => fulfilled + refused === planned) ||
      nodes
        .map(
          ({ id, state }) =>
            `${id} waits for ${state.favourite} with ${state.planned - state.fulfilled - state.refused} to go`,
        )
        .join(', '),
    options,
  )
}
