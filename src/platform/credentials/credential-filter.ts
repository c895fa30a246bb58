// The one filter for all that people read: reports, logs, errors and the pages without code. A
// credential is recognized where it has a name, in the output itself, in the data of its run or in the
// environment. In a variable, it is also recognized by looking generated. Every other copy of such a
// value is then hidden too, since it may be printed without its name.
//
// The filter is frozen: it gets no further name, encoding or route, because each is a guess that also
// hides ordinary values. `docs/secrets.md` lists what it misses.

import { stripVTControlCharacters } from 'node:util'
import { noteRun } from '../../failures/replay/run-credentials.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { decodeUtf8 } from '../../simulator/trace/binary-text.ts'
import {
  addHiddenValuesNote,
  describeSecret,
  formatChecksum,
  hideCredentialsInCode,
  placeholder,
  secretsSwitch,
  showSecretsVariable,
  showsSecrets,
  variablesField,
  withCredentialCollector,
} from '../../simulator/trace/credentials.ts'
import {
  decodePercents,
  findNamedCredentials,
  isNamedCredential,
  replaceSpans,
  type Span,
} from '../../simulator/trace/named-credentials.ts'
import { formatTcpData } from '../../simulator/trace/packet-text.ts'
import { readEnvironmentCredentials } from '../corpus/environment-credentials.ts'
import { formatCommand } from '../shell-command.ts'
import { CopyFinder } from './credential-copies.ts'
import { bytesField, listTexts, type Path, replaceTexts } from './data-texts.ts'
import { listGeneratedTokens } from './generated-tokens.ts'

secretsSwitch.isOn = () => process.env[showSecretsVariable] === '1'

const sourceFile = /(?<![\w./-])[\w./-]+\.[cm]?[jt]sx?\b/g
const replayToken = /\blc1_[\w-]+/g

export class CredentialFilter {
  /** The values found so far. */
  readonly credentials = new Set<string>()
  /** These stay readable even if a credential equals them. */
  private readonly publicNames = new Set<string>()
  private readonly copyFinder = new CopyFinder()

  constructor(scenario?: Scenario, run?: Run) {
    if (scenario) this.addPublicNames(scenario)
    if (scenario && run) this.learnFromRun(scenario, run)
  }

  addPublicNames({ title, nodes, holds, violates }: Scenario, ...others: string[]): void {
    const properties = [...holds, ...violates].map(({ name }) => name)
    for (const name of [title, ...Object.keys(nodes), ...properties, ...others, process.cwd()])
      this.publicNames.add(name)
  }

  /** Runs a function, and learns from the values and runs that it prints. */
  collect<Result>(body: () => Result): Result {
    return withCredentialCollector(this, body)
  }

  learnFromRun(scenario: Scenario, run: Run): void {
    this.collect(() => noteRun(scenario, run))
  }

  /** Finds the credentials that have a name in some data. */
  learn(data: unknown): void {
    for (const [text, path] of listTexts(data)) {
      if (path.at(-2) === variablesField)
        for (const token of listGeneratedTokens({ [String(path.at(-1))]: text }))
          this.credentials.add(token)
      if (isWholeCredential(text, path)) this.credentials.add(text)
      else if (path.at(-1) === '$method') this.collect(() => hideCredentialsInCode(text))
      else if (path.at(-1) !== bytesField) this.learnFromText(text)
      // A body may be in chunks, compressed or masked.
      else for (const each of [text, formatTcpData(text, Infinity)]) this.learnFromText(each)
    }
  }

  /** Returns a text, an error or other data without credentials. It is a copy if it had any. */
  hide<Data>(data: Data): Data {
    if (showsSecrets()) return data
    this.learn(data)
    this.updateCopyFinder()
    return replaceTexts(data, (text, path) => this.hideInText(text, path))
  }

  /** For the whole text of a report, which then says how to see what is hidden. */
  hideInReport(report: string): string {
    return addHiddenValuesNote(this.hide(report))
  }

