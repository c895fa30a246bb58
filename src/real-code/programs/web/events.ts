/** `MessageEvent`. The native class accepts only native ports. */
export class MessageEvent extends Event {
  readonly data: unknown
  readonly origin: string
  readonly lastEventId: string
  readonly source = null
  readonly ports: readonly unknown[]

  constructor(
    type: string,
    init: Partial<Pick<MessageEvent, 'data' | 'origin' | 'lastEventId' | 'ports'>> = {},
  ) {
    super(type)
    this.data = init.data === undefined ? null : init.data
    this.origin = init.origin ?? ''
    this.lastEventId = init.lastEventId ?? ''
    this.ports = init.ports ?? []
  }
}

/** Creates an event class whose own fields are those of `defaults`. */
function defineEvent<Fields extends object>(
  name: string,
  defaults: Fields,
): new (
  type: string,
  init?: Partial<Fields>,
) => Event {
  class FieldEvent extends Event {
    constructor(type: string, init?: Partial<Fields> & ConstructorParameters<typeof Event>[1]) {
      super(type, init)
      for (const [key, value] of Object.entries(defaults))
        Reflect.set(this, key, init?.[key as keyof Fields] ?? value)
    }
  }
  return Object.defineProperty(FieldEvent, 'name', { value: name })
}

// The native classes would load all of undici.
export const CloseEvent = defineEvent('CloseEvent', { code: 0, reason: '', wasClean: false })
export const ErrorEvent = defineEvent('ErrorEvent', {
  message: '',
  filename: '',
  lineno: 0,
  colno: 0,
  error: undefined as unknown,
})

/** Defines a property such as `onmessage` for each event type, whose value is a listener. */
export function defineEventHandlers(prototype: EventTarget, types: readonly string[]): void {
  for (const type of types) {
    const listeners = new WeakMap<object, (event: Event) => void>()
    Object.defineProperty(prototype, `on${type}`, {
      configurable: true,
      get() {
        return listeners.get(this) ?? null
      },
      set(this: EventTarget, listener: unknown) {
        if (listeners.has(this)) this.removeEventListener(type, listeners.get(this)!)
        listeners.delete(this)
        if (typeof listener !== 'function') return
        listeners.set(this, listener as () => void)
        this.addEventListener(type, listener as () => void)
      },
    })
  }
}
