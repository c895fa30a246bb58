import { describe, expect, it } from 'vitest'
import { simulated } from '../../../../src/entries/inline.ts'
import { PrivateFieldReader } from '../../../../src/real-code/inline/fakes/private-field-reader.ts'
import {
  listPrivateFields,
  listPrivateFieldsOfAll,
} from '../../../../src/real-code/inline/report/hidden-values.ts'

class Entity {
  #value: unknown
  constructor(value: unknown) {
    this.#value = value
  }
  get value() {
    return this.#value
  }
  change(value: unknown) {
    this.#value = value
  }
  /** No method of the entity reports this change. */
  static change(entity: Entity, value: unknown) {
    entity.#value = value
  }
}

class WithMembers extends Entity {
  #größe = 1
  get #unread(): never {
    return expect.unreachable()
  }
  #list() {
    return [this.#größe, this.#unread]
  }
  list() {
    return this.#list()
  }
}

class WithSameName extends Entity {
  #value = 'own'
  get ownValue() {
    return this.#value
  }
}

const trapped = new Proxy({}, { ownKeys: () => expect.unreachable() })
const primitives = [1.5, -0, Number.NaN, -Infinity, 2n, Symbol('s'), '\ud800', null, undefined]
const values = [...primitives, {}, [], () => {}, trapped, new Entity(1)]
const createAll = (type = Entity) => values.map((value) => new type(value))
const unconstructed: Entity = Object.create(Entity.prototype)

function expectIdentical(actual: unknown[], expected: unknown[]): void {
  expect(actual.map((item, at) => Object.is(item, expected[at]))).toEqual(expected.map(() => true))
}

it('a single read gives the value itself, whatever its type', () => {
  expectIdentical(
    createAll().map((entity) => listPrivateFields(entity)[0]![1]),
    values,
  )
})

it.each([
  ['values of every type', createAll(), values.length],
  ['inherited fields, accessors and methods', createAll(WithMembers), values.length],
  ['two fields of one name', createAll(WithSameName), 0],
  ['a first instance without fields', [unconstructed, ...createAll()], 0],
  [
    'a later instance without fields',
    [...createAll(), unconstructed, new Entity(1)],
    values.length,
  ],
])('a batch with %s equals single reads', (_, instances, readCount) => {
  const expected = instances.map(listPrivateFields)
  const batch = listPrivateFieldsOfAll(instances)
  expect(batch.length).toBe(readCount)
  expectIdentical(batch.flat(2), expected.slice(0, readCount).flat(2))
})

it('reads ahead through collections and private fields', () => {
  const outer = Array.from({ length: 20 }, (_, index) => new Entity([new Entity(index)]))
  const reader = new PrivateFieldReader(() => [trapped, new Map([['rows', outer]])])
  for (const entity of outer) expect(reader.read(entity)).toEqual(listPrivateFields(entity))
  const [inner] = outer[19]!.value as [Entity]
  inner.change('too late')
  expect(reader.read(inner)).toEqual([['#value', 19]])
})

describe.each([Entity, WithSameName])('among many stored entities (%#)', (type) => {
  const editLast = (edit: (entity: Entity, save: () => Promise<unknown>) => unknown) =>
    simulated({ seeds: 1, corpus: false, diagnostics: 'off' }, async (sim) => {
      const rows = new Set([...primitives, ...primitives, 0].map((value) => new type(value)))
      const db = sim.fake('db', {
        findAll: async () => [...rows],
        save: async (entity: Entity) => rows.add(entity).size,
      })
      const last = (await db.findAll()).at(-1)!
      await edit(last, () => db.save(last))
    })

  it('a saved change passes', async () => {
    const runs = await editLast((entity, save) => {
      entity.change(1)
      return save()
    })
    expect(runs).toHaveLength(1)
  })

  it.each([
    ['a method', (entity: Entity) => entity.change(1)],
    ['a static method', (entity: Entity) => Entity.change(entity, 1)],
  ])('an unsaved change by %s is refused', async (_, edit) => {
    await expect(editLast(edit)).rejects.toThrow(/no call delivered/)
  })
})
