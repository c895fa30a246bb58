// Tells the reader of a log how to repeat a failure, without any file of the machine that found it.

import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { formatTestCommand, replayVariable } from '../../platform/corpus/inline-failure.ts'
import { formatRegion } from '../../platform/corpus/region/region.ts'
import { encodeTokenWithOriginal } from '../../platform/corpus/token-original.ts'
import { formatSeedArgument, parseRunName } from '../../search/runs/run-name.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { savedNote } from './explained-failure.ts'

/** Fits a command line of every shell, and a screen beside the report. */
const tokenLengthMax = 2_000

interface Discovery {
  readonly scenario: Scenario
  /** The seed label of the run before it was shrunk. */
  readonly seed: string
  /** The options that determine the test's systematic runs; `null` if it was given its run. */
  readonly searchOptions: string | null
  /** False if nothing tells the test from the others in its file. */
  readonly hasTitle: boolean
  readonly savedPath: string | undefined
}

/** Returns lines for the failure's report. */
export function formatReplayAdvice(record: FailureRecord, discovery: Discovery): string[] {
  const { seed, searchOptions, hasTitle, savedPath } = discovery
  const formatReplay = (purpose: string, target: string) => {
    if (!hasTitle) return `${purpose}, add this option:\n  replay: '${target}'`
    const command = record.test && formatTestCommand(record, target)
    return command
      ? `${purpose}:\n  ${command}`
      : `${purpose}, set this environment variable:\n  ${replayVariable}=${target}`
  }
  const lines =
    savedPath === undefined ? [] : [savedNote, formatReplay('To run it alone', savedPath)]
  if (searchOptions === null) return lines
  const token = encodeTokenWithOriginal(discovery.scenario, record, tokenLengthMax)
  if (token.length <= tokenLengthMax)
    return [
      ...(savedPath === undefined
        ? []
        : [`Saved as ${savedPath}, which is replayed first from now on.`]),
      formatReplay('To run it alone, in any checkout', token),
    ]
  // All systematic runs of a test have one label.
  const options =
    parseRunName(seed)?.kind === 'systematic' ? searchOptions : `seed: ${formatSeedLiteral(seed)}`
  return [
    ...lines,
    `Its plan is too long for a token. To find it again on another machine, run the same code with { ${options} }. It was found with lightcone ${record.engine}, Node ${record.host!.node}, ${formatRegion(record.host!)}.`,
  ]
}

export function formatSeedLiteral(seed: string): string {
  return /^-?\d+$/.test(seed) ? seed : JSON.stringify(formatSeedArgument(seed))
}
