// Properties of Redlock's messages. They fail at the step that breaks a rule, even if no two workers
// happen to overlap. They compare simulation times, so they need the scenario's true clock drift.

import { type Micros, ms, type Property, traceProperty } from 'lightcone'

type Message =
  | { type: 'setIfAbsent'; key: string; value: string; ttl: Micros }
  | { type: 'set'; value: string; token: number; ttl?: Micros }
  | { type: 'deleteIf'; value: string }
  | { type: 'write'; turn: string }

/** A client's attempt to set a key, identified by the key's value. */
interface Attempt {
  readonly value: string
  readonly key: string
  readonly ttl: Micros
  readonly sentAt: Micros
  /** By instance, the earliest time at which its grant may expire. */
  readonly expiries: Map<string, Micros>
  isReleased: boolean
  /** The worker's turn under this attempt, once it has written. */
  turn?: string
}

interface Assumptions {
  readonly instances: number
  /** The most by which any clock drifts, in parts per million. */
  readonly drift: number
  /** The workers' interval between writes, in µs. */
  readonly every: Micros
  /** How long a worker's disk delays the first write of a turn, in µs. */
  readonly persist: Micros
}

/**
 * An instance grants a key again only after it was released or has expired, even across a restart,
 * and with a higher token. A worker writes on time only while a majority's grants last.
 */
export function grantsAreHonoured({ instances, drift, every, persist }: Assumptions): Property {
  const createMemory = () => ({
    attemptsByValue: new Map<string, Attempt>(),
    attemptsByWorker: new Map<string, Attempt>(),
    /** The latest grant, by instance and key. */
    grants: new Map<string, { attempt: Attempt; token: number }>(),
    writeTimesByTurn: new Map<string, Micros>(),
  })
  return traceProperty<ReturnType<typeof createMemory>, never, Message>('grants are honoured', {
    memory: createMemory,
    onSend({ attemptsByValue, attemptsByWorker, grants, writeTimesByTurn }, { from, at, message }) {
      if (message.type === 'write') {
        const current = attemptsByWorker.get(from)!
        current.turn ??= message.turn
        if (current.turn !== message.turn) return `${from} gets the lock twice for ${current.value}`
        const previous = writeTimesByTurn.get(message.turn)
        writeTimesByTurn.set(message.turn, at)
        // A paused worker cannot know that its lock has expired.
        if (previous === undefined || Math.abs(at - previous - every) > every / 50) return null
        const { expiries, isReleased } = current
        const valid = [...expiries.values()].filter((end) => end + persist + ms(1) > at).length
        if (isReleased) return `${from} writes after it has released its keys`
        return 2 * valid > instances || `${from} writes with ${valid} of ${instances} valid grants`
      }
      const { value } = message
      const attempt = attemptsByValue.get(value)
      if (message.type === 'setIfAbsent') {
        if (attempt !== undefined) return attempt.sentAt === at || `${from} reuses ${value}`
        const started = { ...message, sentAt: at, expiries: new Map(), isReleased: false }
        attemptsByValue.set(value, started)
        attemptsByWorker.set(from, started)
        return null
      }
      if (attempt === undefined) return null
      if (message.type === 'deleteIf') {
        attempt.isReleased = true
        return null
      }
      const { token, ttl = attempt.ttl } = message
      attempt.expiries.set(from, attempt.sentAt + Math.floor(ttl / (1 + drift / 1e6)))
      const last = grants.get(`${from} ${attempt.key}`)
      grants.set(`${from} ${attempt.key}`, { attempt, token })
      if (last === undefined || last.attempt === attempt) return null
      if (!last.attempt.isReleased && at < last.attempt.expiries.get(from)!)
        return `${from} grants ${value} before its grant of ${last.attempt.value} has expired`
      return token > last.token || `${from} gives token ${token} after ${last.token}`
    },
  })
}
