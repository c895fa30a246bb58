import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import type { Notice } from '../../../simulator/node/event-describer.ts'
import type { WriteExtent } from '../../../simulator/storage/torn-write.ts'
import type { DiskChange } from '../../../simulator/trace/calls/names.ts'
import { type Action, type EventNotes, formatAction } from '../../shared/describe/event-notes.ts'
import type { ContentChange, Inode, NameChange } from '../files/inode.ts'
import { type IoStep, type IoSteps, isDataStep } from '../files/io-steps.ts'
import { abridge } from './file-contents.ts'
import {
  findFate,
  formatDurableContents,
  formatFileCall,
  formatFileResult,
  listTouchedPaths,
  shortenPath,
} from './file-text.ts'
import { WriteTracker, type WritingCall } from './write-tracker.ts'

/** Calls that only manage descriptors, and are shown only if they fail or change the disk. */
const DESCRIPTOR_CALLS = /^(open|close|fstat|realpath)$/

const READING_CALLS = /^(access|l?stat|open(dir)?|read(File|dir|link)|realpath)$/

/** Of the missing files that packages look for, this many of the last are named. */
const NAMED_PROBES_MAX = 3

const changeNouns: Readonly<Record<DiskChange, string>> = {
  create: 'creation',
  write: 'write',
  'write chunk': 'write of a further chunk',
  truncate: 'truncation',
  rename: 'rename',
  remove: 'removal',
}

interface RunningCall extends WritingCall {
  changeCount: number
  /** When its latest change takes effect. */
  changedAt?: Micros
  /** Describes its short write, if it had one. */
  shortWrite?: string
  /** Says why it has synced nothing, although it should have. */
  ignoredSync?: string
  /** Whether a fault has ended the process within it. */
  isInterrupted?: boolean
}

/** A commit or an `fsyncSync`, which returns within its event although it ends later. */
interface BlockingCall {
  readonly action: Action
  readonly committedAt?: Micros | undefined
  readonly endsAt: Micros
}

export interface InterruptedWrite extends WriteExtent {
  /** How many of its bytes have reached the file. */
  readonly stored: number
}

interface DescribedStatement {
  readonly text: string
  /** `undefined` for a database in memory. */
  readonly path: string | undefined
  /** For the end of a transaction, the statements that wrote in it. */
  readonly writes?: string | undefined
}

/** Describes a node's `fs` calls, and what each crash did to their unsynced changes. */
export class FileActivity {
  readonly writes: WriteTracker
  private readonly notes: EventNotes
  private readonly getTime: () => Micros
  private readonly paths = new Map<unknown, unknown>()
  private readonly inProgress = new Set<Action>()
  /** The call that made each change, and the time. */
  private readonly changeOrigins = new WeakMap<object, { action: Action; at: Micros }>()
  /** The paths that were changed, as `shortenPath` formats them. */
  private readonly changedPaths = new Set<string>()
  /** The call that is executing a step, and the number of changes that it has made. */
  private running: RunningCall | null = null
  /** The `fs` call that has made the latest step. */
  private latest: RunningCall | null = null
  private blockingSyncs: BlockingCall[] = []
  /** Says where a fault has ended the process, until that fault takes the node down. */
  private interruption: string | null = null
  /** The missing files that packages have looked for at any start, and when the first did. */
  private probes: { readonly at: Micros; readonly paths: Set<string> } | undefined

  constructor(
    notes: EventNotes,
    /** Returns the simulation time, including the process's blocking calls. */
    getTime: () => Micros,
  ) {
    this.notes = notes
    this.getTime = getTime
    this.writes = new WriteTracker(notes)
  }

