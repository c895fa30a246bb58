// Where in the code an action comes from, as a failure report names it.

import { reportedFiles } from '../../../platform/reported-files.ts'
import { formatLocation } from '../../../simulator/kernel/stack-frames.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'

/** A position in a program's source. Lines and columns count from 1. */
export interface CallSite {
  readonly source: { readonly path: string; readonly virtualPath: string }
  readonly line: number
  readonly column: number
  /** Whether the file is the user's own, as opposed to an installed package's. */
  readonly isOwn: boolean
}

/** One call of an async function. */
export interface AsyncCall {
  readonly name: string
  readonly caller: AsyncCall | undefined
  readonly creation: Creation
  /** Its latest `await` and the time of it; `null` before the first, and in a package's code. */
  waiting: { readonly site: CallSite; readonly since: Micros; readonly event: object } | null
  /** Counts the calls of its function from 1; 0 until it awaits. */
  number: number
  /** Whether another call of its function was in progress at the same time. */
  isConcurrent: boolean
}

/** What the async context holds. */
export interface CallContext {
  readonly call: AsyncCall | undefined
  /** The line of the user's code that started the current chain of callbacks. */
  readonly site: CallSite | undefined
  /** Whether the chain began with an event of a connection that the program has opened. */
  readonly isFromConnection?: boolean
}

/** The stack and the context in which a call began, or a promise was created. */
export interface Creation {
  readonly frames: readonly NodeJS.CallSite[]
  readonly context: CallContext | undefined
  /** The latest `await` of the context's call, at that time. */
  readonly awaitSite: CallSite | undefined
}

/** Where an action of a program comes from. */
export interface Origin extends CallContext {
  /** The package code that performed the action; absent if the user's code did. */
  readonly packageSite: CallSite | undefined
}

/** Formats a site as `store.js:31`, or with its package as `steno/lib/index.js:70`. */
export function formatCallSite({ source, line, isOwn }: CallSite): string {
  if (isOwn) reportedFiles.add(source.path)
  return formatLocation(source.virtualPath, line)
}

/** Formats an origin: `lock.js:7 in worker#2, via proper-lockfile/lockfile.js:29`. */
export function formatOrigin(origin: Origin): string {
  const { site, packageSite } = origin
  const name = nameConcurrentCall(origin)
  const inCall = name === undefined ? '' : ` in ${name}`
  const locations = [
    site && formatCallSite(site) + inCall,
    packageSite && formatCallSite(packageSite),
  ]
  return locations.filter(Boolean).join(', via ')
}

/** Names the user's call behind an action, such as `worker#2`, if others ran at the same time. */
export function nameConcurrentCall({ call }: Origin): string | undefined {
  const ownCall = findOwnCall(call)
  return ownCall?.isConcurrent ? formatCall(ownCall) : undefined
}

export function formatCall({ name, number, isConcurrent }: AsyncCall): string {
  return isConcurrent ? `${name || 'call'}#${number}` : name
}

/** Returns the innermost call of a function in the user's code. */
export function findOwnCall(innermost: AsyncCall | undefined): AsyncCall | undefined {
  let call = innermost
  while (call?.waiting === null) call = call.caller
  return call
}
