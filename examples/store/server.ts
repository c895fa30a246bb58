// A key-value store over HTTP, kept in one file that each write replaces. It does not use
// lightcone. FORGETS=file or FORGETS=directory omits one of its two fsyncs.
import { existsSync, readFileSync } from 'node:fs'
import { open, rename, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'

const { FORGETS, PORT = '8080' } = process.env
let values: Record<string, string> = existsSync('store.json')
  ? JSON.parse(readFileSync('store.json', 'utf8'))
  : {}
let saving = Promise.resolve()

async function save(next: typeof values): Promise<void> {
  await writeFile('store.new', JSON.stringify(next), { flush: FORGETS !== 'file' })
  await rename('store.new', 'store.json')
  const directory = await open('.')
  if (FORGETS !== 'directory') await directory.sync()
  await directory.close()
  values = next
}

createServer(async (request, response) => {
  const key = request.url!
  if (request.method === 'PUT') {
    const value = await text(request).catch(() => null)
    if (value === null) return
    saving = saving.then(() => save({ ...values, [key]: value }))
    await saving
  }
  response.end(values[key] ?? 'null')
}).listen(PORT)
