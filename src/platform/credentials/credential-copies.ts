// Finds the copies of known credentials in a text, also where a printer has escaped, encoded, cut or
// wrapped them.

import { inspect } from 'node:util'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { cutMiddle } from '../../simulator/data/format.ts'
import { escapeBytes } from '../../simulator/trace/binary-text.ts'
import { commonValue, ordinaryValue } from '../../simulator/trace/credentials.ts'
import type { Span } from '../../simulator/trace/named-credentials.ts'

/** Any piece of this length counts, because lines, packets and abbreviations cut a long value. */
const pieceLength = 16
/** Beside an ellipsis, the start or the end of a value counts from this length. */
const fragmentLengthMin = 4
/** Ours, that of an assertion, and that of `util.inspect`. */
const ellipses = ['…', '...', "'..."]
/** Bounds the work on a huge value, of which a printer keeps only the ends. */
const indexedLengthMax = 8_192
/** Bounds the memory. It suffices for a thousand tokens, and further ones are still hidden by name. */
const piecesMax = 4_000_000
const keyLengthMin = fragmentLengthMin + 1
const keyLengthMax = pieceLength + 4

/** How many characters at the ends of a key are only context. */
interface Piece {
  /** One of those that have the piece. */
  readonly credential: string
  readonly before: number
  readonly after: number
}

export class CopyFinder {
  private readonly indexed = new Set<string>()
  /** `null` for a form that several credentials share, as the base64 of similar ones may. */
  private readonly credentialsByForm = new Map<string, string | null>()
  /** By a fragment with its ellipses; `null` unless exactly one credential fits. */
  private readonly credentialsByFragment = new Map<string, string | null>()
  private readonly pieces = new Map<string, Piece>()
  private readonly keyStarts = new Set<string>()

  /** Adds the credentials that are new to it. */
  update(credentials: Iterable<string>): void {
    for (const credential of credentials) {
      if (this.indexed.has(credential) || this.pieces.size > piecesMax) continue
      this.indexed.add(credential)
      this.credentialsByFragment.clear()
      const forms = listForms(credential)
      // A value may have been learnt again with its escapes, or with `Bearer`.
      const owner = this.credentialsByForm.get(forms[0] ?? '') ?? credential
      for (const form of forms) {
        if (commonValue.test(form)) continue
        const known = this.credentialsByForm.get(form)
        this.credentialsByForm.set(form, known === undefined || known === owner ? owner : null)
        if (known !== undefined) continue
        if (!ordinaryValue.test(form)) this.addPieces(form, credential)
        else for (const quote of '"\'`') this.add(quote, form, quote, credential)
      }
      this.update(listBasicPassword(credential))
    }
  }

  /**
   * Returns the credential for which a part of a text stands. Values may share a part, as JWTs do their
   * header. So each end of a fragment must be an ellipsis or an end of the value, and only one may fit.
   */
  identify(text: string, { start, end }: Pick<Span, 'start' | 'end'>): string | undefined {
    const part = text.slice(start, end)
    const before = ellipses.some((ellipsis) => text.endsWith(ellipsis, start)) ? '…' : ''
    const after = ellipses.some((ellipsis) => text.startsWith(ellipsis, end)) ? '…' : ''
    // A report wraps its lines at a space, or else within a word.
    for (const line of new Set([part, part.replace(/\n +/g, ''), part.replace(/\n +/g, ' ')])) {
      const fragment = before + line + after
      const whole = this.credentialsByForm.get(fragment)
      const owner = whole && !isShortened(whole) ? whole : this.identifyFragment(fragment)
      if (owner !== null) return owner
    }
    return undefined
  }

  isInCredential(word: string): boolean {
    if (word.length < fragmentLengthMin || /^\d+$/.test(word)) return false
    return [...this.credentialsByForm.keys()].some((form) => form.includes(word))
  }

  find(text: string): Span[] {
    if (this.pieces.size === 0) return []
    const spans = this.findInLine(text)
    if (!text.includes('\n ')) return spans
    // A report wraps its lines at a space, or else within a word.
    return spans.concat(this.findAcrossLines(text, ' '), this.findAcrossLines(text, ''))
  }

