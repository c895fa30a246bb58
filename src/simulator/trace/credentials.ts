// Reports end up in CI logs, and the objects of real code hold the settings of its clients. No shape
// tells a client from an entity, so credentials are recognized by the names of their fields. Each is
// replaced by a short checksum, which still shows that a value has changed.

import type { Change } from '../data/change.ts'
import { classify, isObject } from '../data/kind.ts'
import { hashText } from '../kernel/text-hash.ts'
import { urlPassword } from '../kernel/url-passwords.ts'
import { fitPrintBudget } from './print-budget.ts'

/** These match names in lower case, without separators. */
const credentialName =
  /(?:password|passwd|passphrase|secret|(?:api|access|account|private|secret)key|(?:api|auth|access|refresh|bearer)token|^auth)$/
const settingsName = /(?:config|configuration|options|opts|settings|credentials|headers|^auth)$/
/** Elsewhere these are often data, as the token of a lock or a page always is. */
const credentialNameInSettings =
  /(?:(?<!fenc(?:e|ing)|lock|lease|page|next|continuation|idempotency)token|authorization|^pass)$/

/** Such a value also occurs by chance, as an amount, a seed or a key, so it has no copies. */
export const commonValue = /^(?:.{0,3}|\d{0,10})$/s
/** Such a value, like `postgres`, is also a part of names and sentences, so it counts only in quotes. */
export const ordinaryValue = /^(?:.{0,5}|[A-Za-z][a-z]{0,7})$/s

export const placeholder = /^<(?:secret [\da-f]+|function|promise)>$/
/** Too few to identify a value. */
const checksumCount = 0x1000

/** In the data that a collector learns from, this field has the environment variables of a program. */
export const variablesField = '$variables'

export const showSecretsVariable = 'LIGHTCONE_SHOW_SECRETS'

export const hiddenValuesNote: string = `Values shown as <secret …> look like credentials. To see them, set ${showSecretsVariable}=1.`

/** The engine reads no environment, so the front ends supply this. It changes no run. */
export const secretsSwitch: { isOn: (() => boolean) | null } = { isOn: null }

export function showsSecrets(): boolean {
  return secretsSwitch.isOn?.() ?? false
}

/** Ends a report that hides a value with the way to see it, unless the report has that already. */
export function addHiddenValuesNote(report: string): string {
  const isDue = /<secret [\da-f]+>/.test(report) && !report.includes(hiddenValuesNote)
  return isDue && secretsSwitch.isOn !== null ? `${report}\n\n${hiddenValuesNote}` : report
}

interface CredentialCollector {
  readonly credentials: Set<string>
  learn(data: unknown): void
}

const active: { collector: CredentialCollector | null } = { collector: null }

/** Runs a function, and passes the collector the credentials that are hidden or noted in it. */
export function withCredentialCollector<Result>(
  collector: CredentialCollector,
  body: () => Result,
): Result {
  const outer = active.collector
  active.collector = collector
  try {
    return body()
  } finally {
    active.collector = outer
  }
}

/** Notes the credentials in data that a report may quote in parts. It is read only for a collector. */
export function noteCredentials(readData: () => unknown): void {
  active.collector?.learn(readData())
}

/**
 * Copies data for printing.
 * @param path The keys that lead to the value.
 */
export function hideCredentials(value: unknown, path: readonly unknown[] = []): unknown {
  return hideInValue(fitPrintBudget(value), path, [])
}

function hideInValue(
  value: unknown,
  path: readonly unknown[],
  ancestors: readonly object[],
): unknown {
  if (typeof value === 'string') return hideInString(value, path)
  if (!isObject(value)) return value
  if (ancestors.includes(value)) return '…'
  const inside = [...ancestors, value]
  const hideItem = (item: unknown) => hideInValue(item, path, inside)
  const hideEntry = ([key, child]: [unknown, unknown]) =>
    [key, hideInValue(child, [...path, key], inside)] as const
  switch (classify(value)) {
    case 'array':
      return (value as unknown[]).map(hideItem)
    case 'set':
      return new Set(Array.from(value as Set<unknown>, hideItem))
    case 'map':
      return new Map(Array.from(value as Map<unknown, unknown>, hideEntry))
    case 'record':
    case 'instance': {
      const fields = Object.fromEntries(Object.entries(value).map(hideEntry))
      return Object.setPrototypeOf(fields, Object.getPrototypeOf(value))
    }
    default:
      return value
  }
}

export function hideChangedCredentials(change: Change): Change {
  const { before, after } = change
  const path = change.path.map((key) => (typeof key === 'object' ? key.mapKey : key))
  return { ...change, before: hideCredentials(before, path), after: hideCredentials(after, path) }
}

/** For the code of a call, such as `Pool({password: "…"}).query`, whose arguments are already text. */
export function hideCredentialsInCode(code: string): string {
  if (showsSecrets()) return code
  return code.replace(/([\w-]+: )?"((?:[^"\\]|\\.)*)"/g, (_, label = '', text: string) => {
    // A URL that has lost its middle no longer shows where its password is.
    const safe = text.replace(/:\/\/[^/]*….*/, '://…')
    return `${label}"${hideInString(safe, ['settings', label])}"`
  })
}

function hideInString(text: string, path: readonly unknown[]): string {
  if (isCredential(path)) return text === '' || placeholder.test(text) ? text : describeSecret(text)
  return text.replace(urlPassword, (_, start, password) => `${start}${describeSecret(password)}@`)
}

export function isCredential(path: readonly unknown[]): boolean {
  const names = path
    .filter((key) => typeof key === 'string')
    .map((key) => key.toLowerCase().replace(/[^a-z]/g, ''))
  const name = names.pop() ?? ''
  if (credentialName.test(name)) return true
  return credentialNameInSettings.test(name) && names.some((owner) => settingsName.test(owner))
}

/** Returns what is printed in place of a credential, and passes it to the collector. */
export function describeSecret(text: string): string {
  if (showsSecrets()) return text
  active.collector?.credentials.add(text)
  return formatChecksum(text)
}

export function formatChecksum(text: string): string {
  return `<secret ${((hashText(text) >>> 0) % checksumCount).toString(16)}>`
}
