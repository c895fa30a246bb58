// Local variables cannot be read, so the statements next to a sleep stand for what a step does, with
// the generated operation for which they run. Source files are read only after the event.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { EventDescription } from '../../../simulator/node/event-describer.ts'
import { type CapturedStack, listUserAndPackageFrames } from '../stack-frames.ts'
import {
  countLinesIntoScope,
  isSleep,
  locateStatementAfter,
  quoteStatementsAfter,
  quoteStatementsBefore,
} from './source-quotes.ts'

/** An item of `sim.operations`, or of a list inside such an item. */
export interface OperationItem {
  readonly text: string
  readonly list: readonly unknown[]
  readonly parent: OperationItem | null
}

/** The first read of an operation. */
interface Take {
  readonly item: OperationItem
  readonly frame: string | undefined
  /** The effect that reports it. */
  readonly effect: string
}

interface Sleep {
  readonly frames: readonly string[]
  /** The operation that was taken last before it, in the same event. */
  readonly take: Take | undefined
}

/** What the code did in one event. */
export interface CodeNotes {
  readonly takes: Take[]
  readonly startedSleeps: Sleep[]
  endedSleep?: Sleep | undefined
  lastAwait?: CapturedStack
  startsTask?: boolean
}

interface Effects {
  readonly effects: readonly string[]
  readonly localEffects: readonly string[]
  readonly changes?: readonly unknown[]
}

export class CodeDescriber {
  private readonly node: string
  private notes: CodeNotes = { takes: [], startedSleeps: [] }
  private readonly sleeps = new WeakMap<CapturedStack, Sleep>()
  /** What has been read of the code around each sleep. */
  private readonly quotes = new Map<string, string>()

  constructor(node: string) {
    this.node = node
  }

  beginEvent(): CodeNotes {
    this.notes = { takes: [], startedSleeps: [] }
    return this.notes
  }

  noteTake(take: Take): void {
    this.notes.takes.push(take)
  }

  noteSleepStart(origin: CapturedStack): void {
    const sleep = { frames: listOwnFrames(origin), take: this.notes.takes.at(-1) }
    this.sleeps.set(origin, sleep)
    this.notes.startedSleeps.push(sleep)
  }

  noteSleepEnd(origin: CapturedStack): void {
    this.notes.endedSleep = this.sleeps.get(origin)
  }

  noteAwait(origin: CapturedStack): void {
    this.notes.lastAwait = origin
  }

  /** Notes that the running code asks for a task. */
  noteTaskRequest(): void {
    this.notes.startsTask = true
  }

  describe(notes: CodeNotes, { effects, localEffects, changes = [] }: Effects): EventDescription {
    const continuation = this.describeContinuation(notes)
    const isSilent = effects.length === notes.takes.length && changes.length === 0
    // A loop's last iteration also runs the statements after that loop.
    const code = continuation || isSilent ? this.quoteLastStatements(notes, continuation?.text) : ''
    const omitted = listRedundantTakes(notes).map(({ effect }) => effect)
    const complete = (texts: readonly string[]) => [
      ...texts.filter((text) => !omitted.includes(text)),
      ...(code === '' ? [] : [`runs ${code}`]),
    ]
    return {
      effects: complete(effects),
      localEffects: complete(localEffects),
      ...(code !== '' && { isRoutine: false }),
      ...continuation,
    }
  }

  private describeContinuation(notes: CodeNotes): EventDescription | undefined {
    const { frames = [], take } = notes.endedSleep ?? {}
    const operation = notes.endedSleep && measureDistance(notes.endedSleep) < Infinity && take!.item
    const suffix = operation ? ` for the operation ${operation.text}` : ''
    for (const frame of frames) {
      const code = getOrCreate(this.quotes, `after ${frame}`, () => quoteStatementsAfter(frame))
      if (code === '' || hasOwnRow(code, notes)) continue
      return {
        text: `${this.node} continues with ${code}${suffix}`,
        source: getOrCreate(this.quotes, `line ${frame}`, () => locateStatementAfter(frame)),
        label: 'sleep',
        hasStatements: suffix !== '' || !/^[^;]*\bawait\b/.test(code),
        isRoutine: false,
      }
    }
    if (!operation || !precedesOperation(notes.endedSleep!)) return undefined
    const text = `${this.node} continues with the operation ${operation.text}`
    return { text, label: 'sleep', hasStatements: true, isRoutine: false }
  }

  /** @param continuation The text on the sleep that has ended, which may have the same statements. */
  private quoteLastStatements(notes: CodeNotes, continuation?: string): string {
    const frames = notes.startedSleeps.at(-1)?.frames.filter(isSleep) ?? []
    const [awaited] = continuation && notes.lastAwait ? listOwnFrames(notes.lastAwait) : []
    for (const frame of frames.length === 0 && awaited ? [awaited] : frames) {
      const code = getOrCreate(this.quotes, `before ${frame}`, () => quoteStatementsBefore(frame))
      const [first] = code.slice(1, -1).split(/[;…]/)
      if (code !== '' && !hasOwnRow(code, notes) && !continuation?.includes(first!)) return code
    }
    return ''
  }
}

/** Whether a sleep is the first thing done for its operation, which is then named at its end. */
function precedesOperation(sleep: Sleep): boolean {
  return measureDistance(sleep) <= 1 && sleep.frames.some(quoteStatementsAfter)
}

function listRedundantTakes({ takes, startedSleeps }: CodeNotes): Take[] {
  const postponed = startedSleeps.flatMap((sleep) => (precedesOperation(sleep) ? sleep.take! : []))
  // A nested list that is read all at once is data of the operation that holds it.
  const isData = (take: Take) =>
    take.item.parent !== null &&
    !postponed.includes(take) &&
    takes.filter(({ item }) => item.list === take.item.list).length === take.item.list.length
  const hasSteps = ({ item }: Take) => takes.some((it) => it.item.parent === item && !isData(it))
  return takes.filter((take) => postponed.includes(take) || isData(take) || hasSteps(take))
}

/** Counts the lines from an operation to a sleep in its scope; `Infinity` for any other sleep. */
function measureDistance({ frames, take }: Sleep): number {
  return Math.min(
    ...frames.map((frame) => (take?.frame ? countLinesIntoScope(take.frame, frame) : Infinity)),
  )
}

/** A task has a row of its own, and so has whatever a method of `sim` does. */
function hasOwnRow(code: string, { startsTask }: CodeNotes): boolean {
  return (
    code.startsWith('`await sim.') ||
    (startsTask === true && code.split(';').every((part) => part.includes('.run(')))
  )
}

/** A helper that sleeps has two frames of its own, before that of its caller. */
function listOwnFrames(origin: CapturedStack): string[] {
  const frames = listUserAndPackageFrames(origin).slice(0, 3)
  return frames.filter((frame) => !frame.includes('node_modules'))
}