  private identifyFragment(fragment: string): string | null {
    const parts = fragment.split(/…|\.{3}/)
    if (parts.length === 1) return null
    return getOrCreate(this.credentialsByFragment, fragment, () => {
      const owners = new Set<string | null>()
      for (const [form, owner] of this.credentialsByForm)
        if (fits(form, parts) && !isShortened(owner) && owners.add(owner).size > 1) return null
      return [...owners][0] ?? null
    })
  }

  private findAcrossLines(text: string, joint: string): Span[] {
    const spans = this.findInLine(text.replace(/\n +/g, joint))
    if (spans.length === 0) return []
    const positions = [...text.matchAll(/(\n +)|./gs)].flatMap(({ index, 1: lineBreak }) =>
      lineBreak && joint === '' ? [] : index,
    )
    return spans.map(({ start, end, credential }) => ({
      start: positions[start]!,
      end: positions[end - 1]! + 1,
      credential,
    }))
  }

  private findInLine(text: string): Span[] {
    const spans: Span[] = []
    for (let start = 0; start + keyLengthMin <= text.length; start++) {
      if (!this.keyStarts.has(text.slice(start, start + keyLengthMin))) continue
      const endMax = Math.min(text.length, start + keyLengthMax)
      for (let end = endMax; end >= start + keyLengthMin; end--) {
        const piece = this.pieces.get(text.slice(start, end))
        if (piece === undefined) continue
        const { credential, before, after } = piece
        const isFieldName = before > 0 && after > 0 && text[end] === ':'
        if (!isFieldName) spans.push({ start: start + before, end: end - after, credential })
      }
    }
    return spans
  }

  private addPieces(form: string, credential: string): void {
    for (let start = Math.max(0, form.length - pieceLength); start >= 0; start--)
      this.add('', form.slice(start, start + pieceLength), '', credential)
    for (let length = fragmentLengthMin; length < Math.min(pieceLength, form.length); length++)
      for (const ellipsis of ellipses) {
        this.add('', form.slice(0, length), ellipsis, credential)
        this.add(ellipsis, form.slice(-length), '', credential)
      }
  }

  private add(before: string, text: string, after: string, credential: string): void {
    const key = before + text + after
    this.pieces.set(key, { credential, before: before.length, after: after.length })
    this.keyStarts.add(key.slice(0, keyLengthMin))
  }
}

/** A value that a printer has cut is also learnt under its name, but is no value of its own. */
function isShortened(credential: string | null): boolean {
  return credential?.includes('…') ?? false
}

/** Whether a text consists of these parts, with anything between them. */
function fits(text: string, parts: readonly string[]): boolean {
  if (!text.startsWith(parts[0]!)) return false
  let position = parts[0]!.length
  for (const part of parts.slice(1, -1)) {
    const index = text.indexOf(part, position)
    if (index < 0) return false
    position = index + part.length
  }
  return text.slice(position).endsWith(parts.at(-1)!)
}

function listBasicPassword(credential: string): string[] {
  if (!credential.startsWith('Basic ')) return []
  const login = Buffer.from(credential.slice('Basic '.length), 'base64').toString()
  return /:(.+)/.exec(login)?.slice(1) ?? []
}

function listForms(credential: string): string[] {
  const token = credential.replace(/^(?:Bearer|Basic) /i, '')
  return commonValue.test(token) ? [] : listEncodings(cutMiddle(token, indexedLengthMax))
}

function listEncodings(value: string): string[] {
  const bytes = Buffer.from(value)
  const toJson = (text: string) => JSON.stringify(text).slice(1, -1)
  const hex = bytes.toString('hex')
  // Within longer data, its groups of three bytes may start at any offset.
  const groups = [0, 1, 2].map((start) =>
    bytes.subarray(start, bytes.length - ((bytes.length - start) % 3)),
  )
  return [
    value,
    toJson(value),
    toJson(toJson(value)),
    inspect(value, { breakLength: Infinity }).slice(1, -1),
    encodeURIComponent(bytes.toString()),
    encodeURI(bytes.toString()),
    new URLSearchParams([['', value]]).toString().slice(1),
    bytes.toString('latin1'),
    escapeBytes(bytes.toString('latin1')),
    hex,
    hex.replace(/..(?!$)/g, '$& '),
    ...[bytes, ...groups].flatMap((part) => [part.toString('base64'), part.toString('base64url')]),
  ]
}
