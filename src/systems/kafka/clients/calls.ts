import { UsageError } from '../../../kernel/errors.ts'
import { type Micros, ms, seconds } from '../../../kernel/time.ts'
import type { Connection, Context, NodeId } from '../../../node/context.ts'
import type { Message, Messages } from '../messages.ts'
import type { PartitionState } from '../metadata.ts'
import type { KafkaError, Request, Response } from '../requests.ts'

/** What all clients can be told. Times are in µs. */
export interface KafkaClientOptions {
  /** When it begins; at once unless told. */
  readonly startAt?: Micros
  /** `request.timeout.ms`; 30 s unless told. A connection that breaks is noticed sooner. */
  readonly requestTimeout?: Micros
  /** `retry.backoff.ms`, which doubles up to ten times as much; 100 ms unless told. */
  readonly retryBackoff?: Micros
}

/** A request until it has an answer that trying again would not change. */
export interface Call {
  readonly partition: string
  /** A partition has one call of each name: a new one takes the place of the old. */
  readonly slot: string
  readonly request: Request
  /** `null` for any number. */
  retries: number | null
  /** A follower that is asked first. */
  readonly replica: NodeId | null
  correlation: number
  /** `null` between two attempts. */
  sentTo: NodeId | null
  backoffs: number
  /** An attempt may have taken effect. */
  isInDoubt: boolean
}

export interface Client {
  cluster: Omit<Messages['topics'], 'type' | 'header'> | null
  brokers: readonly NodeId[]
  /** By partition; `turn` says which broker is asked for its leader next. */
  readonly routes: Record<string, { metadata: PartitionState | null; turn: number; readonly calls: Call[] }>
  /** By partition, the leader epoch before which no leader is asked. */
  readonly leastEpochs: Record<string, number>
  readonly connections: Record<NodeId, Connection>
  correlation: number
}

export type Ctx<Options = unknown> = Context<Message, Options & KafkaClientOptions>

export type Answered<State, Options> = (
  state: State,
  call: Call,
  response: Response,
  ctx: Ctx<Options>,
) => void

/** In the place of a partition, for what any broker answers. */
export const anyBroker = ''

export const newClient = (): Client => ({
  cluster: null,
  brokers: [],
  routes: {},
  leastEpochs: {},
  connections: {},
  correlation: 0,
})

/** Asks the leader of a partition, whoever that is or comes to be. */
export function call(
  client: Client,
  partition: string,
  slot: string,
  request: Request,
  ctx: Ctx,
  { retries = null, replica = null }: Partial<Pick<Call, 'retries' | 'replica'>> = {},
): void {
  abandon(client, partition, slot, ctx)
  const made: Call = {
    partition,
    slot,
    request,
    retries,
    replica,
    correlation: ++client.correlation,
    sentTo: null,
    backoffs: 0,
    isInDoubt: false,
  }
  const route = (client.routes[partition] ??= { metadata: null, turn: made.correlation, calls: [] })
  route.calls.push(made)
  transmit(client, made, ctx)
}

export function callIn({ routes }: Client, partition: string, slot: string): Call | undefined {
  return routes[partition]?.calls.find((made) => made.slot === slot)
}

export function abandon(client: Client, partition: string, slot: string, ctx: Ctx): void {
  const made = callIn(client, partition, slot)
  if (made === undefined) return
  const { calls } = client.routes[partition]!
  calls.splice(calls.indexOf(made), 1)
  ctx.cancel('call', keyOf(made))
}

const keyOf = ({ partition, slot }: Call) => `${partition} ${slot}`

const isOneWay = ({ request }: Call) => request.type === 'produce' && request.acks === 0

function transmit(client: Client, made: Call, ctx: Ctx): void {
  const { partition, slot, request, replica } = made
  const { metadata } = client.routes[partition]!
  const header = { partition, leaderEpoch: metadata?.leaderEpoch ?? -1, slot, correlation: made.correlation }
  if (!metadata?.leader || metadata.leaderEpoch < (client.leastEpochs[partition] ?? 0)) {
    if (partition === anyBroker) ctx.send(nextBroker(client, partition), { ...request, header })
    else findLeader(client, partition, ctx)
    backOff(made, ctx)
    return
  }
  const to = replica !== null && metadata.isr.includes(replica) ? replica : metadata.leader
  made.sentTo = to
  ctx.send((client.connections[to] ??= ctx.connect(to)), { ...request, header })
  const timeout =
    (ctx.options.requestTimeout ?? seconds(30)) + (request.type === 'fetch' ? client.cluster!.fetchWait : 0)
  ctx.after(isOneWay(made) ? 0 : timeout, 'call', keyOf(made))
}

