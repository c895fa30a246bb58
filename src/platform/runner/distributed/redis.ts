import { setTimeout } from 'node:timers/promises'
import type { Redis } from 'ioredis'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { libraryRequire } from '../../compiler/files.ts'

/**
 * Returns the URL without credentials, for use in messages.
 * @throws UsageError if it is not a Redis URL.
 */
export function redactUrl(url: string): string {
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

/** Checked here and not by npm, so that a project without a queue can have any version. */
export function checkClientVersion(version: string): void {
  const [major = 0, minor = 0] = version.split('.').map(Number)
  if (major < 5 || (major === 5 && minor < 6))
    throw new UsageError(
      `Expected ioredis 5.6 or later for a queue, got ${version}:\n  npm install --save-dev ioredis@latest`,
    )
}

/**
 * Opens a connection that reconnects automatically. Commands fail while it is down and are never
 * resent.
 * @throws UsageError if ioredis is not installed, or the server is unreachable or rejects the
 *   login.
 */
export async function connectToRedis(url: string): Promise<Redis> {
  const address = redactUrl(url)
  const { Redis } = await import('ioredis').catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error
    throw new UsageError(
      'Expected the package ioredis, which only a queue needs, got none:\n  npm install --save-dev ioredis',
    )
  })
  checkClientVersion(libraryRequire('ioredis/package.json').version)
  const redis = new Redis(url, {
    lazyConnect: true,
    enableOfflineQueue: false,
    maxRetriesPerRequest: 0,
    retryStrategy: (attempt) => Math.min(100 * attempt, 2_000),
    // After a failover, the host name resolves to the new primary.
    reconnectOnError: ({ message }) => message.startsWith('READONLY'),
    socketTimeout: 20_000,
    disconnectTimeout: 100,
  })
  let cause: Error | undefined
  const recordError = (error: Error) => {
    cause ??= error
  }
  await redis.on('error', recordError).connect().catch(recordError)
  if (cause === undefined) return redis
  redis.disconnect()
  throw new UsageError(
    `Expected a Redis at ${address}, got: ${cause.message || (cause as NodeJS.ErrnoException).code}\nStart it, or fix the address; include a password as in redis://:password@queue:6379.`,
  )
}

/**
 * Repeats `step` until the signal aborts, pausing between steps. A failed step is retried after a
 * short delay.
 */
export async function repeat(
  signal: AbortSignal,
  pauseMs: number,
  step: () => Promise<void>,
  onError: (error: Error) => void,
): Promise<void> {
  const sleep = (time: number) => setTimeout(time, undefined, { signal }).catch(() => undefined)
  while (!signal.aborted)
    try {
      await step()
      if (pauseMs > 0) await sleep(pauseMs)
    } catch (error) {
      if (!signal.aborted) onError(error as Error)
      await sleep(250)
    }
}

/** Returns an error handler that reports each Redis outage once instead of on every retry. */
export function createErrorReporter(
  url: string,
  warn: (text: string) => void,
): (error: Error) => void {
  let failedAt = -Infinity
  return ({ name, message }) => {
    // The stream is gone: it is about to be republished, or its run has ended.
    if (/^(?:NOGROUP|UNBLOCKED)/.test(message)) return
    const problem = name === 'ReplyError' ? `says "${message}"` : 'does not answer'
    if (performance.now() - failedAt > 5_000) warn(`${redactUrl(url)} ${problem}; trying again.`)
    failedAt = performance.now()
  }
}
