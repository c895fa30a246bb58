// What a failure may depend on besides the user's code: the settings of a machine that simulated
// code can observe, and the release of lightcone.

import type { FailureSource } from '../explore/replay/create-failure-record.ts'
import type { FailureRecord, HostSettings } from '../explore/replay/failure-record.ts'
import { escapeForTerminal } from '../simulator/data/format.ts'
import { version } from './version.ts'

type Setting = keyof HostSettings

const labels = { timeZone: 'the time zone', locale: 'the locale', node: 'Node' } as const
const settings = Object.keys(labels) as Setting[]

export function readHostSettings(): HostSettings {
  const { timeZone, locale } = new Intl.DateTimeFormat().resolvedOptions()
  // A zone that is given as a POSIX rule has no name.
  return { timeZone: timeZone ?? process.env.TZ ?? 'unknown', locale, node: process.versions.node }
}

export function createFailureSource(scenario: string): FailureSource {
  return { engine: version, scenario, host: readHostSettings() }
}

export function formatHostSettings(host: HostSettings): string {
  return settings.map((setting) => `${labels[setting]} ${host[setting]}`).join(', ')
}

/** Lists the settings that are known to differ from those with which a failure was saved. */
export function listHostDifferences({ host }: FailureRecord): Setting[] {
  if (!host) return []
  const current = readHostSettings()
  return settings.filter((it) => typeof host[it] === 'string' && host[it] !== current[it])
}

/** Returns a sentence that names those settings and how to restore them; `null` if none differs. */
function describeSettingDifferences(failure: FailureRecord): string | null {
  const differences = listHostDifferences(failure)
  if (differences.length === 0) return null
  const saved = failure.host!
  const current = readHostSettings()
  const remedies = {
    timeZone: `TZ=${saved.timeZone}`,
    locale: `LC_ALL=${String(saved.locale).replaceAll('-', '_')}.UTF-8`,
    node: `Node ${saved.node}`,
  }
  const clauses = differences.map((it) => `${labels[it]} ${saved[it]} (here ${current[it]})`)
  const remedy = differences.map((it) => remedies[it]).join(' and ')
  return escapeForTerminal(
    `It was saved with ${clauses.join(' and ')}, so it may still fail with ${remedy}.`,
  )
}

function describeReleaseDifference({ engine }: FailureRecord): string | null {
  if (engine === version) return null
  return escapeForTerminal(`It was saved by lightcone ${engine} (here ${version}).`)
}

/** Says how the settings and the release differ from those of a failure; `null` if they do not. */
export function describeHostDifferences(failure: FailureRecord): string | null {
  const sentences = [describeSettingDifferences(failure), describeReleaseDifference(failure)]
  return sentences.filter(Boolean).join(' ') || null
}

/** Extends the clause that says why a failure is stale, so that the host precedes any advice. */
export function appendHostDifferences(reason: string, failure: FailureRecord): string {
  const differences = describeHostDifferences(failure)
  return differences === null ? reason : `${reason}. ${differences.slice(0, -1)}`
}
