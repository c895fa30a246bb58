/** What all tests share: the answer's type, the published limits, and names that vary by seed. */
import { type Micros, ms, type NodeId, type NodeSpec, Random, seconds } from 'lightcone'
import type { ParticipantOptions } from '../starter/messages.ts'

export interface Answer {
  readonly coordinator: () => NodeSpec
  readonly participant: (options: ParticipantOptions) => NodeSpec
}

/** The limits that the handout states. */
export const limits = {
  /** For a vote, a decision or an outcome, while the nodes that it needs are reachable. */
  response: seconds(2),
  /** For every participant to decide, after the last fault. */
  recovery: seconds(5),
  events: 500_000,
  messagesPerParticipant: 8,
  storedBytesPerTransaction: 1_500,
}

/** Outlasts the timeouts after which a wrong answer might guess or forget a decision. */
export const longWait = seconds(130)

/** Exceeds the table sizes at which a wrong answer might drop old transactions. */
export const manyTransactions = 1_100

/** A test stops adding transactions at this time, so that a slow answer still finishes it. */
export const fillingTimeMax = seconds(300)

/** As many participants as the handout allows, with names that contain each other. */
export const similarSites = ['s100', 's10', 's1', 'S1', 's11', 's2', 's21']

/** Makes `persistent` fields and `fsync` take equally long. */
export function createStorage(latency: Micros) {
  return { persist: latency, fsync: latency }
}

/** Slow, so that a crash right after a message interrupts a write that it did not wait for. */
export const scriptStorage = createStorage(ms(10))

/** The values of the scenario parameter `variant`, which seeds a test's names and amounts. */
export const variants = Array.from({ length: 100 }, (_, index) => index)

export function createRandom(variant: number): Random {
  return new Random(`two-phase-commit/${variant}`)
}

const siteNames = ['berlin', 'cairo', 'delhi', 'lagos', 'lima', 'oslo', 'perth', 'quito', 'seoul']

export function drawSites(random: Random, count: number): NodeId[] {
  return random.sample(siteNames, count)
}

/** Returns every sequence of `length` items. */
export function listSequences<Item>(items: readonly Item[], length: number): Item[][] {
  if (length === 0) return [[]]
  return listSequences(items, length - 1).flatMap((start) => items.map((item) => [...start, item]))
}

/** Formats a value with sorted keys, so that equal data gives equal text. */
export function formatData(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatData).join(', ')}]`
  if (typeof value !== 'object' || value === null)
    return typeof value === 'string' ? `'${value}'` : String(value)
  const fields = Object.entries(value).map(([key, field]) => `${key}: ${formatData(field)}`)
  return `{${fields.sort().join(', ')}}`
}

export function isSameData(left: unknown, right: unknown): boolean {
  return formatData(left) === formatData(right)
}
