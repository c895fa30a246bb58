// Finds the tokens of a variable that a machine has generated, and that may be secrets under any name.
//
// People write words, so most neighbouring characters of a name could be those of a word or a number.
// In a random token, many could not: 1 of the 16 pairs in `paymentsQueue2025` is unusual, and most
// in `x7Qk2LmZp09RtVb3`. Hosts and the paths of files are skipped, whatever they contain.

import { tmpdir } from 'node:os'
import { decodePercents } from '../../simulator/trace/named-credentials.ts'

const lengthMin = 16
const unusualShareMin = 0.35

const host = /:\/\/(?![^/\s]*@)[\w.-]+|(?<![\w./+-])(?:[a-z\d-]+\.)+[a-z]{2,}(?![\w.+-])/g
/** A path that starts elsewhere may be that of a URL, as in `/hooks/<token>`. */
const filePath =
  /(?<![\w/+.-])(?:file:\/\/|[A-Za-z]:\\|[A-Z]:\/|(?:~|\.\.?)[\\/]|\/(?:__w|Users|app|builds|data|etc|github|home|mnt|nix|opt|private|root|run|srv|tmp|usr|var|workspace)\/)[^\s"';,?]*/g

const uuid = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi
const hex = /^(?!\d+$)(?:0x)?[\da-f]+$/i
/** Base64 has both cases, and a licence key short groups. A pod's `7d9f8b6c5d-x2k4p` has neither. */
const punctuatedToken = /^(?=.*[a-z])(?=.*[A-Z])|^-?(?:\w{4,6}-){3,}\w{4,6}$/
/** A whole word between separators, such as `live` in `sk_live_…`, is no part of a token. */
const word = /(?<![A-Za-z\d])(?:([A-Za-z][a-z]{3,14})|v\d+)(?![A-Za-z\d])/g
/** A vowel with any common letter, a common pair of consonants, a double letter or two digits. */
const usualPair =
  /[aeiouy][^\djqxz]|[^\djqxz][aeiouy]|[bcdfgpt][lrs]|[cgpstw]h|[lnrs][cdgkmpst]|[cpx]t|ck|m[bp]|db|js|qu|ex|je|iz|ze|(.)\1|\d\d/i

const isOwnVariable = ([name]: [string, unknown]) => name.startsWith('LIGHTCONE_')

/** Lists the generated tokens of some variables, except those that lightcone must print. */
export function listGeneratedTokens(variables: object): string[] {
  const tokens = Object.values(variables).flatMap((value) => findTokens(String(value)))
  if (tokens.length === 0) return []
  // Another variable may repeat our own value, as `GITHUB_SHA` may a seed, or the name of a folder.
  const own = Object.entries({ ...process.env, ...variables }).filter(isOwnVariable)
  const readable = [process.cwd(), tmpdir(), ...own].join()
  return tokens.filter((token) => !readable.includes(token))
}

function findTokens(value: string): string[] {
  if (value.length < lengthMin) return []
  const text = decodePercents(value).replace(filePath, ' ').replace(host, ' ')
  const rest = text
    .replace(uuid, ' ')
    .replace(word, (_, letters) => (letters && isRandom(letters) ? letters : ' '))
  const tokens = (rest.match(/[\w+/-]+=*/g) ?? []).flatMap((run) =>
    punctuatedToken.test(run) && looksGenerated(run)
      ? [run.replace(/^[_/-]+|[_/-]+$/g, '')]
      : run.split(/[_+/=-]/).filter(looksGenerated),
  )
  return [...(text.match(uuid) ?? []), ...tokens]
}

function looksGenerated(token: string): boolean {
  return token.length >= lengthMin && (hex.test(token) || isRandom(token))
}

function isRandom(text: string): boolean {
  const pairs = Array.from(text.matchAll(/(?=([A-Za-z\d]{2})(.{0,2}))/g))
  const unusual = pairs.filter(([, pair, next]) =>
    // A capital may begin the next word of a name.
    /[a-z\d][A-Z]/.test(pair!) ? !/[a-z]{2}/.test(next!) : !usualPair.test(pair!),
  )
  return unusual.length > unusualShareMin * pairs.length
}
