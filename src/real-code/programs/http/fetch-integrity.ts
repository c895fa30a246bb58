// The option `integrity` of `fetch`, as Node.js applies it.

import { hash } from 'node:crypto'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import type { Body } from './fetch-body.ts'
import { createFetchError } from './fetch-dispatcher.ts'

/** The strongest comes first. */
const ALGORITHMS = ['sha512', 'sha384', 'sha256']

/** Resolves once the whole body has arrived with one of the digests. It stays readable. */
export function checkIntegrity(body: Body, integrity: string): Promise<void> {
  if (body.isNull) return TypedEmulatedPromise.reject(createFetchError(new Error()))
  const { signal } = body
  return body
    .clone()
    .read((bytes) => {
      if (!hasDigest(bytes, integrity)) throw new Error('integrity mismatch')
    })
    .catch((cause) => {
      throw signal?.aborted ? signal.reason : createFetchError(cause)
    })
}

/** Only the strongest algorithm of the list counts. A list without a known one accepts any bytes. */
function hasDigest(bytes: Buffer, integrity: string): boolean {
  const entries = integrity
    .split(/\s+/)
    .map((entry) => entry.replace(/\?.*/, '').replace(/^sha/i, 'sha'))
  const algorithm = ALGORITHMS.find((name) => entries.some((entry) => entry.startsWith(name)))
  if (algorithm === undefined) return true
  const expected = `${algorithm}-${hash(algorithm, bytes, 'base64url')}`
  return entries.some((entry) => toBase64Url(entry) === expected)
}

const toBase64Url = (text: string) =>
  text.replaceAll('+', '-').replaceAll('/', '_').replace(/==?$/, '')
