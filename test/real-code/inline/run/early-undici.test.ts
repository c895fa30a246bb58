import { spawnSync } from 'node:child_process'
import { pathToFileURL } from 'node:url'
import { describe, expect, it } from 'vitest'
import { builtPackage } from '../../../front-ends/cli/built-package.ts'
import { writeTempFile } from '../../programs/inline-programs.ts'

/** Runs a body against a server that returns the body of a request, or the first frame of a WebSocket. */
function runScript(body: string, isPreloaded = false) {
  const entry = `${pathToFileURL(builtPackage())}/dist/entries/inline.js`
  const script = `
    import assert from 'node:assert'
    import { createHash } from 'node:crypto'
    import { once } from 'node:events'
    import http from 'node:http'
    import { simulated } from '${entry}'
    function upgrade({ headers }, socket) {
      const key = headers['sec-websocket-key'] + '258EAFA5-E914-47DA-95CA-C5AB0DC85B11'
      const proof = createHash('sha1').update(key).digest('base64')
      socket.write('HTTP/1.1 101 OK\\r\\nUpgrade: websocket\\r\\nConnection: upgrade\\r\\n')
      socket.write('Sec-WebSocket-Accept: ' + proof + '\\r\\n\\r\\n')
      socket.once('data', (bytes) => socket.write(Buffer.from([0x82, 7, ...bytes.subarray(0, 7)])))
    }
    await simulated({ seeds: 2, corpus: false }, async (sim) => {
      sim.node('server', () =>
        http.createServer((request, response) => request.pipe(response)).on('upgrade', upgrade).listen(80))
      ${body}
    })`
  const flags = isPreloaded ? ['--import', entry] : []
  return spawnSync(process.execPath, [...flags, writeTempFile(script, 'test.mjs')], {
    encoding: 'utf8',
  })
}

describe('in a script that imports node:http', { tags: 'slow' }, () => {
  it('WebSocket works, and no real random mask reaches the server', () => {
    const { status, stderr } = runScript(`
      const socket = Object.assign(new WebSocket('ws://server'), { binaryType: 'arraybuffer' })
      await once(socket, 'open')
      // Enough to refill the pool of masks in each run.
      for (let count = 0; count < 2_100; count++) socket.send('a')
      const [{ data }] = await once(socket, 'message')
      assert.deepEqual([...new Uint8Array(data)], [0x81, 0x81, 0, 0, 0, 0, 97])`)
    expect(status, stderr).toBe(0)
  })

  it('a FormData body works by following the advice', () => {
    const body = `
      const response = await fetch('http://server', { method: 'POST', body: new FormData() })
      assert.match(await response.text(), /formdata/)`
    expect(runScript(body).stderr).toContain('--import lightcone/inline')
    const { status, stderr } = runScript(body, true)
    expect(status, stderr).toBe(0)
  })
})
