// Groups a node's `fs` calls into writes. A call continues a write if it names the same file and
// starts in the event in which the previous call ended, with no other effect in between. So a write
// stays open beyond an event only while one of its calls is in progress, and a file has at most one
// open write. Every call is noted as an action. A later crash can still hit a blocking call, so only
// after the run are the actions of each write replaced by one, at the position of the last.

import { posix } from 'node:path'
import { getOrCreate, groupAdjacent } from '../../../simulator/data/collections.ts'
import { escapeControlCharacters } from '../../../simulator/data/format.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Action, EventNotes } from '../../shared/describe/event-notes.ts'
import type { ContentChange, Inode, NameChange } from '../files/inode.ts'
import { abridge } from './file-contents.ts'
import { shortenPath } from './file-text.ts'
import { ComparisonBudget, FileWrite } from './file-write.ts'

const CONTINUING_CALLS =
  /^(open|writev?|(write|append)File|f(data)?sync|f?(truncate|chmod|chown)|fstat|close|rename)$/

/** An `fs` call in progress. */
export interface WritingCall {
  readonly action: Action
  readonly paths: readonly string[]
  readonly isSync?: boolean
  /** The write that it has begun or may continue. */
  write?: FileWrite | undefined
  /** Whether it has changed or synced the file of `write`. */
  hasWritten?: boolean
  /** Whether a fault has hit it, or another writer has come between its steps. */
  isDisturbed?: boolean
}

export class WriteTracker {
  private readonly notes: EventNotes
  private readonly open = new Map<Inode, FileWrite>()
  private readonly callsInProgress = new Map<FileWrite, WritingCall>()
  /** The writes that have made a step in this event. */
  private readonly active = new Set<FileWrite>()
  private readonly writesByAction = new Map<Action, FileWrite>()
  /** The calls that have returned within their event, but end later, so that a crash can hit them. */
  private unfinished: { readonly action: Action; readonly endsAt: Micros }[] = []
  /** What is left of those that a crash has hit, or has come before. */
  private readonly interrupted = new Map<Action, Action[]>()
  /** A rename may spell a path otherwise than the call that has opened its file. */
  private renamedPaths = new WeakMap<Inode, string>()
  private readonly pathsByName = new Map<string, Set<string>>()
  private readonly budget = new ComparisonBudget()
  private hasCrashes = false

  constructor(notes: EventNotes) {
    this.notes = notes
  }

  beginCall(name: string, call: WritingCall): void {
    if (!CONTINUING_CALLS.test(name)) return
    call.write = [...this.open.values()].find(
      (write) => write.path === call.paths[0] && !this.callsInProgress.has(write),
    )
    if (call.write) this.callsInProgress.set(call.write, call)
  }

  endCall({ write }: WritingCall): void {
    if (write === undefined) return
    this.callsInProgress.delete(write)
    this.active.add(write)
  }

  /** Notes the action that reports a call, or one of its steps. */
  noteAction(call: WritingCall, action: Action, endsAt: Micros): void {
    this.unfinished.push({ action, endsAt })
    const { write, paths } = call
    for (const path of paths) this.noteAccess(path, write)
    if (write === undefined || this.open.get(write.inode) !== write) return
    this.writesByAction.set(action, write)
    write.lastAction = action
  }

  /** @param own the write to which the access belongs */
  noteAccess(path: string, own?: FileWrite): void {
    getOrCreate(this.pathsByName, posix.basename(path), () => new Set()).add(path)
    for (const write of this.open.values())
      if (write !== own && [write.path, posix.dirname(write.path)].includes(path))
        write.isObserved = true
  }

  noteRead(inode: Inode): void {
    const write = this.open.get(inode)
    if (write) write.isObserved = true
  }

  noteDisturbance(call: WritingCall): void {
    call.isDisturbed = true
    if (call.write) call.write.showsCalls = true
  }

  /** Call this before the change is applied. */
  noteContentChange(call: WritingCall, inode: Inode, change: ContentChange): void {
    const write = this.join(call, inode, (open) => open.accepts(change))
    write.addChange(change)
    // The call of a copy names its source.
    write.showsCalls ||= call.paths.length > 1
    // A synchronous write is a part of its step, so it needs no name such as `save#2`.
    const { origin } = call.action
    if (write.hasData)
      write.origin ??= call.isSync && origin ? { ...origin, call: undefined } : origin
  }

  /** Call this before the change is applied. */
  noteNameChange(call: WritingCall, { entries }: NameChange): void {
    const { directory, name, inode, path } = entries.at(-1)!
    const target = directory.entries.get(name)
    if (target) this.makeWayFor(call, target)
    if (inode?.kind !== 'file') return
    if (entries.length > 1) {
      this.join(call, inode, (open) => open.isNewFile).addRename(call.paths[1]!, target)
      this.renamedPaths.set(inode, shortenPath(path))
    } else if (inode.links === 0) this.join(call, inode, () => false)
  }

