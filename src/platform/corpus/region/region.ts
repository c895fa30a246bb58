// A region is a time zone and a locale. Handlers and async code see those of their machine, so a
// saved failure is replayed in the region in which it was found.

import { isMainThread } from 'node:worker_threads'
import type { FailureRecord, HostSettings } from '../../../failures/replay/failure-record.ts'
import { escapeForTerminal } from '../../../simulator/data/format.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { resetTraps, selfGuardingGlobals } from '../../../simulator/simulation/determinism-guard.ts'
import { replaceIntlDefaults } from './intl-defaults.ts'
import { imitateLocalDates, replaceDateMethods, timeTextMethods } from './local-dates.ts'
import { Patches } from './patches.ts'
import { ZoneRules } from './zone-rules.ts'

/** Has only the settings that differ from the machine's. */
export type Region = Partial<Pick<HostSettings, 'timeZone' | 'locale'>>

export type Setting = keyof Region

export const settings: readonly Setting[] = ['timeZone', 'locale']
const labels = { timeZone: 'the time zone', locale: 'the locale' }

/** The realms whose code runs in simulations. Jest's environment adds its sandbox. */
export const realms: Set<typeof globalThis> = new Set([globalThis])

interface ActiveRegion {
  readonly region: Region
  /** The settings that now apply. They lack what this Node.js does not know of the region. */
  readonly current: Required<Region>
  /** The unknown settings that code has depended on. */
  readonly missed: Set<Setting>
}

let active: ActiveRegion | undefined

export function getActiveRegion(): Region | undefined {
  return active?.region
}

/** Returns the settings that code sees now. */
export function readRegion(): Required<Region> {
  if (active !== undefined) return active.current
  const { timeZone, locale } = new Intl.DateTimeFormat().resolvedOptions()
  // A zone that is given as a POSIX rule has no name.
  return { timeZone: timeZone ?? process.env.TZ ?? 'unknown', locale }
}

/** Returns `undefined` if the failure's region applies already, or was not recorded. */
export function findOtherRegion({ host }: FailureRecord): Region | undefined {
  if (active !== undefined) return undefined
  const current = readRegion()
  const differing = settings.filter(
    (it) => typeof host?.[it] === 'string' && host[it] !== current[it],
  )
  return differing.length > 0
    ? Object.fromEntries(differing.map((it) => [it, host![it]]))
    : undefined
}

export function withRegion<Result>(region: Region | undefined, work: () => Result): Result {
  const leave = enterRegion(region)
  try {
    return work()
  } finally {
    leave()
  }
}

/** Only for work beside which nothing else runs in this thread, such as a command. */
export async function withRegionAsync<Result>(
  region: Region | undefined,
  work: () => Promise<Result>,
): Promise<Result> {
  const leave = enterRegion(region)
  try {
    return await work()
  } finally {
    leave()
  }
}

/** Returns a function that restores the machine's settings. */
function enterRegion(region: Region | undefined): () => void {
  if (region === undefined || active !== undefined) return () => {}
  const host = readRegion()
  const known: Region = {
    ...(region.timeZone !== undefined && resolveTimeZone(region.timeZone)),
    ...(region.locale !== undefined && resolveLocale(region.locale)),
  }
  const state: ActiveRegion = { region, current: { ...host, ...known }, missed: new Set() }
  const read = (setting: Setting) => {
    if (region[setting] !== undefined && known[setting] === undefined) state.missed.add(setting)
    return known[setting]
  }
  const patches = new Patches()
  const hasOtherZone = region.timeZone !== undefined && known.timeZone !== host.timeZone
  const isNative = hasOtherZone && isMainThread && known.timeZone !== undefined
  if (isNative) setTimeZone(known.timeZone!, host.timeZone, patches)
  const rules = new ZoneRules(known.timeZone, known.locale)
  const getRules = () => {
    read('timeZone')
    return rules
  }
  for (const realm of realms) {
    const isSelfGuarding = selfGuardingGlobals?.has(realm.Date)
    if (hasOtherZone && !isNative) imitateLocalDates(realm, patches, getRules)
    else if (known.locale !== undefined)
      replaceDateMethods(realm, patches, getRules, timeTextMethods)
    if (isSelfGuarding) selfGuardingGlobals!.add(realm.Date)
    replaceIntlDefaults(realm, patches, {
      getLocale: () => read('locale'),
      getTimeZone: () => read('timeZone'),
    })
  }
  resetTraps()
  active = state
  return () => {
    active = undefined
    patches.restore()
    resetTraps()
  }
}

function resolveTimeZone(name: string): Region {
  // ICU gives this name to the UTC that it falls back to.
  const timeZone = name === 'Etc/Unknown' ? 'UTC' : name
  try {
    return { timeZone: new Intl.DateTimeFormat('en-US', { timeZone }).resolvedOptions().timeZone }
  } catch {
    return {}
  }
}

function resolveLocale(locale: string): Region {
  try {
    return Intl.DateTimeFormat.supportedLocalesOf(locale).length > 0 ? { locale } : {}
  } catch {
    return {}
  }
}

function setTimeZone(timeZone: string, hostZone: string, patches: Patches): void {
  const { env } = process
  const { TZ: before } = env
  env.TZ = timeZone
  patches.onRestore(() => {
    // On Windows, only an assignment changes the zone; a deletion keeps the last one.
    env.TZ = before ?? hostZone
    if (before === undefined) delete env.TZ
  })
}

/**
 * Call it when a replay has passed.
 * @throws UsageError if the replay has depended on a setting that could not be applied.
 */
export function requireKnownRegion(): void {
  const missed = settings.filter((it) => active?.missed.has(it))
  if (missed.length === 0) return
  const region = Object.fromEntries(missed.map((it) => [it, active!.region[it]]))
  // The next failure of this region may not depend on it.
  active!.missed.clear()
  const variables = Object.entries(getRegionVariables(region)).map((entry) => entry.join('='))
  throw new UsageError(
    `The failure was found with ${formatRegion(region)}, which this Node.js does not know, and its run depends on that. So its pass here decides nothing. Run it with ${escapeForTerminal(variables.join(' '))}, or with the Node.js that found it.`,
  )
}

/** For example, `the time zone UTC and the locale de-DE`. */
export function formatRegion(region: Region): string {
  const present = settings.filter((it) => region[it] !== undefined)
  return escapeForTerminal(present.map((it) => `${labels[it]} ${region[it]}`).join(' and '))
}

/** The variables that start a process in the region. */
export function getRegionVariables({ timeZone, locale }: Region): Record<string, string> {
  return {
    ...(timeZone && { TZ: timeZone }),
    ...(locale && { LC_ALL: `${locale.replaceAll('-', '_')}.UTF-8` }),
  }
}
