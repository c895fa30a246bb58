import type { NodeId } from '../../node/context.ts'
import { type AttemptId, pingsPerTimeout } from '../../protocols/scheduling/messages.ts'
import { readCached } from './cache.ts'
import type { Messages, StoredInput } from './messages.ts'
import { type Chunk, grouped } from './records.ts'
import type { BatchWorker, WorkerContext } from './worker-state.ts'

/** Asks each worker for all that it has of some inputs. */
export function fetchInputs(
  state: BatchWorker,
  attempt: AttemptId,
  all: readonly StoredInput[],
  ctx: WorkerContext,
): void {
  for (const [worker, inputs] of grouped(all.map((input) => [input.worker, input] as const))) {
    const request = `f${++state.fetchCount}`
    state.sources[worker] ??= {
      connection: worker === ctx.self ? null : ctx.connect(worker),
      fetches: {},
      unansweredPings: 0,
    }
    const { connection, fetches } = state.sources[worker]
    fetches[request] = { attempt, inputs }
    if (connection === null) readStored(state, { request, inputs }, 'readLocally', ctx)
    else {
      ctx.send(connection, { type: 'fetch', request, inputs })
      probeLater(state, ctx)
    }
  }
}

export function readStored(
  state: BatchWorker,
  { request, inputs }: Omit<Messages['fetch'], 'type'>,
  type: 'served' | 'readLocally',
  ctx: WorkerContext,
): void {
  let disk = 0
  const chunks = inputs.map(({ id, region }) => {
    if (region === null) return readCached(state.cache, id)
    const chunk = state.mapOutputs[id]?.[region] ?? null
    disk += chunk?.bytes ?? 0
    return chunk
  })
  // What is in memory waits neither for the disk nor, if it is for another worker, for a core.
  if (disk === 0 && type === 'served') ctx.reply({ type: 'fetched', request, chunks })
  else ctx.work(disk === 0 ? 0 : { disk }, { type, request, chunks })
}

export function fill({ attempts }: BatchWorker, id: AttemptId, slot: number, chunk: Chunk): void {
  const attempt = attempts[id]
  if (attempt?.phase !== 'reading' || attempt.chunks[slot] !== null) return
  attempt.chunks[slot] = chunk
  attempt.missing--
}

/** Gives an attempt what has come for it, and tells the master what has not; the attempt, if it was still reading. */
export function endFetch(
  state: BatchWorker,
  worker: NodeId,
  { request, chunks }: Omit<Messages['fetched'], 'type'>,
  ctx: WorkerContext,
): AttemptId | null {
  const fetches = state.sources[worker]?.fetches
  if (fetches?.[request] === undefined) return null
  const { attempt, inputs } = fetches[request]
  delete fetches[request]
  const running = state.attempts[attempt]
  if (running?.phase !== 'reading') return null
  for (const [index, chunk] of chunks.entries())
    if (chunk !== null) fill(state, attempt, inputs[index]!.slot, chunk)
  const failed = inputs.filter(({ slot }) => running.chunks[slot] === null)
  if (failed.length > 0) ctx.send(state.master!, { type: 'fetchFailed', attempt, inputs: failed })
  return attempt
}

/** Who resets a connection is there, and may well have what was asked for. */
export function fetchAgain(state: BatchWorker, worker: NodeId, ctx: WorkerContext): void {
  const { fetches } = state.sources[worker]!
  delete state.sources[worker]
  for (const { attempt, inputs } of Object.values(fetches))
    if (attempt in state.attempts) fetchInputs(state, attempt, inputs, ctx)
}

export function loseSource(state: BatchWorker, worker: NodeId, ctx: WorkerContext): void {
  const { connection, fetches } = state.sources[worker]!
  ctx.close(connection!)
  for (const request of Object.keys(fetches)) endFetch(state, worker, { request, chunks: [] }, ctx)
  delete state.sources[worker]
}

/** A fetch may rightly take any time, so what times out is a source that no longer answers pings. */
export function probe(state: BatchWorker, ctx: WorkerContext): void {
  state.isProbing = false
  for (const [worker, source] of Object.entries(state.sources)) {
    if (worker === ctx.self || Object.keys(source.fetches).length === 0) continue
    if (source.unansweredPings++ < pingsPerTimeout) ctx.send(worker, { type: 'ping' })
    else loseSource(state, worker, ctx)
    probeLater(state, ctx)
  }
}

function probeLater(state: BatchWorker, ctx: WorkerContext): void {
  if (!state.isProbing) ctx.after(Math.ceil(ctx.options.workerTimeout / pingsPerTimeout), 'probe')
  state.isProbing = true
}
