import { formatRoundedTime } from '../../failures/explain/event-text.ts'
import { formatFewFaults } from '../../failures/plans/plan-size.ts'
import { listSettings } from '../../failures/replay/run-credentials.ts'
import { increment, sortBy, sum } from '../../simulator/data/collections.ts'
import { escapeControlCharacters, shorten } from '../../simulator/data/format.ts'
import { formatCount, pluralize } from '../../simulator/kernel/number-format.ts'
import type { Simulation } from '../../simulator/simulation/simulation.ts'
import { CredentialFilter } from '../credentials/credential-filter.ts'
import { internalEventName } from './event-names.ts'
import type { EventGroup, EventSample } from './event-sample.ts'

const groupsMax = 4
const routesMax = 4
const linesMax = 3
const nameLengthMax = 100
/** A group or a line is left out if the largest is this many times as frequent. */
const rarityMax = 20

/** Returns the lines that name a run's faults, and say what most events of its sample were. */
export function describeSample(sample: EventSample, { scenario, plan, now }: Simulation): string[] {
  const groups = selectGroups([...sample.groups.values()])
  const filter = new CredentialFilter(scenario)
  filter.learn([listSettings(scenario), plan, groups.map(({ message }) => message)])
  const faults = filter.hide(formatFewFaults(plan))
  return [
    ...(faults === '' ? [] : [`Its planned faults: ${faults}.`]),
    `Its latest ${pluralize(sample.eventCount, 'event')} span ${formatRoundedTime(now - sample.startedAt)} of virtual time. The most frequent are:`,
    ...groups.map((group) => `  ${describeGroup(group, filter)}`),
  ]
}

/** Internal events usually outnumber those that cause them, so they are listed only by themselves. */
function selectGroups(groups: readonly EventGroup[]): EventGroup[] {
  const frequent = listFrequent(groups.map((group) => [group, countEvents(group)]))
  const named = frequent.filter(({ name }) => name !== internalEventName)
  return (named.length > 0 ? named : frequent).slice(0, groupsMax)
}

function describeGroup(group: EventGroup, filter: CredentialFilter): string {
  const name = shorten(escapeControlCharacters(filter.hide(group.name)), nameLengthMax)
  const routes = listFrequent([...group.routes])
  const further = routes.length > routesMax ? ` and ${routes.length - routesMax} more` : ''
  const lines = listFrequent([...countLines(group)]).slice(0, linesMax)
  const verb = group.message === undefined ? 'started' : 'sent'
  const origin = lines.length > 0 ? `, ${verb} at ${lines.join(' and ')}` : ''
  return `${formatCount(countEvents(group))} × ${name} (${routes.slice(0, routesMax).sort().join(', ')}${further})${origin}`
}

/** Leaves out the lines of other nodes, whose timers of that name may all be cancelled. */
function countLines({ sources, lines }: EventGroup): Map<string, number> {
  const counts = new Map<string, number>()
  for (const node of sources)
    for (const [line, count] of lines.get(node) ?? []) increment(counts, line, count)
  return counts
}

function countEvents({ routes }: EventGroup): number {
  return sum([...routes.values()])
}

/** Returns the items that are not rare, the most frequent first. */
function listFrequent<Item>(counts: readonly (readonly [Item, number])[]): Item[] {
  const sorted = sortBy(counts, ([, count]) => -count)
  return sorted.filter(([, count]) => count * rarityMax > sorted[0]![1]).map(([item]) => item)
}
