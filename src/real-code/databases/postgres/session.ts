import { measureMessage, measureStartup } from '../../../simulator/trace/wire/postgres.ts'
import { MessageBuffer, measureBy } from '../message-buffer.ts'
import type { MessageStream } from '../message-stream.ts'
import type { Batch, Statement } from './batch.ts'

/** One client's connection to PostgreSQL, and the backend that serves it. */
export class Session {
  readonly connection: string
  /** `null` until the client has logged in. */
  stream: MessageStream | null = null
  /** The name by which it knows the database. */
  database = ''
  pid = 0
  /** What the client sees in place of `pid`. */
  number = 0
  /** The start of an incomplete message, and its position in all that the client has sent. */
  readonly unread = new MessageBuffer(
    measureBy((bytes) => (this.stream === null ? measureStartup(bytes) : measureMessage(bytes))),
  )
  offset = 0
  readonly inbox: { readonly message: string; readonly offset: number }[] = []
  readonly statements = new Map<string, Statement>()
  /** The batch that runs, waits for a lock or waits to commit. */
  batch: Batch | null = null
  /** From the latest ReadyForQuery: idle, in a transaction or in a failed one. */
  status = 'I'
  /** Whether ReadyForQuery was its last reply. */
  isReady = true
  isSkipping = false
  isStopped = false
  listens = false
  /** Whether it has logged in to the demoted server, with which it stays. */
  isOnStandby = false
  transactionStart = 0
  /** Counts its steps, so that a timer can tell whether the session has moved on. */
  stepCount = 0
  /** The values of the timeouts now, and outside the current transaction. */
  timeouts = new Map<string, string | undefined>()
  sessionTimeouts = this.timeouts
  /** Whether it has set a timeout, so that any statement may change one back. */
  setsTimeouts = false

  constructor(connection: string) {
    this.connection = connection
  }
}
