// Other ways to store the flat record that a protocol uses as its state.

import type { Fields, Role } from './role.ts'

export class PublicFields {
  constructor(fields: Fields) {
    Object.assign(this, fields)
  }
}

export class PrivateFields {
  readonly #fields: Fields

  constructor(fields: Fields) {
    this.#fields = fields
  }

  getFields(): Fields {
    return this.#fields
  }
}

/** Wraps either the persistent or the volatile fields. */
export type Layout = (fields: Fields, isPersistent: boolean) => object

export function createState({ state, persistent = [] }: Role, layout?: Layout): Fields {
  const fields = structuredClone(state)
  if (layout === undefined) return fields
  const wrap = (isPersistent: boolean) => {
    const entries = Object.entries(fields).filter(
      ([key]) => persistent.includes(key) === isPersistent,
    )
    return layout(Object.fromEntries(entries), isPersistent)
  }
  return { durable: wrap(true), volatile: wrap(false) }
}

/** Returns a flat view of a state in any layout, through which it can also be changed. */
export function readFields(state: unknown): Fields {
  const record = state as Fields
  if (!Object.keys(record).includes('volatile')) return record
  const findContainer = (key: string) =>
    [record.durable, record.volatile]
      .map((it) => (it instanceof PrivateFields ? it.getFields() : (it as Fields)))
      .find((it) => (it instanceof Map ? it.has(key) : key in it))
  return new Proxy(
    {},
    {
      get(_target, key: string) {
        const container = findContainer(key)
        return container instanceof Map ? container.get(key) : container?.[key]
      },
      set(_target, key: string, value) {
        const container = findContainer(key)!
        if (container instanceof Map) container.set(key, value)
        else container[key] = value
        return true
      },
    },
  )
}
