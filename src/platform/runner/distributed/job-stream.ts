// The Redis side of `run --queue`: a coordinator publishes jobs, and workers on other machines
// claim them and send back results.

import type { ChainableCommander, Redis } from 'ioredis'
import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import type { WorkItem, WorkResult } from '../workers/run-worker.ts'
import type { CodeVersion } from './code-version.ts'
import { fromJson, toJson } from './json-lines.ts'

/** A failure to shrink. `stall` is the watchdog timeout, in ms. */
export interface ShrinkRequest extends Pick<WorkItem, 'stall' | 'nodes'> {
  readonly failure: FailureRecord
  /** Shrinking budget, in µs of real time; `null` for the default amount of work. */
  readonly budget: number | null
}

/** A shrunk failure and its explanation. If `failure` is `null`, `text` says why. */
export interface ShrinkResult {
  readonly failure: FailureRecord | null
  readonly text: string
}

/** A range of seeds to run, or a failure to shrink. */
export type Work = { readonly run: Omit<WorkItem, 'file'> } | { readonly shrink: ShrinkRequest }

/** `scenario` is an index into the run's scenarios, so no paths or code pass through the queue. */
export type Job = Work & { readonly number: number; readonly scenario: number }

/** A job claimed by a worker, and the ID of its stream entry. */
export interface ClaimedJob {
  readonly entry: string
  readonly job: Job
}

/**
 * A message from a worker to the coordinator: a heartbeat (`alive`), a notice that it leaves the
 * run (`refusal`), a claim of an expired job (`takeover`), or a job's result (`answer`).
 */
export type Message =
  | { readonly type: 'alive'; readonly worker: string; readonly threads: number }
  | { readonly type: 'refusal'; readonly worker: string; readonly reason: string }
  | { readonly type: 'takeover'; readonly job: number }
  | { readonly type: 'answer'; readonly job: number; readonly answer: WorkResult | ShrinkResult }

/** Heartbeat interval of the coordinator and its workers. */
export const HEARTBEAT_MS = 1_000
/** A worker's jobs are reassigned after this long without a heartbeat. */
export const LEASE_MS = 10_000
/** Redis expires the keys of a killed run after this long. */
const RETENTION_MS = 60_000

const RUNS_KEY = 'lightcone:runs'
const CONSUMER_GROUP = 'workers'

type StreamEntries = [entry: string, fields: [name: string, job: string]][]

/** Returns the IDs of the runs that need workers. */
export function listOpenRuns(redis: Redis): Promise<string[]> {
  return redis.smembers(RUNS_KEY)
}

/**
 * The Redis state of one run. Jobs are entries of a stream with a consumer group, so Redis delivers
 * each job to one worker and lets another claim it when its lease expires. Blocking methods take a
 * dedicated connection.
 */
export class JobStream {
  private readonly redis: Redis
  readonly id: string
  /** The XAUTOCLAIM cursor for the next scan for expired leases. */
  private cursor = '0-0'
  private readonly codeKey: string
  private readonly jobsKey: string
  private readonly messagesKey: string

  constructor(redis: Redis, id: string) {
    this.redis = redis
    this.id = id
    this.codeKey = `lightcone:${id}:code`
    this.jobsKey = `lightcone:${id}:jobs`
    this.messagesKey = `lightcone:${id}:messages`
  }

  // Coordinator side

  /** Replaces the run's jobs, regardless of what Redis currently holds. */
  async publish(codeVersion: CodeVersion, jobs: readonly Job[]): Promise<void> {
    const transaction = this.redis
      .multi()
      .del(this.jobsKey)
      .xgroup('CREATE', this.jobsKey, CONSUMER_GROUP, '0', 'MKSTREAM')
    for (const job of jobs) transaction.xadd(this.jobsKey, '*', 'job', toJson(job))
    await execute(this.withExpiry(transaction.set(this.codeKey, toJson(codeVersion))))
  }

  async add(job: Job): Promise<void> {
    await this.redis.xadd(this.jobsKey, 'NOMKSTREAM', '*', 'job', toJson(job))
  }

