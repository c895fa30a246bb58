// Says what a base would do otherwise than its variant, or than the code with a planted bug.

import type { BaseChange, Departure } from '../../../search/departures/compare-step.ts'
import type { Effect } from '../../../search/departures/dry-run.ts'
import type { Change } from '../../../simulator/data/change.ts'
import { groupBy } from '../../../simulator/data/collections.ts'
import { formatMessage, formatOutput } from '../../../simulator/trace/message-text.ts'
import { formatPath, listStateChanges } from '../../../simulator/trace/state-changes.ts'
import { formatTimerLabel } from '../effect-recorder.ts'
import { formatRoundedTime } from '../event-text.ts'
import { omitFormerVariants } from './state-text.ts'
import type { TextContext } from './text-context.ts'
import { splitStringChange } from './value-text.ts'

type Show = (value: unknown) => string

/** More differences of the state, or more effects, are only counted. */
const phrasesMax = 12

/** Formats a departure: `correct Paxos would not send chosen {value: 1} to n1; it would keep x: 0`. */
export function formatDeparture(
  departure: Departure,
  { valueLength, formatValue }: TextContext,
): string {
  const show = (value: unknown) => formatValue(value, valueLength)
  const phrases = [
    describeEffects(departure, show),
    omitFormerVariants(departure.changes)
      .flatMap(splitStringChange)
      .map((change) => describeChange(change, show)),
  ].flatMap((all) =>
    all.length > phrasesMax
      ? [...all.slice(0, phrasesMax), `differ in ${all.length - phrasesMax} more`]
      : all,
  )
  return `${departure.baseName} would ${phrases.join('; it would ')}`
}

function describeChange(change: BaseChange, show: Show): string {
  const { kind, before: ours, after: theirs, isKept, start = 0 } = change
  const path = formatPath(change.path)
  switch (kind) {
    case 'add':
      return isKept ? `keep ${show(theirs)} in ${path}` : `have ${show(theirs)} in ${path}`
    case 'remove':
      return `not have ${show(ours)} in ${path}`
    case 'splice':
      return (theirs as unknown[]).length === 0
        ? `not have ${show(ours)} at the end of ${path}`
        : `have ${show(theirs)} instead of ${show(ours)} at ${path}[${start}…]`
    case 'set':
      if (theirs === undefined) return `${isKept ? 'not set' : 'remove'} ${path}`
      return isKept ? `keep ${path}: ${show(theirs)}` : `set ${path} = ${show(theirs)}`
  }
}

/** An effect that both have in different forms is described once, by what differs. */
function describeEffects({ extra, missing }: Departure, show: Show): string[] {
  const unpaired = [...extra]
  const byBase = missing.map((theirs) => {
    const index = unpaired.findIndex((ours) => getTarget(ours) === getTarget(theirs))
    const [ours] = index < 0 ? [] : unpaired.splice(index, 1)
    return { effect: theirs, text: describeEffect(theirs, show, ours) }
  })
  const all = [
    ...unpaired.map((effect) => ({ effect, text: `not ${describeEffect(effect, show)}` })),
    ...byBase,
  ]
  return [...groupBy(all, ({ text }) => text)].map(([text, group]) => {
    const recipients = group.flatMap(({ effect }) => (effect.type === 'send' ? effect.to : []))
    return recipients.length === 0 ? text : `${text} to ${recipients.join(', ')}`
  })
}

/** Equal for two forms of one effect, such as a reply with different fields. */
function getTarget(effect: Effect): string {
  switch (effect.type) {
    case 'send':
      return `send ${effect.to} ${effect.message.type}`
    case 'output':
      return `output ${effect.part} ${effect.value.type}`
    case 'timer':
      return `timer ${effect.name} ${effect.key}`
    case 'call':
      return `call ${effect.name}`
    case 'throw':
      return 'throw'
  }
}

/** Describes an effect without its recipient. `ours` is the form that it has in the step itself. */
function describeEffect(effect: Effect, show: Show, ours?: Effect): string {
  switch (effect.type) {
    case 'send': {
      if (ours?.type !== 'send') return `send ${formatMessage(effect.message, Infinity, show)}`
      const fields = describeFields(listStateChanges(ours.message, effect.message), show)
      const role = effect.call === 0 ? 'not as a reply' : 'as the reply to a call'
      return `send ${effect.message.type} ${fields || `(${role})`}`
    }
    case 'output':
      return ours?.type === 'output'
        ? `output ${effect.value.type} ${describeFields(listStateChanges(ours.value, effect.value), show)}`
        : `output ${formatOutput(effect, Infinity, show)}`
    case 'timer': {
      const label = formatTimerLabel(effect.name, effect.key)
      const describeDelay = (delay: NonNullable<typeof effect.delay>) =>
        [delay].flat().map(formatRoundedTime).join(' to ')
      if (effect.delay === null) return `cancel timer ${label}`
      const instead =
        ours?.type === 'timer' && ours.delay !== null
          ? ` instead of ${describeDelay(ours.delay)}`
          : ''
      return `set timer ${label} for ${describeDelay(effect.delay)}${instead}`
    }
    case 'call': {
      const format = (values: readonly unknown[]) => `(${values.map(show).join(', ')})`
      const instead = ours?.type === 'call' ? ` instead of ${format(ours.values)}` : ''
      return `call ctx.${effect.name}${format(effect.values)}${instead}`
    }
    case 'throw':
      return `throw ${effect.error}`
  }
}

/** Formats the fields in which a record of the base differs: `{round: 0 instead of 3}`. */
function describeFields(changes: readonly Change[], show: Show): string {
  const texts = changes.map(({ kind, path, before, after, start }) => {
    const name = formatPath(path)
    if (kind === 'add') return `${name}: also ${show(after)}`
    if (kind === 'remove') return `${name}: without ${show(before)}`
    return `${name}${kind === 'splice' ? `[${start}…]` : ''}: ${show(after)} instead of ${show(before)}`
  })
  return texts.length === 0 ? '' : `{${texts.join(', ')}}`
}
