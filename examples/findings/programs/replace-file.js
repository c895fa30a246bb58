import assert from 'node:assert'
import { readFile, rename, writeFile } from 'node:fs/promises'
import * as atomically from 'atomically'

async function replaceByHand(path, data) {
  await writeFile(`${path}.tmp`, data, { flush: true })
  await rename(`${path}.tmp`, path)
}

const replace = process.env.IS_BY_HAND ? replaceByHand : atomically.writeFile
const expected = await replace('settings', 'new settings').then(
  () => 'new settings',
  () => 'old settings',
)
assert.equal(await readFile('settings', 'utf8'), expected, 'The file is truncated.')
// A program that has exited would be restarted at the end of a disk fault.
setInterval(() => {}, 60_000)