  noteSync(call: WritingCall, inode: Inode): void {
    if (call.write && this.open.get(inode) === call.write)
      this.join(call, inode, () => true).isSynced = true
    else this.noteRead(inode)
  }

  endEvent(now: Micros): void {
    for (const write of this.active) {
      const call = this.callsInProgress.get(write)
      const isSeparated = !call?.hasWritten && this.isFollowed(write, this.notes.effects.at(-1))
      if (call === undefined || isSeparated) this.complete(write)
    }
    this.active.clear()
    this.unfinished = this.unfinished.filter(({ endsAt }) => endsAt > now)
  }

  endProcess(): void {
    for (const write of this.open.values())
      if (this.callsInProgress.has(write)) write.showsCalls = true
      else this.complete(write)
    this.open.clear()
    this.callsInProgress.clear()
    // A crash may undo a rename, and the next process opens its files by their names.
    this.renamedPaths = new WeakMap()
  }

  noteBlockingCallsFinished(): void {
    this.unfinished = []
  }

  noteCrash(now: Micros): void {
    this.hasCrashes = true
    const hit = this.unfinished.splice(0).filter(({ endsAt }) => endsAt > now)
    for (const [index, { action }] of hit.entries()) {
      const rest = index === 0 ? [{ ...action, text: `${action.text} never returns` }] : []
      this.interrupted.set(action, rest)
      const write = this.writesByAction.get(action)
      if (write) write.difference = undefined
    }
  }

  /** Replaces the calls of completed writes among an event's actions. Call it after the run. */
  summarize(actions: readonly Action[]): Action[] {
    const parts = actions.flatMap((action): { action: Action; difference?: string }[] => {
      const write = this.writesByAction.get(action)
      if (write?.difference === undefined)
        return (this.interrupted.get(action) ?? [action]).map((rest) => ({ action: rest }))
      const { difference, origin, lastAction, showsCalls, replacesData } = write
      if (action !== lastAction) return showsCalls ? [{ action }] : []
      if (showsCalls && !replacesData) return [{ action }]
      const head = showsCalls
        ? { ...action, text: `${action.text}; ${this.formatName(write.path)}` }
        : { origin, text: write.formatHead((path) => this.formatName(path), this.hasCrashes) }
      return [{ action: head, difference }]
    })
    const groups = groupAdjacent(parts, (part) => (part.difference ? part.action.text : part))
    return [...groups].map((group) => {
      const { action } = group[0]!
      const differences = group.flatMap(({ difference }) => difference ?? [])
      if (differences.length === 0) return action
      return {
        ...action,
        brief: action.brief ?? action.text,
        text: `${action.text}: ${abridge(differences, 'writes').join(', then ')}`,
      }
    })
  }

  /** Returns the write to which a step of a call belongs, and begins a new one if it must. */
  private join(call: WritingCall, inode: Inode, accepts: (open: FileWrite) => boolean): FileWrite {
    let write = this.open.get(inode)
    // Data leaves when the process blocks, which says nothing about the order of its calls.
    const latest = this.notes.effects.findLast(({ isTraffic }) => !isTraffic)
    if (!write || write !== call.write || !accepts(write) || this.isFollowed(write, latest, call)) {
      this.endCall(call)
      this.makeWayFor(call, inode)
      write = new FileWrite(inode, this.renamedPaths.get(inode) ?? call.paths.at(-1)!, this.budget)
      this.open.set(inode, write)
      this.callsInProgress.set(write, call)
    }
    write.showsCalls ||= write.isObserved || call.isDisturbed === true
    call.write = write
    call.hasWritten = true
    this.active.add(write)
    return write
  }

  /** Ends the open write of a file that another call is about to change. */
  private makeWayFor(call: WritingCall, inode: Inode): void {
    const write = this.open.get(inode)
    if (write === undefined) return
    const other = this.callsInProgress.get(write)
    if (other && (other.hasWritten || !write.hasData))
      for (const each of [call, other]) this.noteDisturbance(each)
    this.complete(write)
    // The other call has no action yet for its latest changes.
    if (other?.hasWritten) write.difference = undefined
  }

  /** Whether another effect has come after the data of a write. */
  private isFollowed(write: FileWrite, latest: Action | undefined, call?: WritingCall): boolean {
    if (latest === undefined || !write.hasData || call?.hasWritten) return false
    return this.writesByAction.get(latest) !== write
  }

  private complete(write: FileWrite): void {
    if (this.open.get(write.inode) !== write) return
    this.open.delete(write.inode)
    write.complete()
  }

  /** Leaves out the directory, unless the node uses two files of this name. */
  private formatName(path: string): string {
    const name = posix.basename(path)
    return escapeControlCharacters(this.pathsByName.get(name)?.size === 1 ? name : path)
  }
}
