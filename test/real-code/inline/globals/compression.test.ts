import http from 'node:http'
import { promisify } from 'node:util'
import zlib from 'node:zlib'
import { seconds } from 'lightcone'
import { expect, it } from 'vitest'
import { runOnce } from '../run-once.ts'

/** Longer than zlib's output buffer. */
const text = Array.from({ length: 10_000 }, (_, index) => index).join()

it.for([
  ['gzip', zlib.createGzip],
  ['deflate', zlib.createDeflate],
  ['br', zlib.createBrotliCompress],
] as const)('fetch decodes a response in %s', { tags: 'slow' }, ([encoding, compress]) =>
  runOnce(async (sim) => {
    const respond: http.RequestListener = (_, response) =>
      compress().end(text).pipe(response.setHeader('content-encoding', encoding))
    sim.node('api', () => http.createServer(respond).listen(80))
    expect(await (await fetch('http://api')).text()).toBe(text)
  }),
)

it('corrupt data gives the same error as outside a run', async () => {
  const body = () =>
    expect(promisify(zlib.gunzip)('corrupt')).rejects.toMatchObject({ code: 'Z_DATA_ERROR' })
  await body()
  await runOnce(body)
})

it('an entry of a ZIP file has the virtual time by default', () =>
  runOnce(async (sim) => {
    await sim.sleep(seconds(3))
    const data = Buffer.from(text)
    const archive = new zlib.ZipBuffer(Buffer.concat([...zlib.createZipArchiveSync([])]))
    for (const entry of [zlib.ZipEntry.createSync('a', data), await archive.add('a', data)])
      expect(entry.modified.toISOString()).toBe('2025-01-01T00:00:02.000Z')
    const modified = new Date('2020-01-01')
    expect(zlib.ZipEntry.createSync('a', data, { modified }).modified).toEqual(modified)
  }))
