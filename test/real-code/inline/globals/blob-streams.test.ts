import http from 'node:http'
import { text } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { runOnce } from '../run-once.ts'

it.for([[['ab', '', 'c']], [[]]])('a node reads a blob of %j as a stream', ([parts]) =>
  runOnce(async () => {
    const blob = new Blob(parts)
    expect(await text(blob.stream())).toBe(parts!.join(''))
    const reader = blob.stream().getReader({ mode: 'byob' })
    for (const letter of parts!.join(''))
      expect((await reader.read(new Uint8Array(1))).value).toEqual(
        Uint8Array.from(Buffer.from(letter)),
      )
    expect((await reader.read(new Uint8Array(1))).done).toBe(true)
    expect((await Array.fromAsync(blob.textStream())).join('')).toBe(parts!.join(''))
  }),
)

it('fetch sends a blob', { tags: 'slow' }, () =>
  runOnce(async (sim) => {
    sim.node('echo', () =>
      http.createServer((request, response) => request.pipe(response)).listen(80),
    )
    const response = await fetch('http://echo', { method: 'POST', body: new Blob(['a', 'b']) })
    expect(await response.text()).toBe('ab')
  }),
)
