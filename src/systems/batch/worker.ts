import { seconds } from '../../kernel/time.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import { type Part, part } from '../../node/parts/part.ts'
import type { Sizes } from '../../node/sizes.ts'
import type { AttemptId } from '../../protocols/scheduling/messages.ts'
import { abandon, finish, loseMaster, register } from '../../protocols/scheduling/worker.ts'
import { hdfsClient } from '../hdfs/client.ts'
import type { HdfsAnswer, HdfsRequest } from '../hdfs/requests.ts'
import type { BatchSettings } from './cluster.ts'
import type { BatchMessage, BatchTask, Input, Report } from './messages.ts'
import { bytesOf, type Chunk, chunkOf } from './records.ts'
import { endFetch, fetchAgain, fetchInputs, fill, loseSource, probe, readStored } from './shuffle.ts'
import {
  type BatchWorker,
  type Computation,
  type WorkerContext,
  type WorkerTimeout,
  workerTimeouts,
} from './worker-state.ts'

/** What the workers of MapReduce and of Spark do differently. */
export interface Runtime<State, Settings, Task> {
  initial(settings: Settings): State
  launched?(state: State, task: Task): void
  compute(
    state: State,
    task: Task,
    input: readonly Chunk[],
    ctx: WorkerContext<Settings>,
  ): Computation<unknown>
}

interface About {
  readonly attempt: AttemptId
  readonly path: string
  /** Of a read. */
  readonly slot: number | null
}

const header = 100

const sizes: Sizes<BatchMessage> = {
  fetch: ({ inputs }) => header * inputs.length,
  fetched: ({ chunks }) => header + bytesOf(chunks.filter((chunk) => chunk !== null)),
  statusUpdate(message) {
    const report = message.report as Report<unknown>
    return header + (report.type === 'succeeded' ? (report.result?.bytes ?? 0) : 0)
  },
}

/** A kind of worker. Each attempt reads all its input, computes, writes, and reports. */
export function batchWorker<
  State extends BatchWorker,
  Settings extends BatchSettings,
  Task extends BatchTask,