  /**
   * Wraps the steps of an `fs` call, to note its outcome in the event in which it ends.
   * @param isProbing whether a package makes the call while the program starts
   */
  track(
    name: string,
    args: readonly unknown[],
    steps: IoSteps,
    { isSync, isProbing }: { readonly isSync: boolean; readonly isProbing: boolean },
  ): IoSteps {
    if (args[0] === 1 || args[0] === 2) return steps
    const text = formatFileCall(name, args, this.paths)
    const action = {
      text: isSync ? text.replace('(', 'Sync(') : text,
      origin: this.notes.captureOrigin(isSync),
    }
    const paths = listTouchedPaths(name, args, this.paths)
    const call: RunningCall = { action, paths, isSync, changeCount: 0 }
    this.writes.beginCall(name, call)
    if (!isSync)
      this.notes.started.push({ ...action, text: `starts ${name}('${paths.join("', '")}')` })
    const report = (outcome: string) => {
      this.noteChangedPaths(call)
      const brief =
        call.changeCount > 0 ? `${name}${isSync ? 'Sync' : ''}('${paths.join("', '")}')` : undefined
      const isRemoval = call.changeCount > 0 && ['unlink', 'rm', 'rmdir'].includes(name)
      const ended = { ...action, text: action.text + outcome, brief, isRemoval, isFileCall: true }
      this.writes.noteAction(call, ended, this.getTime())
      if (isSync) this.notes.addEffect(ended)
      else this.notes.addCause(ended)
    }
    let previous: IoStep | undefined
    const next = () => {
      this.running = this.latest = call
      this.inProgress.delete(action)
      try {
        const changeCount = call.changeCount
        const step = steps.next()
        if (!step.done) {
          this.inProgress.add(action)
          const followsWrite = previous === 'write' || previous === 'chunk'
          if (!isSync && call.changeCount > changeCount && isDataStep(step.value)) {
            if (followsWrite && step.value !== 'write') report(' writes a chunk')
            else if (changeCount === 0) report(' opens the file, which is empty until the write')
          }
          previous = step.value
          return step
        }
        if (isSync && name.endsWith('sync'))
          this.blockingSyncs.push({ action, endsAt: this.getTime() })
        if (name === 'open') this.paths.set(step.value, args[0])
        if (name === 'rename') this.renameDescriptors(paths[0]!, args[1])
        const truncates = name === 'open' && /^w/.test(String(args[1]))
        if (this.isRoutine(name, args, call)) {
          this.noteChangedPaths(call)
        } else
          report(
            (/^writev?$/.test(name) && call.shortWrite) ||
              call.ignoredSync ||
              formatFileResult(name, args, step.value, this.getTime()) ||
              (truncates ? ' leaves the file empty' : isSync ? '' : ' completes'),
          )
        this.writes.endCall(call)
        return step
      } catch (error) {
        this.writes.noteDisturbance(call)
        this.writes.endCall(call)
        const { code = error } = Object(error)
        const isProbe = isProbing && code === 'ENOENT' && READING_CALLS.test(name)
        if (call.isInterrupted) report(' never returns')
        else if (!text.includes("'/app/node_modules/") && !(isProbe && this.foldProbe(paths[0]!)))
          report(`${call.shortWrite ? `${call.shortWrite}, and` : ''} fails with ${code}`)
        throw error
      } finally {
        this.running = null
      }
    }
    return { next } as IoSteps
  }

  /** A descriptor follows its file. */
  private renameDescriptors(from: string, to: unknown): void {
    for (const [descriptor, path] of this.paths)
      if (shortenPath(path) === from) this.paths.set(descriptor, to)
  }

  /** Whether a call that has succeeded is left out of reports. */
  private isRoutine(name: string, args: readonly unknown[], call: RunningCall): boolean {
    // Such a call only makes sure that a directory exists, and so is no lock.
    if (name === 'mkdir' && Object(args[1]).recursive)
      return call.changeCount === 0 || this.getTime() === 0
    if (call.changeCount > 0 || name.endsWith('sync')) return false
    return DESCRIPTOR_CALLS.test(name) || this.isProjectFile(call.paths[0]!)
  }

  /** Packages read their own files under `/app` as they load, but a program may keep data there. */
  private isProjectFile(path: string): boolean {
    return path.startsWith('/app/') && !this.changedPaths.has(path)
  }

  private noteChangedPaths({ paths, changeCount }: RunningCall): void {
    if (changeCount > 0) for (const path of paths) this.changedPaths.add(path)
  }

