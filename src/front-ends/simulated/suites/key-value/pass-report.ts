// What a pass of the key-value suite has tried and left out.

import { formatPass, type Gap } from '../../../../search/campaign/pass-summary.ts'
import { sumBy } from '../../../../simulator/data/collections.ts'
import { joinPhrases } from '../../../../simulator/data/format.ts'
import type { Diagnostic } from '../../../../simulator/kernel/diagnostics.ts'
import { pluralize } from '../../../../simulator/kernel/number-format.ts'
import { formatTime } from '../../../../simulator/kernel/time.ts'
import type { Run } from '../../../../simulator/simulation/simulation.ts'
import type { SimulatedResult } from '../../inline-campaign.ts'
import { listOpenRequests } from '../hanging-requests.ts'
import { countChanges, getMembersCoverage, hasHadPeerMessages, listOmissions } from './omissions.ts'
import type { Suite } from './settings.ts'

/** The labels under which a run counts what it has seen. */
export const runNotes = {
  takeover: 'a follower acknowledges a write',
  noTakeover: 'no follower acknowledges a write',
  timelyStart: 'the store has started in time',
  slowStart: 'the store has started slowly',
  skipped: 'a fault has preceded the end of setup',
  skippedServers: 'a server has answered no final read of a key',
} as const

const hasNote = ({ stats }: Run, label: string) => label in stats.notes

/**
 * @param faults The episodes and profiles that apply to the store.
 * @param isNarrowed Whether the test has selected some of them.
 */
export function describePass(
  result: SimulatedResult,
  suite: Suite,
  faults: readonly string[],
  isNarrowed = false,
): string {
  const { tried } = result
  const runs = result.filter((run) => !hasNote(run, runNotes.skipped))
  if (runs.length === 0) return 'Nothing was tested, because setup took too long.'
  const sizes = [...new Set(runs.map(({ plan }) => String(plan.parameters!.servers)))].sort()
  const undrawn = [...new Set(faults)].filter((name) => !tried.has(name))
  const answered = sumBy(
    runs,
    ({ history }) => history.filter(({ outcome }) => outcome === 'ok').length,
  )
  const { completed, open } = countChanges(tried)
  const formatChanges = (count: number) => `${pluralize(count, 'change')} of membership`
  const unchecked = [
    open > 0 && `${formatChanges(open)} that never completed`,
    runs.some((run) => hasNote(run, runNotes.skippedServers)) &&
      'the copies of the servers that answered no read of a key',
    getMembersCoverage(tried) === 'some' &&
      'the members at servers that reported none, or after an unfinished change',
  ]
  const patterns: Gap = {
    type: 'untried',
    text: `${undrawn.length} of the suite's ${new Set(faults).size} patterns of faults`,
    advice: isNarrowed ? 'leave out swarm.faults' : 'raise seeds',
  }
  return formatPass(result.batch, {
    subject: `as '${suite.consistency}'`,
    seeds: `${pluralize(runs.length, 'seed')} with ${joinPhrases(sizes)} servers and ${pluralize(answered, 'successful request')}`,
    passed: completed > 0 ? [formatChanges(completed)] : [],
    gaps: [
      ...listOpenRequests(tried, suite.tolerates),
      ...unchecked.flatMap((text): Gap[] => (text ? [{ type: 'unchecked', text }] : [])),
      ...listOmissions(tried, suite),
      ...(undrawn.length > 0 ? [patterns] : []),
    ],
  })
}

/** Lists what leaves the test undecided. */
export function listPassErrors(tried: ReadonlySet<string>, { adapter }: Suite): Diagnostic[] {
  if (adapter.members === undefined || getMembersCoverage(tried) !== 'none') return []
  const message =
    "no server ever reported its members, so none were checked. Check that the adapter's members returns, and that changes of membership complete."
  return [{ code: 'not-exercised', case: 'idle-input', subject: 'members', message }]
}

/** Lists the signs that the faults have missed the store. */
export function listPassWarnings(
  runs: readonly Run[],
  tried: ReadonlySet<string>,
  { timeout }: Suite,
): Diagnostic[] {
  const { completed, open } = countChanges(tried)
  const has = (label: string) => runs.some((run) => hasNote(run, label))
  const timeoutAdvice = `set the option timeout, now ${formatTime(timeout)}, to its longest election timeout`
  const messages = {
    replication:
      !hasHadPeerMessages(tried) &&
      'no server sent data to another, so faults of the network between them tested nothing.',
    takeover:
      has(runNotes.noTakeover) &&
      !has(runNotes.takeover) &&
      `no other server acknowledged a write while the leader was cut off or paused, so no failover was tested. If the store has failover, ${timeoutAdvice}. To demand it, pass tolerates: { permanent: ['crash'] }.`,
    timeout:
      has(runNotes.slowStart) &&
      !has(runNotes.timelyStart) &&
      `the store always took many timeouts to accept its first write, so the faults may have been too short for it. If so, ${timeoutAdvice}.`,
    membership:
      open > completed &&
      `${open} of ${completed + open} changes of membership never completed, although they were repeated without faults. A run makes no change after such a one, so little was tested. Check that addServer and removeServer also return if the change is already made, or raise the option deadline.`,
  }
  return Object.entries(messages).flatMap(([subject, message]): Diagnostic[] =>
    message ? [{ code: 'not-exercised', subject, message }] : [],
  )
}
