import { at, clockJump, ms, scenario } from 'lightcone'
import { cassandraCluster } from 'lightcone/cassandra'
import {
  applied,
  compareAndSet,
  createScript,
  deleteRow,
  network,
  notApplied,
  type Step,
  select,
  selected,
  update,
  written,
} from './scripted-client.ts'

const store = cassandraCluster()

/** Runs two writes in both orders, each on its own key, and expects the same row. */
function createConflict(
  key: string,
  first: Step[2],
  second: Step[2],
  columns: object,
): readonly Step[] {
  return [
    [first, second],
    [second, first],
  ].flatMap(([earlier, later], order): Step[] => [
    [100, 'n1', { ...earlier!, key: `${key} ${order}` }, written],
    [150, 'n2', { ...later!, key: `${key} ${order}` }, written],
    [200, 'n3', select(`${key} ${order}`, 'ALL'), selected(columns)],
  ])
}

const setAt = (timestamp: number, columns: object) => update('', columns, 'ALL', timestamp)
const deleteAt = (timestamp: number) => deleteRow('', 'ALL', timestamp)

const script = createScript([
  ...createConflict('per cell', setAt(1, { a: 9, b: 9 }), setAt(2, { a: 1 }), { a: 1, b: 9 }),
  ...createConflict('timestamp 0', setAt(0, { a: 9 }), setAt(1, { a: 1 }), { a: 1 }),
  ...createConflict('tie of values', setAt(1, { a: 1 }), setAt(1, { a: 2 }), { a: 2 }),
  ...createConflict('tie with null', setAt(1, { a: true }), setAt(1, { a: null }), {}),
  ...createConflict('tie with delete', setAt(1, { a: 1 }), deleteAt(1), {}),
  ...createConflict('older null', setAt(2, { a: 1 }), setAt(1, { a: null }), { a: 1 }),
  ...createConflict('older delete', setAt(2, { a: 1 }), deleteAt(1), { a: 1 }),
  // An older delete does not replace a newer one.
  [300, 'n1', deleteRow('deletes', 'ALL', 3), written],
  [350, 'n1', deleteRow('deletes', 'ALL', 1), written],
  [400, 'n1', update('deletes', { a: 1 }, 'ALL', 2), written],
  [450, 'n1', select('deletes', 'ALL'), selected({})],
  // Only null deletes a column, and any string is a key.
  [300, 'n1', update('__proto__', { a: 0, b: '', c: false }, 'ALL'), written],
  [350, 'n2', select('__proto__', 'ALL'), selected({ a: 0, b: '', c: false })],
  [350, 'n2', select('constructor', 'ALL'), selected({})],
  // The driver keeps an explicit timestamp.
  [300, 'driver', update('explicit', { a: 1 }, 'ALL', 1), written],
  [350, 'driver', update('explicit', { a: 2 }, 'ALL', 0), written],
  [400, 'driver', deleteRow('explicit', 'ALL', 0), written],
  [450, 'driver', select('explicit', 'ALL'), selected({ a: 1 })],
  // A coordinator's timestamp is the time on its clock.
  [300, 'n1', update('clock', { a: 2 }, 'ALL', ms(300)), written],
  [350, 'n3', update('clock', { a: 1 }, 'ALL'), written],
  [400, 'n1', select('clock', 'ALL'), selected({ a: 1 })],
  // The timestamps of a coordinator and of a driver increase although their clocks jump back.
  ...['n2', 'driver'].flatMap((via): Step[] => [
    [500, via, update(via, { a: 2 }, 'ALL'), written],
    [600, via, update(via, { a: 1 }, 'ALL'), written],
    [650, via, select(via, 'ALL'), selected({ a: 1 })],
  ]),
  // A condition compares all its columns by value, and the response has the previous columns.
  [700, 'n1', compareAndSet('cas', { a: null }, { a: 0, b: [1] }), applied({})],
  [750, 'n1', compareAndSet('cas', { a: null }, { a: 1 }), notApplied({ a: 0, b: [1] })],
  [800, 'n1', compareAndSet('cas', { a: 0, b: [2] }, { a: 1 }), notApplied({ a: 0, b: [1] })],
  [850, 'n1', compareAndSet('cas', { a: 0, b: [1] }, { a: null }), applied({ a: 0, b: [1] })],
  // n2's clock is behind, so it is rejected once and then takes a higher ballot as timestamp.
  [900, 'n2', compareAndSet('cas', { a: null }, { a: 2 }), applied({ b: [1] }), [0, 100]],
  [1_050, 'n3', select('cas', 'SERIAL'), selected({ a: 2, b: [1] })],
])

export default scenario({
  title: 'Timestamps, ties and conditions decide each cell, also when a clock jumps back',
  nodes: { ...store.nodes, client: script.client },
  network,
  faults: [at(ms(550), clockJump('n2', -ms(400))), at(ms(550), clockJump('client', -ms(400)))],
  until: ms(1_200),
  holds: script.properties,
})