function backOff(made: Call, ctx: Ctx): void {
  ctx.after(
    (ctx.options.retryBackoff ?? ms(100)) * Math.min(10, 1 << Math.min(4, made.backoffs++)),
    'call',
    keyOf(made),
  )
}

/** The brokers or controllers of the scenario, which `kafka(…)` has named. */
export function nodesOfCluster(names: RegExp, ctx: Pick<Ctx, 'nodes' | 'self'>): NodeId[] {
  if (/^[bc]\d+$/.test(ctx.self))
    throw new UsageError(
      `Expected a client of Kafka to leave the names b1, b2, … and c1, c2, … to the cluster, got '${ctx.self}'; call it 'reader1', say.`,
    )
  const found = ctx.nodes.filter((node) => names.test(node))
  if (found.length === 0)
    throw new UsageError(
      `Expected a cluster for ${ctx.self}, got none; add ...kafka({ topics }) to the nodes.`,
    )
  return found
}

const nextBroker = ({ brokers, routes }: Client, partition: string) =>
  brokers[routes[partition]!.turn++ % brokers.length]!

function findLeader(client: Client, partition: string, ctx: Ctx): void {
  ctx.send(nextBroker(client, partition), { type: 'findLeader', partition })
}

/** Errors that pass, and whether the attempt may have taken effect. */
const retriable: Partial<Record<KafkaError, boolean>> = {
  notLeader: false,
  notEnoughReplicas: false,
  concurrentTransactions: false,
  offsetNotAvailable: false,
  unstableOffsetCommit: false,
  notLeaderAfterAppend: true,
  notEnoughReplicasAfterAppend: true,
  requestTimedOut: true,
}

/** The handlers by which calls come to their answers. */
export function callHandlers<State extends Client, Options>(answered: Answered<State, Options>) {
  const finish: Answered<State, Options> = (state, made, response, ctx) => {
    abandon(state, made.partition, made.slot, ctx)
    answered(state, made, response, ctx)
  }
  const fail = (state: State, made: Call, error: KafkaError, ctx: Ctx<Options>) => {
    if (made.sentTo === null || isOneWay(made) || callIn(state, made.partition, made.slot) !== made) return
    made.isInDoubt ||= retriable[error]!
    made.sentTo = null
    made.correlation = ++state.correlation
    if (made.retries !== null && made.retries-- === 0) finish(state, made, { type: 'refused', error }, ctx)
    else backOff(made, ctx)
  }
  return {
    response(state: State, response: Messages[Response['type']], ctx: Ctx<Options>): void {
      const { partition, slot, correlation } = response.header
      const made = callIn(state, partition, slot)
      const passes = response.type === 'refused' && response.error in retriable
      if (passes && partition !== anyBroker) findLeader(state, partition, ctx)
      if (made?.correlation !== correlation) return
      if (passes) fail(state, made, response.error, ctx)
      else finish(state, made, response, ctx)
    },
    /** A client never goes back to an earlier leader (KIP-320). */
    leaderFound(state: State, { partition, state: found }: Messages['leaderFound'], ctx: Ctx<Options>): void {
      const route = state.routes[partition]
      if (route === undefined || found.partitionEpoch <= (route.metadata?.partitionEpoch ?? -1)) return
      const isNew = found.leaderEpoch !== route.metadata?.leaderEpoch
      route.metadata = found
      if (!isNew) return
      for (const made of [...route.calls]) fail(state, made, 'requestTimedOut', ctx)
      for (const made of route.calls) if (made.sentTo === null) transmit(state, made, ctx)
    },
    disconnected(state: State, _message: unknown, ctx: Ctx<Options>): void {
      if (state.connections[ctx.from] !== ctx.connection) return
      delete state.connections[ctx.from]
      for (const [partition, { metadata, calls }] of Object.entries(state.routes)) {
        const broken = calls.filter(({ sentTo }) => sentTo === ctx.from)
        if (broken.length > 0 || metadata?.leader === ctx.from) findLeader(state, partition, ctx)
        for (const made of broken) fail(state, made, 'requestTimedOut', ctx)
      }
    },
    timeout(state: State, ctx: Ctx<Options>, key: string): void {
      const [partition, slot] = key.split(' ') as [string, string]
      const made = callIn(state, partition, slot)!
      if (made.sentTo === null) transmit(state, made, ctx)
      else if (isOneWay(made)) finish(state, made, { type: 'done' }, ctx)
      else {
        findLeader(state, partition, ctx)
        fail(state, made, 'requestTimedOut', ctx)
      }
    },
  }
}
