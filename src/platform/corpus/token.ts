import { base64url } from '../../failures/replay/base64url.ts'
import {
  type FailureRecord,
  failureFormat,
  parseFailure,
} from '../../failures/replay/failure-record.ts'
import { downsampleTrail } from '../../failures/replay/prefix-hashes.ts'
import { checkStoredDepth } from '../../simulator/data/input-limits.ts'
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
  shrunkFrom,
  isShrunk,
}: FailureRecord): string {
  const fields: unknown[] = [engine, scenario, property, hash, plan]
  if (trail !== undefined) {
    const { events, every, hashes } = downsampleTrail(trail, trailHashesMax)
    fields.push(events, every, hashes)
    // Stored tokens have their optional fields at this position.
    const optionalFields = withoutUndefined({
      host,
      sameTitle,
      testRunner,
      testPath,
      shrunkFrom,
      isShrunk,
    })
    if (Object.keys(optionalFields).length > 0) fields.push(optionalFields)
  }
  if (failsAssertion) fields.push(true)
  const body = Buffer.from(serialize(fields, withExactPlans)).toString('base64url')
  return `${prefix}${body}${computeChecksum(body)}`
}

/**
 * Decodes a replay token.
 * @throws UsageError if it is truncated, mistyped or from another version.
 */
export function parseToken(token: string): FailureRecord {
  const body = token.slice(prefix.length, -checksumLength)
  if (!isToken(token) || computeChecksum(body) !== token.slice(-checksumLength))
    throw new UsageError(
      `Expected a whole token (${prefix}…), but the checksum of ${abbreviate(token)} does not match; was it cut off when it was copied?`,
    )
  const [engine, scenario, property, hash, plan, ...rest] = decodeFields(body)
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
    ...(trail.length > 0 && { trail: { events, every, hashes } }),
    ...(failsAssertion && { failsAssertion }),
  }
  return parseFailure(serialize(record, withExactPlans), 'the token', Buffer)
}

function decodeFields(body: string): unknown[] {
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
