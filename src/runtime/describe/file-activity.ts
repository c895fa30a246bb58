import { formatTime, type Micros } from '../../simulator/kernel/time.ts'
import type { ContentChange, Inode, NameChange } from '../files/inode.ts'
import type { IoSteps } from '../files/io-steps.ts'
import { type Action, type EventNotes, type EventRef, formatAction } from './event-notes.ts'
import {
  findFate,
  formatDurableContents,
  formatFileCall,
  formatFileResult,
  listTouchedPaths,
  quotePath,
} from './file-text.ts'

/** Of many changes that a crash lost, this many of the first and of the last are listed. */
const LISTED_CHANGES_PER_END = 2

/** Calls that only manage descriptors, and are shown only if they fail or change the disk. */
const DESCRIPTOR_CALLS = /^(open|close|fstat|realpath)$/

/** Such calls are omitted: packages read their own files under `/app` as they load. */
const isOnProjectFile = (call: string) => /^\w+\('(file:\/\/)?\/app\//.test(call)

/** Describes a node's `fs` calls, and what each crash did to their unsynced changes. */
export function createFileActivity(
  notes: EventNotes,
  /** Returns the simulation time, including the process's blocking calls. */
  getTime: () => Micros,
) {
  const paths = new Map<unknown, unknown>()
  const inProgress = new Set<Action>()
  /** The call that made each change, and the time. */
  const changeOrigins = new WeakMap<object, { action: Action; at: Micros; event: EventRef }>()
  /** The event that last changed each path, as `quotePath` formats it. */
  const lastWriters = new Map<string, EventRef>()
  /** The call that is executing a step, and the number of changes that it has made. */
  let running: { readonly action: Action; changeCount: number } | null = null

  /** The `fsyncSync` calls, which return within their event although they end later. */
  let blockingSyncs: { readonly action: Action; readonly endsAt: Micros }[] = []

  /** Wraps the steps of an `fs` call, to note its outcome in the event in which it ends. */
  function track(name: string, args: readonly unknown[], steps: IoSteps, isSync: boolean): IoSteps {
    if (args[0] === 1 || args[0] === 2) return steps
    const text = formatFileCall(name, args, paths)
    const action = {
      text: isSync ? text.replace('(', 'Sync(') : text,
      origin: notes.captureOrigin(),
    }
    const call = { action, changeCount: 0 }
    const touched = listTouchedPaths(name, args, paths)
    const report = (outcome: string) => {
      for (const path of touched) {
        notes.dependOn(lastWriters.get(path))
        if (call.changeCount > 0) lastWriters.set(path, notes.current)
      }
      const ended = { ...action, text: action.text + outcome }
      if (isSync) notes.addEffect(ended)
      else notes.addCause(ended)
    }
    const next = () => {
      running = call
      inProgress.delete(action)
      try {
        const changeCount = call.changeCount
        const step = steps.next()
        if (!step.done) {
          inProgress.add(action)
          if (!isSync && changeCount === 0 && call.changeCount > 0 && step.value === 'write')
            report(' opens the file, which is empty until the write')
          return step
        }
        if (isSync && name.endsWith('sync')) blockingSyncs.push({ action, endsAt: getTime() })
        if (name === 'open') paths.set(step.value, args[0])
        const truncates = name === 'open' && /^w/.test(String(args[1]))
        if (call.changeCount > 0 || !(DESCRIPTOR_CALLS.test(name) || isOnProjectFile(text)))
          report(
            formatFileResult(name, args, step.value, getTime()) ||
              (truncates ? ' leaves the file empty' : isSync ? '' : ' completes'),
          )
        return step
      } catch (error) {
        report(` fails with ${Object(error).code ?? error}`)
        throw error
      } finally {
        running = null
      }
    }
    return { next } as IoSteps
  }

  function noteExistenceCheck(path: unknown, exists: boolean): void {
    notes.dependOn(lastWriters.get(quotePath(path)))
    const text = `existsSync(${quotePath(path)}) → ${exists}`
    if (!isOnProjectFile(text)) notes.addEffect({ text, origin: notes.captureOrigin() })
  }

  function noteChange(change: ContentChange | NameChange, at: Micros): void {
    if (running === null) return
    running.changeCount++
    changeOrigins.set(change, { action: running.action, at, event: notes.current })
  }

  /** Notes which of the unsynced changes to directories a crash has lost. */
  function noteNamesAfterCrash(
    pending: readonly NameChange[],
    survivors: readonly NameChange[],
    needsDirectorySync: boolean,
  ): void {
    const lost = pending.filter((change) => !survivors.includes(change))
    for (const { entries } of lost) for (const { path } of entries) noteLossAt(path)
    const reason = needsDirectorySync ? 'its directory was not synced' : 'no fsync followed'
    addAbridged(lost.map((change) => `undid ${formatChange(change)}, as ${reason}`))
  }

  /** Notes which of a file's unsynced changes a crash has lost, and what is left of the file. */
  function noteContentsAfterCrash(
    file: { readonly path: string; readonly inode: Inode },
    pending: readonly ContentChange[],
    survivors: readonly ContentChange[],
  ): void {
    const outcomes = pending.map((change) => findFate(change, survivors))
    const firstLoss = outcomes.findIndex((outcome) => outcome !== 'kept')
    if (firstLoss < 0) return
    notes.dependOn(changeOrigins.get(pending[firstLoss]!)?.event)
    noteLossAt(file.path)
    const verbs = { kept: 'but kept the later', torn: 'kept only a part of the', lost: 'lost the' }
    const lines = pending.slice(firstLoss).map((change, index) => {
      const kind = 'size' in change ? 'truncation' : 'data'
      return `${verbs[outcomes[firstLoss + index]!]} unsynced ${kind} of ${formatChange(change)}`
    })
    addAbridged(lines)
    notes.addEffect({ text: formatDurableContents(file.path, file.inode) })
  }

  /** Returns the calls that have not ended, and forgets them and the open descriptors. */
  function takeInterrupted(now: Micros): string[] {
    const calls = listInProgress()
    const blocked = blockingSyncs.find(({ endsAt }) => endsAt > now)
    if (blocked)
      calls.push(`${formatAction(blocked.action)}, so nothing after that call took effect`)
    blockingSyncs = []
    inProgress.clear()
    paths.clear()
    return calls
  }

  function listInProgress(): string[] {
    return [...inProgress].map(formatAction)
  }

  /** Records the crash as the last event that changed the path, so later reads depend on it. */
  function noteLossAt(path: string): void {
    notes.isAnomaly = true
    notes.dependOn(lastWriters.get(quotePath(path)))
    lastWriters.set(quotePath(path), notes.current)
  }

  function formatChange(change: object): string {
    const changeOrigin = changeOrigins.get(change)
    if (changeOrigin === undefined) return 'an earlier call'
    const { action, at } = changeOrigin
    return formatAction({ ...action, text: `${action.text} at ${formatTime(at)}` })
  }

  function addAbridged(lines: string[]): void {
    const omitted = lines.length - 2 * LISTED_CHANGES_PER_END
    if (omitted > 1) lines.splice(LISTED_CHANGES_PER_END, omitted, `… ${omitted} more changes`)
    for (const text of lines) notes.addEffect({ text })
  }

  return {
    track,
    noteExistenceCheck,
    noteChange,
    noteNamesAfterCrash,
    noteContentsAfterCrash,
    takeInterrupted,
    listInProgress,
  }
}
