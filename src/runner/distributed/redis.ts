import { setTimeout } from 'node:timers/promises'
import type { Redis } from 'ioredis'
import { UsageError } from '../../kernel/errors.ts'

/** The address for a sentence, without a password. @throws UsageError unless it is one of a Redis. */
export function shownAddress(url: string): string {
  const parsed = URL.canParse(url) ? new URL(url) : null
  if (
    parsed &&
    /^rediss?:$/.test(parsed.protocol) &&
    parsed.hostname !== '' &&
    /^\/?\d*$/.test(parsed.pathname)
  )
    return `${parsed.protocol}//${parsed.host}${parsed.pathname}`
  throw new UsageError(
    `Expected the address of a Redis, such as redis://queue:6379 or rediss://user:password@queue:6380/2, got '${url.replace(/^(\w+:\/\/)?.*@/, '$1…@')}'.`,
  )
}

/**
 * A connection that is made anew whenever it breaks. Commands fail meanwhile, and none is sent twice.
 * @throws UsageError when the client is not installed, or there is no Redis there that lets us in.
 */
export async function connected(url: string): Promise<Redis> {
  const address = shownAddress(url)
  const { Redis } = await import('ioredis').catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error
    throw new UsageError(
      'Expected the package ioredis, which only a queue needs, got none:\n  npm install --save-dev ioredis',
    )
  })
  const redis = new Redis(url, {
    lazyConnect: true,
    enableOfflineQueue: false,
    maxRetriesPerRequest: 0,
    retryStrategy: (attempt) => Math.min(100 * attempt, 2_000),
    // After a fail-over, the name leads to another server.
    reconnectOnError: ({ message }) => message.startsWith('READONLY'),
    socketTimeout: 20_000,
    disconnectTimeout: 100,
  })
  let cause: Error | undefined
  const remember = (error: Error) => {
    cause ??= error
  }
  await redis.on('error', remember).connect().catch(remember)
  if (cause === undefined) return redis
  redis.disconnect()
  throw new UsageError(
    `Expected a Redis at ${address}, got: ${cause.message || (cause as NodeJS.ErrnoException).code}\nStart it, or mend the address; a password stands in it as in redis://:password@queue:6379.`,
  )
}

/** Does a step again and again, with a pause of so many ms, until the signal is aborted; one that fails is tried again soon. */
export async function repeat(
  signal: AbortSignal,
  pause: number,
  step: () => Promise<void>,
  onError: (error: Error) => void,
): Promise<void> {
  const rest = (time: number) => setTimeout(time, undefined, { signal }).catch(() => undefined)
  while (!signal.aborted)
    try {
      await step()
      if (pause > 0) await rest(pause)
    } catch (error) {
      if (!signal.aborted) onError(error as Error)
      await rest(250)
    }
}

/** What tells of a queue that fails, but not of each attempt. */
export function complainer(url: string, note: (text: string) => void): (error: Error) => void {
  let failedAt = Number.NEGATIVE_INFINITY
  return ({ name, message }) => {
    // Jobs that are gone are about to be published again, or their run has ended.
    if (/^(?:NOGROUP|UNBLOCKED)/.test(message)) return
    const how = name === 'ReplyError' ? `says "${message}"` : 'does not answer'
    if (performance.now() - failedAt > 5_000) note(`${shownAddress(url)} ${how}; trying again.`)
    failedAt = performance.now()
  }
}
