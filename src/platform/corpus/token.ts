import { base64url } from '../../failures/replay/base64url.ts'
import {
  type FailureRecord,
  failureFormat,
  parseFailure,
} from '../../failures/replay/failure-record.ts'
import { downsampleTrail } from '../../failures/replay/prefix-hashes.ts'
import { checkStoredDepth } from '../../simulator/data/input-limits.ts'
import { isObject } from '../../simulator/data/kind.ts'
import { deserialize, serialize } from '../../simulator/data/serialize.ts'
import { getErrorMessage, UsageError } from '../../simulator/kernel/errors.ts'
import { hashText } from '../../simulator/kernel/text-hash.ts'
import { withoutUndefined } from '../../simulator/options/defaults.ts'
import { withExactPlans } from '../../simulator/simulation/scenario/plan-json.ts'

const prefix = 'lc1_'
const checksumLength = 6

/** Whether the text has the prefix of a replay token. */
export function isToken(text: string): boolean {
  return text.startsWith(prefix)
}

/**
 * Maximum number of hashes that a token keeps of a failure's `trail`: hashes of the run's prefixes,
 * which locate the point where a replay diverges.
 */
const trailHashesMax = 32

/**
 * Encodes a failure as a replay token: one URL-safe string with a checksum. `engine` is the
 * lightcone version.
 */
export function encodeToken({
  engine,
  scenario,
  property,
  plan,
  hash,
  trail,
  failsAssertion,
  host,
  sameTitle,
  testRunner,
  testPath,
  testCall,
  shrunkFrom,
  isShrunk,
}: FailureRecord): string {
  const fields: unknown[] = [engine, scenario, property, hash, plan]
  if (trail !== undefined || testCall !== undefined) {
    const short = trail && downsampleTrail(trail, trailHashesMax)
    fields.push(short?.events ?? null, short?.every ?? null, short?.hashes ?? null)
    // Stored tokens have their optional fields at this position.
    const optionalFields = withoutUndefined({
      host,
      sameTitle,
      testRunner,
      testPath,
      testCall,
      shrunkFrom,
      isShrunk,
    })
    if (Object.keys(optionalFields).length > 0) fields.push(optionalFields)
  }
  if (failsAssertion) fields.push(true)
  return encodeFields(fields)
}

/** Stands for a failure whose own token is too long for a log. Its test repeats the search. */
export interface SearchToken {
  readonly path?: undefined
  readonly failure: Pick<
    FailureRecord,
    'engine' | 'host' | 'scenario' | 'testCall' | 'testPath' | 'sameTitle'
  >
  readonly search: SearchOptions
}

/** The options of a test that may differ between two of its executions, or that lead to one run. */
export interface SearchOptions {
  readonly seed?: number | string
  readonly seeds?: readonly [first: number, last: number]
  readonly shard?: string
  readonly for?: number
}

export function encodeSearchToken({ failure, search }: SearchToken): string {
  const { engine, host, scenario, testCall, testPath, sameTitle } = failure
  const origin = withoutUndefined({ engine, host, scenario, testCall, testPath, sameTitle })
  return encodeFields([origin, search])
}

/**
 * Returns `null` for the token of a run.
 * @throws UsageError if it is truncated or mistyped.
 */
export function parseSearchToken(token: string): SearchToken | null {
  const [failure, options] = decodeFields(token)
  if (!isObject(failure)) return null
  // A token from a log must not set other options, such as the folder to write to.
  const { seed, seeds, shard, for: duration } = Object(options)
  const search = withoutUndefined({ seed, seeds, shard, for: duration })
  return { failure: failure as SearchToken['failure'], search }
}

/**
 * Decodes a replay token.
 * @throws UsageError if it is truncated, mistyped, from another version or a `SearchToken`.
 */
export function parseToken(token: string): FailureRecord {
  const [engine, scenario, property, hash, plan, ...rest] = decodeFields(token)
  if (isObject(engine))
    throw new UsageError(
      'Expected the token of a run, got one that repeats the search of a test. Paste the whole command from its report.',
    )
  const failsAssertion = rest.at(-1) === true
  const trail = failsAssertion ? rest.slice(0, -1) : rest
  const [events, every, hashes, optionalFields] = trail
  const record = {
    ...Object(optionalFields),
    format: failureFormat,
    engine,
    scenario,
    property,
    hash,
    plan,
    ...(trail.length > 0 && events !== null && { trail: { events, every, hashes } }),
    ...(failsAssertion && { failsAssertion }),
  }
  return parseFailure(serialize(record, withExactPlans), 'the token', Buffer)
}

function encodeFields(fields: readonly unknown[]): string {
  const body = Buffer.from(serialize(fields, withExactPlans)).toString('base64url')
  return `${prefix}${body}${computeChecksum(body)}`
}

function decodeFields(token: string): unknown[] {
  const body = token.slice(prefix.length, -checksumLength)
  if (!isToken(token) || computeChecksum(body) !== token.slice(-checksumLength))
    throw new UsageError(
      `Expected a whole token (${prefix}…), but the checksum of ${abbreviate(token)} does not match; was it cut off when it was copied?`,
    )
  const json = Buffer.from(body, 'base64url').toString()
  checkStoredDepth(json, 'the token')
  try {
    return [...(deserialize(json, Buffer) as unknown[])]
  } catch (error) {
    throw new UsageError(`Expected the token to hold a failure, but ${getErrorMessage(error)}.`)
  }
}

function computeChecksum(body: string): string {
  let hash = hashText(body) >>> 0
  let text = ''
  for (let digit = 0; digit < checksumLength; digit++) {
    text += base64url[hash & 63]
    hash >>>= 6
  }
  return text
}

function abbreviate(text: string): string {
  return text.length > 24 ? `${text.slice(0, 20)}…` : `'${text}'`
}