  /** Runs a statement of SQLite, and notes its outcome. */
  trackStatement<Result>(
    { text, path, writes }: DescribedStatement,
    run: () => Result,
    describeResult: (result: Result) => {
      readonly text: string
      readonly idleSql?: string | undefined
    },
  ): Result {
    const origin = this.notes.captureOrigin(true)
    // The line in the driver is the same for all statements.
    const action = { text, origin: origin?.site ? { ...origin, packageSite: undefined } : origin }
    const call: RunningCall = {
      action: { ...action, text: writes ?? text },
      paths: [],
      changeCount: 0,
    }
    const outerCall = this.running
    this.running = call
    let outcome: ReturnType<typeof describeResult> = { text: '' }
    try {
      const result = run()
      outcome = describeResult(result)
      return result
    } catch (error) {
      outcome = { text: ` fails: ${Object(error).message}` }
      throw error
    } finally {
      this.running = outerCall
      const idleSql = call.changeCount === 0 ? outcome.idleSql : undefined
      this.notes.addEffect({ ...action, text: text + outcome.text, idleSql })
      if (call.changeCount > 0) {
        this.changedPaths.add(shortenPath(path))
        this.blockingSyncs.push({ action, committedAt: call.changedAt, endsAt: this.getTime() })
      }
    }
  }

  noteExistenceCheck(file: unknown, exists: boolean, isProbing: boolean): void {
    const path = shortenPath(file)
    if (this.isProjectFile(path) || (isProbing && !exists && this.foldProbe(path))) return
    this.writes.noteAccess(path)
    const text = `existsSync('${path}') → ${exists}`
    this.notes.addEffect({ text, origin: this.notes.captureOrigin(true) })
  }

  /** Lists the optional files that packages have looked for, in one notice. */
  listProbes(): Notice[] {
    if (this.probes === undefined) return []
    const { at, paths } = this.probes
    const named = [...paths].slice(-NAMED_PROBES_MAX).join(', ')
    const others =
      paths.size > NAMED_PROBES_MAX ? ` and ${paths.size - NAMED_PROBES_MAX} other files` : ''
    return [{ at, text: `at start-up, its packages do not find ${named}${others}` }]
  }

  /** Returns false if the file may matter, because the node writes it or may keep state in it. */
  private foldProbe(path: string): boolean {
    if (!path.startsWith('/') || this.changedPaths.has(path)) return false
    this.probes ??= { at: this.getTime(), paths: new Set() }
    this.probes.paths.add(`'${path}'`)
    return true
  }

  noteShortWrite(count: number, length: number): void {
    this.notes.isAnomaly = true
    if (this.running === null) return
    this.running.shortWrite = ` stores only ${count} of ${length} bytes`
    this.writes.noteDisturbance(this.running)
  }

  /** Notes that a fault delays the next step, or the result, of the latest call. */
  noteDelay(): void {
    if (this.latest) this.writes.noteDisturbance(this.latest)
  }

  /** Notes that a fault ends the process within the running call, at a change. */
  noteInterruption(change: DiskChange, write?: InterruptedWrite): void {
    if (this.running === null) return
    this.running.isInterrupted = true
    const outcome = write?.fileSize === 0 ? ', so the file is left empty' : ''
    const point = write?.stored
      ? `in the middle of the write, which stores only ${write.stored} of ${write.length} bytes`
      : `before the ${changeNouns[change]}${outcome}`
    this.interruption = `interrupts ${formatAction(this.running.action)} ${point}`
  }

  /** Notes that the running call has written to a file that is open for appending. */
  noteAppend(): void {
    if (this.running?.write) this.running.write.isAppend = true
  }

  noteSync(inode: Inode, isIgnored: boolean): void {
    if (isIgnored) this.noteIgnoredSync(' succeeds, but the disk syncs nothing')
    else if (this.fileCall) this.writes.noteSync(this.fileCall, inode)
  }

  noteIgnoredFlush(condition: string): void {
    this.noteIgnoredSync(` does not sync, because Node ignores flush ${condition}`)
  }

  private noteIgnoredSync(outcome: string): void {
    const call = this.fileCall
    if (call === null) return
    call.ignoredSync = outcome
    this.writes.noteDisturbance(call)
  }

