// A module that has `new Date(2025, 0, 15)` at its top level holds midnight in the machine's zone,
// also during a replay in another one. This file observes whether a module of the project reads the
// time zone or the locale while it loads, itself or through a function that it calls. It cannot see
// a module that has loaded before the observation began.

import { isLocalText } from '../../../simulator/data/dates.ts'
import { isUserPath, toFramePath } from '../../../simulator/kernel/stack-frames.ts'
import {
  isDeterminismGuardActive,
  resetTraps,
} from '../../../simulator/simulation/determinism-guard.ts'
import { captureFrames } from '../caller.ts'
import { isCollectingTests } from '../current-test.ts'
import { getDatePrototype, replaceIntlDefaults } from './intl-defaults.ts'
import { localMethods, timeTextMethods } from './local-dates.ts'
import { Patches } from './patches.ts'
import { getActiveRegion, type Setting } from './region.ts'

const framesMax = 50

/**
 * Ordinary tests may read a setting very often, as in a sort with `localeCompare`. So only this many
 * stacks are examined, besides those while vitest loads a test file.
 */
const examinedMax = 10_000
let examinedCount = 0

const observedRealms = new WeakSet<object>()
const readers = new Map<Setting, string>()

/** Returns the path of the first module that has read the setting while it loaded. */
export function findReadingModule(setting: Setting): string | undefined {
  return readers.get(setting)
}

/**
 * Wraps the built-ins, without changing their results. A new realm, such as a sandbox of Jest, loads
 * all modules again, so it discards the earlier reads.
 * @param patches Restore those of a sandbox at its end. It shares some built-ins with its host, whose
 *   wrappers would keep it in memory.
 */
export function observeModuleReads(
  realm: typeof globalThis = globalThis,
  patches: Patches = new Patches(),
): void {
  if (observedRealms.has(realm)) return
  observedRealms.add(realm)
  readers.clear()
  examinedCount = 0
  const getTimeZone = () => noteRead('timeZone')
  const getLocale = () => noteRead('locale')
  const observe = (owner: object, name: string, note: (args: unknown[]) => void) =>
    patches.replaceArguments(owner, name, (args) => {
      if (!isDeterminismGuardActive()) note(args)
      return args
    })
  for (const name of Object.keys(localMethods))
    observe(getDatePrototype(realm), name, () => {
      getTimeZone()
      if (Object.hasOwn(timeTextMethods, name)) getLocale()
    })
  const noteLocalTime = ([first, ...rest]: unknown[]) => {
    if (rest.length > 0 || (typeof first === 'string' && isLocalText(first))) getTimeZone()
  }
  observe(realm.Date, 'parse', (args) => noteLocalTime(args.slice(0, 1)))
  observe(realm, 'Date', noteLocalTime)
  replaceIntlDefaults(realm, patches, { getLocale, getTimeZone })
  resetTraps()
}

function noteRead(setting: Setting): undefined {
  if (isDeterminismGuardActive() || readers.has(setting) || getActiveRegion()) return
  if (!isCollectingTests() && ++examinedCount > examinedMax) return
  const path = findLoadingModule()
  if (path !== undefined) readers.set(setting, path)
}

/** Returns the module of the project, if any, on whose behalf a wrapped built-in is running. */
function findLoadingModule(): string | undefined {
  const frames = captureFrames(framesMax, noteRead).filter((frame) => {
    const file = frame.getFileName()
    return file && !file.startsWith('node:')
  })
  const callers = frames.slice(frames.findIndex(isWrapper)).filter((frame) => !isWrapper(frame))
  // Lightcone repeats its own reads in a replay, and those of the functions that it calls.
  const end = callers.findIndex((frame) => !isUserPath(getPath(frame)))
  const userFrames = end < 0 ? callers : callers.slice(0, end)
  const body = userFrames.find(isModuleBody)
  // vitest runs the `describe` blocks of a file after its body.
  const candidates = body ? [body] : isCollectingTests() ? userFrames : []
  return candidates.map(getPath).find((path) => !path.includes('/node_modules/'))
}

function getPath(frame: NodeJS.CallSite): string {
  return toFramePath(frame.getFileName()!)
}

/** Lightcone's wrappers of built-ins are proxies, with these traps. */
function isWrapper(frame: NodeJS.CallSite): boolean {
  return /^(apply|construct)$/.test(frame.getFunctionName() ?? '') && !isUserPath(getPath(frame))
}

/** A module's body is a function without a name, which starts where its file does. Jest names it. */
function isModuleBody(frame: NodeJS.CallSite): boolean {
  const name = frame.getFunctionName()
  if (name) return name === 'Object.<anonymous>'
  return (frame.getEnclosingLineNumber() ?? 0) <= 1 && (frame.getEnclosingColumnNumber() ?? 0) <= 1
}
