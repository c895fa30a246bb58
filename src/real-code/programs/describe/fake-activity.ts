import type { EventNotes } from '../../shared/describe/event-notes.ts'
import type { Origin } from '../../shared/describe/origin.ts'
import type { CallActivity } from '../../shared/fakes/boundary.ts'

/** Adds a program's calls of fakes to the descriptions of its events. */
export class FakeActivity implements CallActivity {
  locateSend: () => string | null = () => null
  private readonly notes: EventNotes
  private readonly origins = new WeakMap<object, Origin | undefined>()

  constructor(notes: EventNotes) {
    this.notes = notes
  }

  /** Makes a captured stack stand for the running code. */
  noteOrigin(stack: object): void {
    this.origins.set(stack, this.notes.captureOrigin())
  }

  noteCause(text: string, stack: object | null): void {
    this.notes.addCause({ text, origin: this.findOrigin(stack) }, stack !== null)
  }

  noteSend(text: string, stack: object | null): void {
    this.notes.addEffect({ text, origin: this.findOrigin(stack), isTraffic: true })
  }

  noteEffect(text: string): void {
    this.notes.addEffect({ text })
  }

  noteAnomaly(): void {
    this.notes.isAnomaly = true
  }

  private findOrigin(stack: object | null): Origin | undefined {
    return stack === null ? undefined : this.origins.get(stack)
  }
}
