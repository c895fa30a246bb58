import { createServer } from 'node:http'
import { always, defineNode, explain, explanationText, ms, planOf, scenario } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { abbreviateWithRawKeys } from '../../../src/simulator/trace/abbreviate.ts'
import { describeBytes, quoteBinary } from '../../../src/simulator/trace/binary-text.ts'
import { formatTcpData } from '../../../src/simulator/trace/packet-text.ts'
import { summarizeTest } from '../../failures/explain/inline-summary.ts'
import { unwrap } from '../../failures/explain/unwrap.ts'
import { inlineProgram } from '../../real-code/programs/inline-programs.ts'

/** Bytes from 0x80 on, none of which is text. */
const createBytes = (length: number) =>
  Buffer.from(Array.from({ length }, (_, at) => 0x80 + (at % 64)))

async function summarize(body: (sim: Sim) => Promise<unknown>): Promise<string> {
  return summarizeTest(async (sim) => {
    await body(sim)
    await sim.sleep(ms(50))
    expect.fail()
  })
}

const routes: Record<string, (bytes: Buffer) => Promise<string>> = {
  'a message': (bytes) =>
    summarize(async (sim) => {
      sim.node('a', (node) => node.onMessage(() => {}))
      sim.node('b', (node) => node.send('a', { bytes, padding: 'x'.repeat(300) }))
    }),
  'a call of a fake': (bytes) => summarize((sim) => sim.fake('db', { async put(_) {} }).put(bytes)),
  'the state of a node': (bytes) =>
    summarize(async (sim) => {
      const node = sim.node('a', () => ({ page: Buffer.alloc(bytes.length) }))
      await node.run((value) => value.page.set(bytes))
    }),
  'an HTTP body': (body) =>
    summarize(async (sim) => {
      sim.node('a', () => createServer((_, reply) => reply.end()).listen(80))
      await sim.sleep(ms(10))
      await fetch('http://a/', { method: 'PUT', body })
    }),
  'a file'(bytes) {
    const app = inlineProgram(`fs.writeFileSync('f', Buffer.from([${bytes.join()}]))`)
    return summarize(async (sim) => sim.node('a', app))
  },
  'a Redis command': async (bytes) =>
    formatTcpData(`*2\r\n$3\r\nGET\r\n$${bytes.length}\r\n${bytes.toString('latin1')}\r\n`, 240),
  async 'a handler'(bytes) {
    const node = defineNode('node', {
      initial: () => ({ page: null }),
      boot: (_state, ctx) => ctx.broadcast({ type: 'page', page: new Uint8Array(bytes) }),
      on: {
        page: (state, { page }) => {
          state.page = page
        },
      },
    })
    const holds = [always('empty', node, (all) => all.every(({ page }) => page === null))]
    const world = scenario({
      title: 'Pages',
      nodes: { a: node(), b: node() },
      holds,
      until: ms(50),
    })
    return unwrap(explanationText(explain(world, planOf(world, 1), 'empty')))
  },
}

describe.each(Object.keys(routes))('binary data in %s', { tags: 'slow' }, (route) => {
  // Long rows are wrapped.
  const print = async (bytes: Buffer) =>
    (await routes[route]!(bytes)).replace(/\s/g, '').replaceAll('\\x', '')

  it('is printed whole up to 64 bytes', async () => {
    expect(await print(createBytes(64))).toContain(createBytes(64).toString('hex'))
  })

  it('has both ends, its length and a checksum if it is longer', async () => {
    const bytes = createBytes(65)
    const ends = `${bytes.toString('hex', 0, 16)}…${bytes.toString('hex', 49)}`
    const size = /65 bytes, checksum \w{8}/.exec(describeBytes(bytes))![0]
    expect(await print(bytes)).toMatch(new RegExp(`${ends}.{1,2}${size.replaceAll(' ', '')}`))
  })
})

it('data that differs only in its middle does not look equal', () => {
  const changed = createBytes(200).fill(0, 100, 101)
  expect(describeBytes(changed)).not.toBe(describeBytes(createBytes(200)))
})

it('text in a binary frame gets the room of text', () => {
  const json = JSON.stringify({ entries: Array(20).fill('entry') })
  expect(quoteBinary(`\0\0\0\x01${json}`, 240)).toBe(`'\\x00\\x00\\x00\\x01${json}'`)
  expect(quoteBinary(`\0\0\0\x01${json}`, 100)).toMatch(/entries.*….*\(177 bytes, checksum/)
})

it('without a limit, as in the search for credentials, all data is whole', () => {
  const padding = createBytes(200).toString('latin1')
  expect(formatTcpData(`${padding}password=abc${padding}`, Infinity)).toContain('password=abc')
})

it('text that enters a hash keeps its form', () => {
  const value = [new Uint8Array(3), `<hex ${'0'.repeat(60)}>`]
  expect(value.map((each) => abbreviateWithRawKeys(each, 40))).toEqual([
    '<3 bytes>',
    `"<hex ${'0'.repeat(15)}…${'0'.repeat(19)}>"`,
  ])
})