  /** Call this before the change is applied. */
  noteContentChange(inode: Inode, change: ContentChange, at: Micros): void {
    this.noteChange(change, at)
    if (this.fileCall) this.writes.noteContentChange(this.fileCall, inode, change)
  }

  /** Call this before the change is applied. */
  noteNameChange(change: NameChange, at: Micros): void {
    this.noteChange(change, at)
    if (this.fileCall) this.writes.noteNameChange(this.fileCall, change)
  }

  /** The running call, unless it is a statement of SQLite. */
  private get fileCall(): RunningCall | null {
    return this.running === this.latest ? this.running : null
  }

  private noteChange(change: ContentChange | NameChange, at: Micros): void {
    if (this.running === null) return
    this.running.changeCount++
    this.running.changedAt = at
    this.changeOrigins.set(change, { action: this.running.action, at })
  }

  /** Notes which of the unsynced changes to directories a crash has lost. */
  noteNamesAfterCrash(
    pending: readonly NameChange[],
    survivors: readonly NameChange[],
    needsDirectorySync: boolean,
  ): void {
    const lost = pending.filter((change) => !survivors.includes(change))
    for (const { entries } of lost) for (const { path } of entries) this.noteLossAt(path)
    const reason = needsDirectorySync ? 'its directory was not synced' : 'no fsync followed'
    this.addAbridged(lost.map((change) => `undid ${this.formatChange(change)}, as ${reason}`))
  }

  /** Notes which of a file's unsynced changes a crash has lost, and what is left of the file. */
  noteContentsAfterCrash(
    file: { readonly path: string; readonly inode: Inode },
    pending: readonly ContentChange[],
    survivors: readonly ContentChange[],
  ): void {
    const outcomes = pending.map((change) => findFate(change, survivors))
    const firstLoss = outcomes.findIndex((outcome) => outcome !== 'kept')
    if (firstLoss < 0) return
    this.noteLossAt(file.path)
    const verbs = { kept: 'but kept the later', torn: 'kept only a part of the', lost: 'lost the' }
    const lines = pending.slice(firstLoss).map((change, index) => {
      const kind = 'writes' in change ? 'commit' : 'size' in change ? 'truncation' : 'data'
      return `${verbs[outcomes[firstLoss + index]!]} unsynced ${kind} of ${this.formatChange(change)}`
    })
    this.addAbridged(lines)
    if (!pending.some((change) => 'writes' in change))
      this.notes.addEffect({ text: formatDurableContents(file.path, file.inode) })
  }

  /** Notes that no later crash can hit the blocking calls so far. */
  noteBlockingCallsFinished(): void {
    this.blockingSyncs = []
    this.writes.noteBlockingCallsFinished()
  }

  /** Says which calls a crash has hit. */
  takeInterrupted(now: Micros): string[] {
    const calls = this.listInProgress().map((call) => `interrupts ${call}`)
    if (this.interruption !== null) calls.push(this.interruption)
    this.interruption = null
    const blocked = this.blockingSyncs.find(({ endsAt }) => endsAt > now)
    if (blocked) {
      const verb =
        (blocked.committedAt ?? Infinity) <= now
          ? 'comes after the commit, but before the return, of'
          : 'interrupts'
      calls.push(`${verb} ${formatAction(blocked.action)}, so nothing after that call took effect`)
    }
    this.blockingSyncs = []
    this.writes.noteCrash(now)
    return calls
  }

  forgetProcess(): void {
    this.writes.endProcess()
    this.inProgress.clear()
    this.paths.clear()
  }

  listInProgress(): string[] {
    return [...this.inProgress].map(formatAction)
  }

  private noteLossAt(path: string): void {
    this.notes.isAnomaly = true
    this.changedPaths.add(shortenPath(path))
  }

  private formatChange(change: object): string {
    const changeOrigin = this.changeOrigins.get(change)
    if (changeOrigin === undefined) return 'an earlier call'
    const { action, at } = changeOrigin
    return formatAction({ ...action, text: `${action.text} at ${formatTime(at)}` })
  }

  private addAbridged(lines: string[]): void {
    for (const text of abridge(lines, 'changes')) this.notes.addEffect({ text })
  }
}
