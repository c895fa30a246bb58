import type { EventDescriber, EventDescription } from '../simulator/node/event-describer.ts'
import { type CapturedStack, captureStack, findUserFrame, formatFrame } from './stack-frames.ts'

interface DraftDescription {
  text?: string
  source?: string
  readonly effects: string[]
  /** Whether the event only resumes waiting code. Without effects, it counts as routine. */
  isWakeUp: boolean
}

const describers = new WeakMap<object, NodeDescriber>()

/** Returns the describer of a `NodeInstance`. Only a run that is being explained has them. */
export const getDescriber = (instance: object): NodeDescriber | undefined =>
  describers.get(instance)

/**
 * For failure explanations: describes the events of a node in a `simulated()` test by the lines of
 * the user's code that ran in them.
 */
export class NodeDescriber implements EventDescriber {
  /** The events that have been handled but not yet described, oldest first. */
  private readonly drafts: DraftDescription[] = []

  constructor(instance: object) {
    describers.set(instance, this)
  }

  beginEvent(isWakeUp: boolean): void {
    this.drafts.push({ effects: [], isWakeUp })
  }

  /**
   * Says what started the current event, and where the code that it runs was registered. A `null`
   * argument leaves that detail unchanged.
   */
  setEventCause(text: string | null, origin: CapturedStack | null): void {
    const draft = this.drafts.at(-1)
    if (draft === undefined) return
    const source = origin && formatFrame(findUserFrame(origin))
    if (text !== null) draft.text = text
    if (source !== null) draft.source = source
  }

  /** Adds an action of the running code to the current event. */
  addEffect(text: string): void {
    const source = formatFrame(findUserFrame(captureStack()))
    this.drafts.at(-1)?.effects.push(source === null ? text : `${text} (${source})`)
  }

  describe({ kind }: { readonly kind: string }): EventDescription {
    const draft = ['boot', 'deliver', 'timeout'].includes(kind) ? this.drafts.shift() : undefined
    if (draft === undefined) return {}
    const { isWakeUp, ...description } = draft
    return { ...description, isRoutine: isWakeUp && draft.effects.length === 0 }
  }

  /** Empty, because the message of a hang already lists the pending awaits. */
  listPending(): readonly string[] {
    return []
  }
}
