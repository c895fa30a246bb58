type Listeners = Readonly<Record<string, (...args: never[]) => unknown>>

/** Adds listeners by event name, in their order. Returns a function that removes them. */
export function addListeners(emitter: NodeJS.EventEmitter, listeners: Listeners): () => void {
  const entries = Object.entries(listeners) as [string, () => void][]
  for (const [name, listener] of entries) emitter.on(name, listener)
  return () => {
    for (const [name, listener] of entries) emitter.off(name, listener)
  }
}
