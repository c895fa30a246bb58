// What a failure may depend on besides the user's code: the settings of a machine that simulated
// code can observe, and the release of lightcone.

import type { FailureSource } from '../../failures/recording/create-failure-record.ts'
import type { FailureRecord, HostSettings } from '../../failures/replay/failure-record.ts'
import { escapeForTerminal } from '../../simulator/data/format.ts'
import { version } from '../version.ts'
import { readRegion } from './region/region.ts'

export function readHostSettings(): HostSettings {
  return { ...readRegion(), node: process.versions.node }
}

export function createFailureSource(scenario: string): FailureSource {
  return { engine: version, scenario, host: readHostSettings() }
}

function describeNodeDifference({ host }: FailureRecord): string | null {
  const { node } = process.versions
  if (typeof host?.node !== 'string' || host.node === node) return null
  return escapeForTerminal(
    `It was saved with Node ${host.node} (here ${node}), so it may still fail with Node ${host.node}.`,
  )
}

function describeReleaseDifference({ engine }: FailureRecord): string | null {
  if (engine === version) return null
  return escapeForTerminal(`It was saved by lightcone ${engine} (here ${version}).`)
}

/** Says how Node.js and the release differ from those of a failure; `null` if they do not. */
export function describeHostDifferences(failure: FailureRecord): string | null {
  const sentences = [describeNodeDifference, describeReleaseDifference].map((describe) =>
    describe(failure),
  )
  return sentences.filter(Boolean).join(' ') || null
}

/** Extends the clause that says why a failure is stale, so that the host precedes any advice. */
export function appendHostDifferences(reason: string, failure: FailureRecord): string {
  const differences = describeHostDifferences(failure)
  return differences === null ? reason : `${reason}. ${differences.slice(0, -1)}`
}
