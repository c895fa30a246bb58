import type { RunSummary } from '../../../platform/runner/threads/run-summary.ts'
import { getOriginalSeed } from '../../../search/runs/run-name.ts'
import { sumBy } from '../../../simulator/data/collections.ts'
import { formatCount, pluralize } from '../../../simulator/kernel/number-format.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { getMessage } from '../../../simulator/trace/violation-text.ts'
import { colorize } from './colors.ts'

/**
 * Formats a violation: the property, node, time, message and top stack frames.
 * @param cause shown instead of the violation's message
 */
export function describeViolation(violation: Run['violations'][number], cause?: string): string[] {
  const { property, node, at, stack } = violation
  const text = cause ?? getMessage(violation)
  const where = node === null ? '' : ` at ${node}`
  return [
    colorize('red', `✗ ${property} is violated${where} after ${formatTime(at)}:`),
    text.replace(/^/gm, '  '),
    ...(stack?.split('\n').slice(1, 6) ?? []),
  ]
}

/**
 * Formats a run as one line.
 * @param stoppedEarly whether `--until` ended the run
 */
export function formatRunSummary(
  { verdict, endedAt, events, hash, stats }: RunSummary,
  outcome: string = verdict,
): string {
  const messages = Object.values(stats.messages)
  const sent = sumBy(messages, ({ sent }) => sent)
  const delivered = sumBy(messages, ({ delivered }) => delivered)
  const faults = Object.entries(stats.faults).map(([kind, count]) => `${kind} ${count}`)
  const { added = 0, removed = 0 } = stats.nodes ?? {}
  const nodes = added + removed > 0 ? `; nodes: ${added} added, ${removed} removed` : ''
  return `${outcome} after ${formatTime(endedAt)}: ${pluralize(events, 'event')}, ${pluralize(sent, 'message')} sent, ${formatCount(delivered)} delivered; faults: ${faults.join(', ') || 'none'}${nodes}; hash ${hash}`
}

/** Warns that the seed of a shrunk plan, such as `51~1`, is only one of its inputs. */
export function describeShrunkSeed(seed: string | null): string[] {
  return seed === null || getOriginalSeed(seed) === seed
    ? []
    : [
        `The seed ${seed} comes from shrinking, and alone does not reproduce a failure. Use the token or the saved file, or --seed ${getOriginalSeed(seed)} for the run before shrinking.`,
      ]
}

const MAX_OPERATIONS_SHOWN = 20

/**
 * Shortens a script (a run's faults and operations, one per line) by collapsing long lists of
 * operations, and faults scheduled after the end, into ranges.
 * @param dueFaultCount the number of faults scheduled before the run ended
 */
export function abbreviateScript(lines: readonly string[], dueFaultCount: number): string {
  const output: string[] = []
  const omitted = { operation: [] as string[], fault: [] as string[] }
  const operations = lines.filter((line) => line.startsWith('operation#')).length
  for (const line of lines) {
    const [, kind, number] = /^(operation|fault)#(\d+): /.exec(line) ?? []
    if (kind === 'operation' && operations > MAX_OPERATIONS_SHOWN) {
      if (omitted.operation.push(line) === operations)
        output.push(
          `${formatLabelRange(omitted.operation)}, such as ${line.replace(/^\w+#\d+: /, '')}`,
        )
    } else if (kind === 'fault' && Number(number) > dueFaultCount) omitted.fault.push(line)
    else output.push(line)
  }
  if (omitted.fault.length > 0)
    output.push(`${formatLabelRange(omitted.fault)} would come after the end`)
  return output.join('\n')
}

function formatLabelRange(lines: readonly string[]): string {
  const [first, last] = [lines[0]!, lines.at(-1)!].map((line) => line.slice(0, line.indexOf(':')))
  return first === last ? first! : `${first} to ${last}`
}
