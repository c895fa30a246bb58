/**
 * What a course site keeps in `localStorage`. Each fact has a key of its own, so that tabs which
 * change different facts cannot overwrite each other. No key is ever removed.
 */

const keyPrefix = 'lightcone-answers/1 '

/** Why a version of an answer was kept. */
export const versionReasons = [
  'passed',
  'imported',
  'before-import',
  'before-start-over',
  'before-restore',
  'before-deletion',
  'other-tab',
] as const

export type VersionReason = (typeof versionReasons)[number]

export interface Version {
  readonly text: string
  readonly reason: VersionReason
  /** Milliseconds since 1970. */
  readonly at: number
}

/** The value of each kind of key. A key's `name` is that of an exercise, except for `site`. */
export interface StoredValues {
  /** The current text, `null` for the starter code, and the digest of the text that it replaced. */
  readonly answer: { readonly text: string | null; readonly base: string | null }
  /** The key's `detail` is the digest of the text. */
  readonly version: Version
  /** The key's `detail` has the digests of a text and of the grader that passed it. */
  readonly passed: boolean
  /** Whether a background check has begun and not ended. The key's `detail` is the text's digest. */
  readonly unfinished: boolean
  /** Whether any text has ever passed. */
  readonly solved: boolean
  readonly hints: number
  /** The site that last opened this course in the folder `name`, with a digest of each exercise. */
  readonly site: {
    readonly id: string
    readonly title: string
    readonly exercises: readonly string[]
    readonly at: number
  }
  /** A copy of a value that could not be read. The key's `detail` is its digest. */
  readonly damaged: { readonly raw: string; readonly isDismissed: boolean }
}

export type Kind = keyof StoredValues

export interface Key<K extends Kind = Kind> {
  readonly course: string
  readonly kind: K
  readonly name: string
  readonly detail: string
}

export interface Entry<K extends Kind = Kind> extends Key<K> {
  readonly raw: string
  /** `undefined` if `raw` is damaged. */
  readonly value: StoredValues[K] | undefined
}

const isText = (value: unknown) => typeof value === 'string'

const validators: Record<Kind, (value: Record<string, unknown>) => boolean> = {
  answer: ({ text }) => text === null || isText(text),
  version: ({ text, reason, at }) => isText(text) && isText(reason) && Number.isFinite(at),
  passed: (value) => typeof value === 'boolean',
  unfinished: (value) => typeof value === 'boolean',
  solved: (value) => typeof value === 'boolean',
  hints: (value) => Number.isInteger(value) && Number(value) >= 0,
  site: ({ id, title, exercises, at }) =>
    isText(id) && isText(title) && Array.isArray(exercises) && Number.isFinite(at),
  damaged: ({ raw }) => isText(raw),
}

export function formatKey({ course, kind, name, detail }: Key): string {
  return keyPrefix + [course, kind, name, detail].map(encodeURIComponent).join(' ')
}

/** `null` if the key is not of this format. */
export function parseEntry(key: string, raw: string): Entry | null {
  if (!key.startsWith(keyPrefix)) return null
  const [course = '', kind = '', name = '', detail = ''] = key
    .slice(keyPrefix.length)
    .split(' ')
    .map(decodeURIComponent)
  if (!Object.hasOwn(validators, kind)) return null
  return { course, kind: kind as Kind, name, detail, raw, value: parseValue(kind as Kind, raw) }
}

function parseValue(kind: Kind, raw: string): StoredValues[Kind] | undefined {
  try {
    const value = JSON.parse(raw)
    return validators[kind](value) ? value : undefined
  } catch {
    return undefined
  }
}

export function hasKind<K extends Kind>(entry: Entry, kind: K): entry is Entry<K> {
  return entry.kind === kind
}

/** Everything in `localStorage`, which is nothing if it is disabled. */
export function readItems(): Map<string, string> {
  try {
    return new Map(Object.entries(localStorage))
  } catch {
    return new Map()
  }
}

/** The entries of one kind, of all courses. */
export function readEntries<K extends Kind>(kind: K): Entry<K>[] {
  return [...readItems()].flatMap(([key, raw]) => {
    const entry = parseEntry(key, raw)
    return entry !== null && hasKind(entry, kind) ? [entry] : []
  })
}