  /**
   * Extends the expiry of the run's keys. Returns the number of unfinished jobs, or `null` if the
   * keys are gone.
   */
  async refreshExpiry(): Promise<number | null> {
    const [keys, length] = await execute(
      this.withExpiry(this.redis.multi().exists(this.codeKey, this.jobsKey).xlen(this.jobsKey)),
    )
    return keys === 2 ? (length as number) : null
  }

  /** Returns the workers' messages, blocking for up to one heartbeat if there are none. */
  async receiveMessages(blockingConnection: Redis): Promise<Message[]> {
    const popped = await blockingConnection.blmpop(
      HEARTBEAT_MS / 1000,
      1,
      this.messagesKey,
      'LEFT',
      'COUNT',
      100,
    )
    return (popped?.[1] ?? []).flatMap((text) => fromJson<Message>(text) ?? [])
  }

  async remove(): Promise<void> {
    await execute(
      this.redis.multi().srem(RUNS_KEY, this.id).del(this.codeKey, this.jobsKey, this.messagesKey),
    )
  }

  // Worker side

  /** Returns whether the run still exists. Removes an expired run from the set of open runs. */
  async isOpen(): Promise<boolean> {
    if (await this.redis.exists(this.codeKey)) return true
    await this.redis.srem(RUNS_KEY, this.id)
    return false
  }

  async codeVersion(): Promise<CodeVersion | null> {
    return fromJson((await this.redis.get(this.codeKey)) ?? '')
  }

  /** Claims undelivered jobs, blocking for up to one heartbeat if there are none. */
  async claimNew(blockingConnection: Redis, worker: string, count: number): Promise<ClaimedJob[]> {
    const read = await blockingConnection.xreadgroup(
      'GROUP',
      CONSUMER_GROUP,
      worker,
      'COUNT',
      count,
      'BLOCK',
      HEARTBEAT_MS,
      'STREAMS',
      this.jobsKey,
      '>',
    )
    return parseEntries((read as [string, StreamEntries][] | null)?.[0]?.[1] ?? [])
  }

  /** Claims jobs whose lease has expired. */
  async claimExpired(worker: string, count: number): Promise<ClaimedJob[]> {
    const claimed = await this.redis.xautoclaim(
      this.jobsKey,
      CONSUMER_GROUP,
      worker,
      LEASE_MS,
      this.cursor,
      'COUNT',
      count,
    )
    const [nextCursor, entries] = claimed as [string, StreamEntries]
    this.cursor = nextCursor
    return parseEntries(entries)
  }

  /** Sets the leases of the given entries to expire `durationMs` from now. */
  async setLease(worker: string, entries: readonly string[], durationMs: number): Promise<void> {
    if (entries.length > 0)
      await this.redis.xclaim(
        this.jobsKey,
        CONSUMER_GROUP,
        worker,
        0,
        ...entries,
        'IDLE',
        LEASE_MS - durationMs,
        'JUSTID',
      )
  }

  /** @param completedEntry a job's entry to acknowledge and delete in the same transaction */
  async sendMessage(message: Message, completedEntry?: string): Promise<void> {
    const transaction = this.redis
      .multi()
      .rpush(this.messagesKey, toJson(message))
      .pexpire(this.messagesKey, RETENTION_MS)
    await execute(
      completedEntry === undefined
        ? transaction
        : transaction
            .xack(this.jobsKey, CONSUMER_GROUP, completedEntry)
            .xdel(this.jobsKey, completedEntry),
    )
  }

  private withExpiry(commands: ChainableCommander): ChainableCommander {
    return commands
      .pexpire(this.codeKey, RETENTION_MS)
      .pexpire(this.jobsKey, RETENTION_MS)
      .sadd(RUNS_KEY, this.id)
      .pexpire(RUNS_KEY, RETENTION_MS)
  }
}

function parseEntries(entries: StreamEntries): ClaimedJob[] {
  return entries.map(([entry, [, text]]) => ({ entry, job: fromJson<Job>(text)! }))
}

/**
 * Executes a transaction and returns its results.
 * @throws the error of the first command that failed.
 */
async function execute(commands: ChainableCommander): Promise<unknown[]> {
  const results = await commands
    .exec()
    .catch((error: Error & { readonly previousErrors?: Error[] }) => {
      throw error.previousErrors?.[0] ?? error
    })
  return results!.map(([error, result]) => {
    if (error !== null) throw error
    return result
  })
}
