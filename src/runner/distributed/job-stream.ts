import type { ChainableCommander, Redis } from 'ioredis'
import type { FailureRecord } from '../../explore/replay/failure-record.ts'
import type { RunAnswer, RunOrder } from '../workers/run-worker.ts'
import type { CodeVersion } from './code-version.ts'
import { fromJson, toJson } from './json-lines.ts'

export interface ShrinkOrder extends Pick<RunOrder, 'stall' | 'nodes'> {
  readonly failure: FailureRecord
  /** ms of real time. */
  readonly budget: number
}

/** A failure in its short form, and its story; without the first, why there is none. */
export interface Shrunk {
  readonly failure: FailureRecord | null
  readonly text: string
}

export type Work = { readonly run: Omit<RunOrder, 'file'> } | { readonly shrink: ShrinkOrder }

/** Its scenario is an index into those of the run: no path and no code comes through the queue. */
export type Job = Work & { readonly number: number; readonly scenario: number }

/** A job in a worker's hands, by its entry in the stream. */
export interface Taken {
  readonly entry: string
  readonly job: Job
}

/** What workers tell a run. */
export type Message =
  | { readonly type: 'alive'; readonly worker: string; readonly threads: number }
  | { readonly type: 'refusal'; readonly worker: string; readonly reason: string }
  | { readonly type: 'takeover'; readonly job: number }
  | { readonly type: 'answer'; readonly job: number; readonly answer: RunAnswer | Shrunk }

/** How often a run and its workers show that they are alive, ms. */
export const heartbeat = 1_000
/** After how long without that a worker's jobs go to others, ms. */
export const lease = 10_000
/** After how long Redis forgets a run that was killed, ms. */
const retention = 60_000

const runs = 'lightcone:runs'
const group = 'workers'

type Entries = [entry: string, fields: [name: string, job: string]][]

/** The ids of the runs that want workers. */
export function openRuns(redis: Redis): Promise<string[]> {
  return redis.smembers(runs)
}

/**
 * All that Redis holds of one run. Jobs are a stream with a consumer group, which is Redis's own work queue: it gives each
 * to one worker, and to another when that one falls silent. Methods that wait take a connection of their own.
 */
export class JobStream {
  readonly id: string
  private readonly redis: Redis
  private readonly code: string
  private readonly jobs: string
  private readonly messages: string
  /** Where the search for abandoned jobs goes on. */
  private cursor = '0-0'

  constructor(redis: Redis, id: string) {
    this.id = id
    this.redis = redis
    this.code = `lightcone:${id}:code`
    this.jobs = `lightcone:${id}:jobs`
    this.messages = `lightcone:${id}:messages`
  }

  // The run's side

  /** Makes these the run's jobs, whatever Redis has or has lost. */
  async publish(code: CodeVersion, jobs: readonly Job[]): Promise<void> {
    const all = this.redis.multi().del(this.jobs).xgroup('CREATE', this.jobs, group, '0', 'MKSTREAM')
    for (const job of jobs) all.xadd(this.jobs, '*', 'job', toJson(job))
    await executed(this.retaining(all.set(this.code, toJson(code))))
  }

  async add(job: Job): Promise<void> {
    await this.redis.xadd(this.jobs, 'NOMKSTREAM', '*', 'job', toJson(job))
  }

  /** Keeps the run from being forgotten. How many jobs are not answered; `null` when it is forgotten already. */
  async keep(): Promise<number | null> {
    const [keys, length] = await executed(
      this.retaining(this.redis.multi().exists(this.code, this.jobs).xlen(this.jobs)),
    )
    return keys === 2 ? (length as number) : null
  }

  /** What workers have told, after waiting a while for the first. */
  async hear(waiting: Redis): Promise<Message[]> {
    const popped = await waiting.blmpop(heartbeat / 1000, 1, this.messages, 'LEFT', 'COUNT', 100)
    return (popped?.[1] ?? []).flatMap((text) => fromJson<Message>(text) ?? [])
  }

  async remove(): Promise<void> {
    await executed(this.redis.multi().srem(runs, this.id).del(this.code, this.jobs, this.messages))
  }

  private retaining(commands: ChainableCommander): ChainableCommander {
    return commands
      .pexpire(this.code, retention)
      .pexpire(this.jobs, retention)
      .sadd(runs, this.id)
      .pexpire(runs, retention)
  }

  // The workers' side

  /** Whether the run is still there; one that was killed is struck from the list. */
  async isOpen(): Promise<boolean> {
    if (await this.redis.exists(this.code)) return true
    await this.redis.srem(runs, this.id)
    return false
  }

  async codeVersion(): Promise<CodeVersion | null> {
    return fromJson((await this.redis.get(this.code)) ?? '')
  }

  /** Jobs that nobody has had, after waiting a while for the first. */
  async take(waiting: Redis, worker: string, count: number): Promise<Taken[]> {
    const read = await waiting.xreadgroup(
      'GROUP',
      group,
      worker,
      'COUNT',
      count,
      'BLOCK',
      heartbeat,
      'STREAMS',
      this.jobs,
      '>',
    )
    return takenOf((read as [string, Entries][] | null)?.[0]?.[1] ?? [])
  }

  /** Jobs whose lease has run out. */
  async takeOver(worker: string, count: number): Promise<Taken[]> {
    const claimed = await this.redis.xautoclaim(this.jobs, group, worker, lease, this.cursor, 'COUNT', count)
    const [cursor, entries] = claimed as [string, Entries]
    this.cursor = cursor
    return takenOf(entries)
  }

  /** Lets the leases of jobs last so many ms from now. */
  async hold(worker: string, entries: readonly string[], time: number): Promise<void> {
    if (entries.length > 0)
      await this.redis.xclaim(this.jobs, group, worker, 0, ...entries, 'IDLE', lease - time, 'JUSTID')
  }

  /** @param answered the entry of the job that is done with this very message */
  async tell(message: Message, answered?: string): Promise<void> {
    const all = this.redis.multi().rpush(this.messages, toJson(message)).pexpire(this.messages, retention)
    await executed(
      answered === undefined ? all : all.xack(this.jobs, group, answered).xdel(this.jobs, answered),
    )
  }
}

function takenOf(entries: Entries): Taken[] {
  return entries.map(([entry, [, text]]) => ({ entry, job: fromJson<Job>(text)! }))
}

/** The results of a transaction. @throws what the first command that failed was told. */
async function executed(commands: ChainableCommander): Promise<unknown[]> {
  const results = await commands.exec().catch((error: Error & { readonly previousErrors?: Error[] }) => {
    throw error.previousErrors?.[0] ?? error
  })
  return results!.map(([error, result]) => {
    if (error !== null) throw error
    return result
  })
}
