// Explains a database's part in a failure. Causes pass through the server's hidden state, where the
// timeline cannot follow them, so the explanation also lists the server's commands, with their locks
// and what became of their replies.

import { alignRight, formatRoundedTime } from '../../failures/explain/event-text.ts'
import { increment } from '../../simulator/data/collections.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import { parseConnection } from '../../simulator/node/connection.ts'
import type {
  CommandLog,
  EventDescription,
  Notice,
  Wait,
} from '../../simulator/node/event-describer.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import { getConnectionLogs } from '../shared/describe/connection-log.ts'
import type { Activity } from './driver.ts'

interface Entry extends Activity {
  readonly at: Micros
  /** When its reply was sent, and the position of the reply's end in all that the server sent. */
  reply?: { readonly at: Micros; readonly end: number }
  /** Whether another connection acted between a statement and its commit. */
  isOverlapped?: boolean
  /** Whether it continues a command that was blocked. */
  readonly isResumed?: boolean
}

interface Review {
  readonly text: string
  /** Whether its reply never arrived. */
  readonly isLost: boolean
}

/** A reply that takes longer is worth a remark. */
const usualLatencyMax = ms(100)

/** Formats `api~db#2` as `api#2`. */
function formatConnection(connection: string): string {
  const { initiator, number } = parseConnection(connection)
  return connection === '' ? '' : `${initiator}#${number}`
}

export class DatabaseDescriber {
  private readonly instance: NodeInstance
  private readonly version: string
  private readonly entries: Entry[] = []
  private readonly latestEntries = new Map<string, Entry>()
  private readonly sentLengths = new Map<string, number>()
  /** The activities of the event that has not been described yet. */
  private readonly undescribed: Activity[] = []

  constructor(instance: NodeInstance, version: string) {
    this.instance = instance
    this.version = version
  }

  addActivity(activity: Activity): void {
    const { connection, type, outcome } = activity
    const at = this.instance.environment.now - (activity.age ?? 0)
    const previous = this.latestEntries.get(connection)
    const reply = { at, end: this.sentLengths.get(connection) ?? 0 }
    if (
      previous?.type === 'uncommitted' &&
      previous.reply === undefined &&
      previous.outcome === outcome
    )
      Object.assign(previous, { reply, isOverlapped: previous !== this.entries.at(-1) })
    else {
      this.undescribed.push(activity)
      this.entries.push({
        ...activity,
        at,
        isResumed: previous?.type === 'wait',
        ...(type === 'reply' && { reply }),
      })
      this.latestEntries.set(connection, this.entries.at(-1)!)
    }
  }

  addReply(connection: string, length: number): void {
    increment(this.sentLengths, connection, length)
  }

  describe({
    kind,
    detail,
  }: {
    readonly kind: string
    readonly detail: unknown
  }): EventDescription {
    const { id, environment } = this.instance
    if (kind === 'crash') {
      const outcome = 'all open transactions are rolled back'
      const notice = {
        type: 'notice',
        command: `${id} ${detail === 'killed' || detail === 'exited' ? 'stops' : 'crashes'}`,
        outcome,
        isError: true,
      } as const
      this.entries.push({ ...notice, connection: '', offset: 0, at: environment.now })
    }
    if (kind !== 'deliver' && kind !== 'timeout') return { hidesState: true }
    const activities = this.undescribed.splice(0)
    const texts = activities.map(
      (activity) => `${formatConnection(activity.connection)}: ${formatActivity(activity)}`,
    )
    const isAnomaly = activities.some(({ isError }) => isError)
    const text = texts.length === 0 ? `${id} continues` : `${id} runs for ${texts.join('; for ')}`
    const label = activities[0] ? formatLabel(activities[0]) : 'continues'
    return { text, label, isRoutine: true, isAnomaly, isIo: true, hidesState: true }
  }

  listPending(): Wait[] {
    return [...this.latestEntries.values()].flatMap((entry) =>
      entry.type === 'wait' && entry.blockers
        ? {
            text: `a lock in \`${entry.command}\` of ${formatConnection(entry.connection)}`,
            since: entry.at,
          }
        : [],
    )
  }

  listNotices(): Notice[] {
    return this.entries
      .filter(
        ({ type, connection, isError }) => type === 'notice' && (connection !== '' || !isError),
      )
      .map((entry) => ({
        at: entry.at,
        text: [formatConnection(entry.connection), formatActivity(entry)]
          .filter(Boolean)
          .join(': '),
      }))
  }

  listCommands(): CommandLog {
    const times = alignRight(this.entries.map(({ at }) => formatRoundedTime(at)))
    const names = alignRight(this.entries.map(({ connection }) => formatConnection(connection)))
    const commands = this.entries.map((entry, index) => {
      const { type, connection, offset, command, isWrite = false, blockers, isError } = entry
      const { text, isLost } = this.review(entry)
      const mark = isLost || blockers || isError ? '!' : ' '
      return {
        connection,
        offset: type === 'notice' ? null : offset,
        request: command,
        outcome: formatOutcome(entry),
        isWrite: isWrite || entry.outcome.endsWith('COMMIT'),
        isOverlapped: entry.isOverlapped ?? false,
        isWaiting: type === 'wait',
        line: `${mark} ${times[index]}  ${names[index]}  ${text}`,
      }
    })
    return { node: this.instance.id, version: this.version, commands }
  }

  /** Adds what the client's side of the connection knows about a command. */
  private review(entry: Entry): Review {
    const { connection, offset, type, at, reply, isOverlapped, isResumed } = entry
    const { environment } = this.instance
    const log = getConnectionLogs(environment).get(connection)
    const write = type === 'notice' ? undefined : log?.writes.find(({ end }) => end > offset)
    const read = reply && log?.reads.find(({ end }) => end >= reply.end)
    const isSlow = (from: Micros, to: Micros) => to - from > usualLatencyMax
    const isUnread = !!log && !!reply && !read
    const isLost = isUnread && !log.isOpen()
    const sentLate =
      write && !isResumed && isSlow(write.at, at) && `sent at ${formatRoundedTime(write.at)}`
    const readLate =
      read && isSlow(reply.at, read.at) && `the reply arrives at ${formatRoundedTime(read.at)}`
    const text = [
      formatActivity(entry),
      sentLate,
      isOverlapped && `ends at ${formatRoundedTime(reply!.at)}`,
      type === 'uncommitted' && !reply && 'not committed',
      readLate,
      isUnread && (isLost ? 'THE REPLY NEVER ARRIVES' : 'the reply has not arrived by the end'),
    ]
      .filter(Boolean)
      .join('; ')
    return { text, isLost }
  }
}

function formatOutcome({ type, outcome, blockers }: Activity): string {
  if (blockers) return `waits for the lock of ${blockers.map(formatConnection).join(', ')}`
  return type === 'wait' ? 'blocks' : outcome
}

function formatActivity(activity: Activity): string {
  const { command } = activity
  const outcome = formatOutcome(activity)
  if (outcome === '') return command
  return outcome === command.toUpperCase() ? outcome : `${command} → ${outcome}`
}

/** The first word names a command, but a notice is a sentence. */
function formatLabel({ type, command }: Activity): string {
  return type === 'notice' ? command : command.split(' ', 1)[0]!
}
