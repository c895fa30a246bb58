import { sortBy } from '../../../simulator/data/collections.ts'
import { findEpochName, getEpoch } from '../../../simulator/trace/epochs.ts'
import type { Flight } from './flights.ts'

/** Number of hues in the style sheet, not counting the neutral hue 0. */
export const hueCount = 7

/** A run's colour coding: by term, ballot or view if it has them, otherwise by message type. */
export interface Hues {
  /** What determines the colour; `value` is that of a state field that the user watches. */
  readonly by: 'epoch' | 'type' | 'value'
  /** The legend's caption, such as `term`. */
  readonly name: string
  /** The hue of each epoch or message type. */
  readonly hueByKey: ReadonlyMap<string, number>
  /** The hue of a message. */
  readonly getFlightHue: (flight: Flight) => number
}

/** Consecutive epochs get different hues, and an epoch has the same hue everywhere. */
export function getEpochHue(epoch: string): number {
  const number = Number.parseInt(epoch, 10)
  return Number.isNaN(number) ? 0 : (number % hueCount) + 1
}

/** @param types most frequent first; those beyond `hueCount` get the neutral hue */
export function assignHues(flights: readonly Flight[], types: readonly string[]): Hues {
  const name = findEpochName(flights.map(({ message }) => message))
  if (name === null) {
    const hueByKey = new Map(types.map((type, index) => [type, index < hueCount ? index + 1 : 0]))
    return {
      by: 'type',
      name: 'message',
      hueByKey,
      getFlightHue: ({ message }) => hueByKey.get(message.type) ?? 0,
    }
  }
  const epochs = new Set(flights.map(({ message }) => getEpoch(message)))
  epochs.delete('')
  const sorted = sortBy(epochs, Number)
  return {
    by: 'epoch',
    name,
    hueByKey: new Map(sorted.map((epoch) => [epoch, getEpochHue(epoch)])),
    getFlightHue: ({ message }) => getEpochHue(getEpoch(message)),
  }
}