>(kind: string, runtime: Runtime<State, Settings, Task>): NodeFactory<State, Settings> {
  type Ctx = WorkerContext<Settings>

  const dfs: Part<unknown> = part('dfs', hdfsClient, { options: ({ hdfs }: Settings) => hdfs, answered })

  function ask(
    state: State,
    attempt: AttemptId,
    request: Extract<HdfsRequest, { path: string }>,
    ctx: Ctx,
    slot: number | null = null,
  ): void {
    dfs.ask(state, ctx, request, { attempt, path: request.path, slot } satisfies About)
  }

  function read(
    state: State,
    { attempt, inputs }: { attempt: AttemptId; inputs: readonly Input[] },
    ctx: Ctx,
  ): void {
    const running = state.attempts[attempt]
    if (running?.phase !== 'reading') return
    const needed = inputs.filter(({ slot }) => running.chunks[slot] === null)
    for (const { slot, ...file } of needed.filter((input) => 'path' in input))
      ask(state, attempt, { type: 'read', ...file }, ctx, slot)
    fetchInputs(
      state,
      attempt,
      needed.filter((input) => 'worker' in input),
      ctx,
    )
    computeIfReady(state, attempt, ctx)
  }

  function computeIfReady(state: State, attempt: AttemptId | null, ctx: Ctx): void {
    if (attempt === null) return
    const running = state.attempts[attempt]
    if (running?.phase !== 'reading' || running.missing > 0) return
    const { scale, speed, taskOverhead } = ctx.options
    const input = running.chunks as Chunk[]
    const made = runtime.compute(state, running.task as Task, input, ctx)
    const output = made.type === 'succeeded' ? made.regions.map((records) => chunkOf(records, scale)) : []
    const result = running.task.output.to === 'master' ? output[0]! : null
    running.phase = 'computing'
    running.chunks = output
    running.report = made.type === 'succeeded' ? { type: 'succeeded', facts: made.facts, result } : made
    const cost =
      (seconds(1) * (bytesOf(input) + bytesOf(output))) / speed + (made.type === 'succeeded' ? made.cost : 0)
    ctx.work(taskOverhead + Math.ceil(cost), { type: 'computed', attempt })
  }

  function write(state: State, { attempt }: { attempt: AttemptId }, ctx: Ctx): void {
    const running = state.attempts[attempt]
    if (running === undefined) return
    const { output } = running.task
    const chunks = running.chunks as Chunk[]
    running.phase = 'writing'
    if (running.report!.type === 'failed' || output.to === 'master') report(state, ctx, attempt)
    else if (output.to === 'disk') ctx.work({ disk: bytesOf(chunks) }, { type: 'spilled', attempt })
    else ask(state, attempt, { type: 'put', path: output.temporary, ...chunks[0]! }, ctx)
  }

  function commit(state: State, { attempt }: { attempt: AttemptId }, ctx: Ctx): void {
    const running = state.attempts[attempt]
    if (running?.phase !== 'asking to commit' || running.task.output.to !== 'file') return
    const { temporary, path } = running.task.output
    running.phase = 'committing'
    ctx.cancel('askToCommit', attempt)
    if (temporary === path) report(state, ctx, attempt)
    else ask(state, attempt, { type: 'rename', path: temporary, to: path }, ctx)
  }

  function answered(state: State, answer: HdfsAnswer, ctx: Ctx, { attempt, path, slot }: About): void {
    const running = state.attempts[attempt]
    if (running === undefined || running.phase === 'hindered') return
    if (answer.type === 'refused') {
      running.phase = 'hindered'
      running.report = { type: 'hindered', error: `HDFS refuses ${path}: ${answer.why}` }
      // Not at once, as the next attempt would find HDFS no better.
      ctx.after(seconds(1), 'giveUp', attempt)
    } else if (answer.type === 'records') {
      fill(state, attempt, slot!, { records: [...answer.records], bytes: answer.bytes })
      computeIfReady(state, attempt, ctx)
    } else if (running.phase === 'committing') report(state, ctx, attempt)
    else {
      running.phase = 'asking to commit'
      askToCommit(state, ctx, attempt)
    }
  }

  return defineNode<State, BatchMessage, Settings, WorkerTimeout>(kind, {
    initial: runtime.initial,
    persistent: ['mapOutputs'],
    logs: ['mapOutputs'],
    pool: ({ capacity }) => ({ slots: capacity.cpus }),
    parts: [dfs],
    sizes,
    boot: register,
    on: {
      launch(state, { attempt, demand, task: told }, ctx) {
        const task = told as Task
        const chunks = new Array(task.slots).fill(null)
        state.attempts[attempt] = {
          demand,
          task,
          phase: 'reading',
          chunks,
          missing: task.slots,
          report: null,
        }
        runtime.launched?.(state, task)
        read(state, { attempt, inputs: task.inputs }, ctx)
      },
      moreInputs: read,
      fetch: (state, message, ctx) => readStored(state, message, 'served', ctx),
      served: (_state, message, ctx) => ctx.reply({ ...message, type: 'fetched' }),
      fetched: (state, message, ctx) => computeIfReady(state, endFetch(state, ctx.from, message, ctx), ctx),
      readLocally: (state, message, ctx) =>
        computeIfReady(state, endFetch(state, ctx.self, message, ctx), ctx),
      computed: write,
      spilled(state, { attempt }, ctx) {
        const running = state.attempts[attempt]
        if (running?.task.output.to === 'disk')
          state.mapOutputs[running.task.output.id] = running.chunks as Chunk[]
        report(state, ctx, attempt)
      },
      canCommit: commit,
      kill: abandon,
      discard({ mapOutputs, cache }, { job }) {
        for (const store of [mapOutputs, cache])
          for (const id of Object.keys(store)) if (id.startsWith(`${job}/`)) delete store[id]
      },
      uncache: ({ cache }, { dataset }) => delete cache[dataset],
      ping: (_state, _message, ctx) => ctx.reply({ type: 'pong' }),
      pong({ sources }, _message, ctx) {
        if (ctx.from in sources) sources[ctx.from]!.unansweredPings = 0
      },
      disconnected(state, { reason }, ctx) {
        if (ctx.connection === state.sources[ctx.from]?.connection) {
          if (reason === 'reset') fetchAgain(state, ctx.from, ctx)
          else loseSource(state, ctx.from, ctx)
        }
        if (ctx.connection !== state.master) return
        state.cache = {}
        loseMaster(state, ctx)
      },
    },
    timeout: { register, probe, askToCommit, giveUp: report },
    steady: workerTimeouts,
  })
}

function askToCommit(state: BatchWorker, ctx: WorkerContext, attempt: AttemptId): void {
  if (!(attempt in state.attempts)) return
  ctx.send(state.master!, { type: 'commitPending', attempt })
  ctx.after(seconds(1), 'askToCommit', attempt)
}

function report(state: BatchWorker, ctx: WorkerContext, attempt: AttemptId): void {
  if (attempt in state.attempts) finish(state, attempt, state.attempts[attempt]!.report, ctx)
}
