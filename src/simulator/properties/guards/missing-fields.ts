import { getOrCreate } from '../../data/collections.ts'
import { emitDiagnostic } from '../../kernel/diagnostics.ts'
import type { AnyMessage } from '../../node/context.ts'

/** The fields that only outputs or only sends have, and the usual guess for `at`. */
const eventFields = ['node', 'value', 'from', 'to', 'message', 'time']

/**
 * Reports a trace property that reads a field that an event lacks, such as `output.type` for
 * `output.value.type`. Only the first event of each type is watched.
 */
export class MissingFieldWatcher {
  private readonly property: string
  private readonly payloadKey: 'value' | 'message'
  private readonly watchedTypes = new Set<string>()
  /** By the prototype that each replaces. */
  private readonly watchingPrototypes = new Map<object, object>()

  constructor(property: string, payloadKey: 'value' | 'message') {
    this.property = property
    this.payloadKey = payloadKey
  }

  /** Starts a new run or search. */
  reset(): void {
    this.watchedTypes.clear()
  }

  call<Memory, Event extends object, Result>(
    callback: (memory: Memory, event: Event) => Result,
    memory: Memory,
    event: Event,
    payload: AnyMessage,
  ): Result {
    if (this.watchedTypes.has(payload.type)) return callback(memory, event)
    this.watchedTypes.add(payload.type)
    // A proxy of the event could not be cloned, and getters would make `'message' in output` true.
    const prototype: object = Object.getPrototypeOf(event)
    const watching = getOrCreate(this.watchingPrototypes, prototype, () => this.watch(prototype))
    Reflect.setPrototypeOf(event, watching)
    try {
      return callback(memory, event)
    } finally {
      Reflect.setPrototypeOf(event, prototype)
    }
  }

  private watch(prototype: object): object {
    return new Proxy(prototype, {
      get: (_, field, event) => {
        if (typeof field === 'string' && field !== this.payloadKey && !(field in prototype))
          this.warnIfMisplaced(field, event[this.payloadKey])
        return Reflect.get(prototype, field, event)
      },
    })
  }

  private warnIfMisplaced(field: string, payload: AnyMessage | undefined): void {
    const { property, payloadKey } = this
    const isInPayload = Object.hasOwn(payload ?? {}, field)
    if (!isInPayload && !eventFields.includes(field)) return
    const advice = isInPayload
      ? `Read ${payloadKey}.${field}.`
      : 'An output has node, at and value; a send has from, to, at and message.'
    emitDiagnostic({
      code: 'suspicious-code',
      case: 'broken-property',
      subject: `${property}/${field}`,
      message: `'${property}' reads the field '${field}', which does not exist. ${advice}`,
    })
  }
}