  /** Likewise for an error that is thrown in place of a report. */
  hideInError(error: Error): Error {
    const hidden = this.hide(error)
    if (hidden === error) return error
    const message = addHiddenValuesNote(hidden.message)
    return Object.assign(hidden, {
      message,
      stack: hidden.stack?.replace(hidden.message, () => message),
    })
  }

  /** For a word that was taken out of a text, and so may be any part of a credential. */
  hideWord(word: string): string {
    this.updateCopyFinder()
    if (showsSecrets() || !this.copyFinder.isInCredential(word)) return word
    return formatChecksum(this.copyFinder.identify(word, { start: 0, end: word.length }) ?? word)
  }

  /** The environment is read each time, because a scenario or a test may load a `.env` file. */
  private updateCopyFinder(): void {
    this.copyFinder.update(this.credentials)
    this.copyFinder.update(readEnvironmentCredentials().keys())
    this.copyFinder.update(listGeneratedTokens(process.env))
  }

  private learnFromText(text: string): void {
    if (!/[:=\r]/.test(text)) return
    const plain = stripVTControlCharacters(decodeUtf8(text))
    for (const view of new Set([plain, decodePercents(plain)]))
      for (const { start, end, credential } of this.findNamed(view)) {
        const written = view.slice(start, end)
        if (!written.includes('…')) this.credentials.add(credential).add(written)
      }
    // Some names count only within settings, which takes the structure to tell.
    this.learn(parseEmbeddedJson(plain))
  }

  private findNamed(text: string): Span[] {
    return findNamedCredentials(text, { publicNames: this.publicNames })
  }

  private hideInText(text: string, path: Path): string {
    if (isWholeCredential(text, path)) return describeSecret(text)
    if (path.at(-1) === '$method') text = hideCredentialsInCode(text)
    const copies = this.copyFinder.find(text)
    const named = this.findNamed(text)
    if (copies.length + named.length === 0) return text
    const names = [...this.publicNames].map((name) => RegExp(escapePattern(name), 'g'))
    const isInName = createSpanTest(text, [sourceFile, ...names])
    const isInCommand = createSpanTest(text, [
      RegExp(`${escapePattern(formatCommand())} .*`, 'g'),
      replayToken,
    ])
    const spans = [...copies.filter((span) => !isInName(span)), ...named]
    const namedByRange = new Map(
      named.map(({ start, end, credential }) => [`${start} ${end}`, credential]),
    )
    const describe = (part: string, span: Span) =>
      formatChecksum(
        this.copyFinder.identify(text, span) ??
          namedByRange.get(`${span.start} ${span.end}`) ??
          part.replace(/\n +/g, ''),
      )
    return replaceSpans(
      text,
      spans.filter((span) => !isInCommand(span)),
      // A packet must keep its length, or its framing would break.
      (part, span) => (path.at(-1) === bytesField ? '*'.repeat(part.length) : describe(part, span)),
    )
  }
}

/** The filter of a command on this thread. A worker's reply adds to that of its parent. */
export const commandFilter = new CredentialFilter()

function isWholeCredential(text: string, path: Path): boolean {
  return isNamedCredential(path, text) && text !== '' && !placeholder.test(text)
}

function escapePattern(text: string): string {
  return text.replace(/[^\w ]/g, '\\$&')
}

/** Returns a test of whether a span lies within a match of one of the patterns. */
function createSpanTest(text: string, patterns: readonly RegExp[]): (span: Span) => boolean {
  const matchEnds = new Int32Array(text.length)
  for (const pattern of patterns)
    for (const { index, 0: match } of text.matchAll(pattern))
      for (let position = index; position < index + match.length; position++)
        matchEnds[position] = Math.max(matchEnds[position]!, index + match.length)
  return ({ start, end }) => end <= matchEnds[start]!
}

function parseEmbeddedJson(text: string): unknown {
  const start = text.indexOf('{"')
  try {
    return start < 0 ? null : JSON.parse(text.slice(start, text.lastIndexOf('}') + 1))
  } catch {
    return null
  }
}
