import { expect, it } from 'vitest'
import { parseTimestamp } from '../../../../src/simulator/checkers/formats/event-times.ts'
import { readHistory } from '../../../../src/simulator/checkers/formats/history-reader.ts'
import { relaxedHistories } from '../../../../src/simulator/checkers/formats/operation-pairing.ts'

/** A read and a write by two clients, grouped by client, with these four times. */
function groupByClient(...times: unknown[]): string {
  const events = [
    { process: 0, type: 'invoke', f: 'read', value: null },
    { process: 0, type: 'ok', f: 'read', value: null },
    { process: 1, type: 'invoke', f: 'write', value: 1 },
    { process: 1, type: 'ok', f: 'write', value: 1 },
  ]
  return events.map((event, index) => JSON.stringify({ ...event, time: times[index] })).join('\n')
}

const listPositions = (text: string, order: 'file' | 'time') =>
  readHistory(text, { order }).map(({ input, invoked, returned }) =>
    [input.f, invoked, returned].join(' '),
  )

it.each([
  ['small numbers', [5, 6, 1, 2]],
  ['seconds with fractions', [0.5, 0.6, 0.1, 0.2]],
  ['nanoseconds since 1970', [5, 6, 1, 2].map((last) => `170000000000000000${last}`)],
  ['ISO 8601', ['01.5', '02', '01', '01.25'].map((seconds) => `2024-05-01T10:00:${seconds}Z`)],
  [
    'two time zones',
    ['09:00:05Z', '09:00:06Z', '11:00:01+02:00', '14:30:02+0530'].map(
      (time) => `2024-05-01T${time}`,
    ),
  ],
])('times in %s that go backwards are refused unless an order is given', (_unit, times) => {
  const text = groupByClient(...times)
  expect(() => readHistory(text)).toThrow(
    /^line 3: time goes backwards: .* line 2\. Set the option `order`/,
  )
  expect(listPositions(text, 'file')).toEqual(['read 0 1', 'write 2 3'])
  expect(listPositions(text, 'time')).toEqual(['write 0 1', 'read 2 3'])
})

it('a completion that is listed too late is a reversal too', () => {
  const [invocation, completion, ...others] = groupByClient(1, 2, 3, 4).split('\n')
  expect(() => readHistory([invocation, ...others, completion].join('\n'))).toThrow(
    /^line 4: time goes backwards/,
  )
})

it('equal times, and invocations out of order, are no reversal', () => {
  expect(readHistory(groupByClient(1, 1, 1, 1))).toHaveLength(2)
  const [a, b, c, d] = groupByClient(2, 4, 1, 3).split('\n')
  expect(readHistory([a, c, b, d].join('\n'))).toHaveLength(2)
})

it('sorting needs a time on every event, and one that advances within each process', () => {
  expect(() => listPositions(groupByClient(5, 6, 1), 'time')).toThrow(/^line 4: expected a `time`/)
  expect(() => listPositions(groupByClient(6, 5, 7, 8), 'time')).toThrow(
    /^line 2: .* within process 0/,
  )
})

it.each([
  '1970-01-01T00:00:00Z',
  '1999-12-31T23:59:59.5-08:00',
  '2024-02-29T23:30:00-01:00',
  '2024-03-01T00:15:00.125+05:45',
  '2100-03-01T00:00:00Z',
])('%s is the same instant as for Date', (time) => {
  expect(parseTimestamp(time)).toBe(BigInt(Date.parse(time)) * 1_000_000n)
})

it('an index decides the order unless the times put two operations the other way round', () => {
  const addIndexes = (text: string) =>
    text
      .split('\n')
      .map((line, index) => JSON.stringify({ ...JSON.parse(line), index }))
      .join('\n')
  const overlapping = groupByClient(1, 3, 2, 4)
  expect(() => readHistory(overlapping)).toThrow(/time goes backwards/)
  expect(readHistory(addIndexes(overlapping)).map(({ invoked }) => invoked)).toEqual([0, 2])
  expect(() => readHistory(addIndexes(groupByClient(5, 6, 1, 2)))).toThrow(/time goes backwards/)
})

it('in the order of time, operations of different processes that meet at one time overlap', () => {
  expect(listPositions(groupByClient(1, 5, 5, 6), 'time')).toEqual(['read 0 2', 'write 1 3'])
  expect(listPositions(groupByClient(5, 5, 5, 5), 'time')).toEqual(['read 0 2', 'write 1 3'])
})

it('operations of one process that meet at one time keep their order', () => {
  const text = groupByClient(5, 5, 5, 5).replaceAll('"process":1', '"process":0')
  expect(listPositions(text, 'time')).toEqual(['read 0 1', 'write 2 3'])
})

it('only a time at which several processes continue has a relaxed order', () => {
  const createProcess = (process: number, time: number) =>
    groupByClient(1, time, time, 9).replace(/"process":\d/g, `"process":${process}`)
  const relax = (...times: number[]) => {
    const text = times.map((time, process) => createProcess(process, time)).join('\n')
    return relaxedHistories.get(readHistory(text, { order: 'time' }))?.()
  }
  expect(relax(4, 5)).toBeUndefined()
  expect(
    relax(4, 5, 5)!.map(({ process, invoked, returned }) => `${process}: ${invoked} ${returned}`),
  ).toEqual(['0: 0 3', '1: 1 7', '2: 2 8', '0: 4 9', '1: 5 10', '2: 6 11'])
})
