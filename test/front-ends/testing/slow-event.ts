// A test whose event lasts until its stall notice has been printed.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'

/**
 * One line of code that waits while the file `blocked` exists, and throws if it has seen the probe.
 * It polls with `realpathSync.native`, which a node may call without counting as progress.
 * The loop calls no function of its own, so the notice has the same frames wherever it interrupts.
 */
export const slowWork = `
  const { native } = process.getBuiltinModule('node:fs').realpathSync
  const { prepareStackTrace } = Error
  let isSeen = false
  Error.prepareStackTrace = (error) => { isSeen ||= error.code !== 'ENOENT' }
  'own match'.match(/(own)/)
  const cell = new Int32Array(new SharedArrayBuffer(4))
  try { while (native('blocked')) Atomics.wait(cell, 0, 0, 20) } catch (error) {
    if (error.code !== 'ENOENT') throw error }
  isSeen ||= RegExp.$1 !== 'own'
  Error.prepareStackTrace = prepareStackTrace
  if (isSeen) throw new Error('The run has seen the probe.')`
  .trim()
  .replaceAll('\n', ';')

/** Runs Node.js on a test with `slowWork`, which it releases at the first notice. */
export async function runSlowTest(
  cwd: string,
  args: readonly string[],
): Promise<{ code: number; output: string }> {
  const marker = join(cwd, 'blocked')
  writeFileSync(marker, '')
  const child = spawn(process.execPath, args, { cwd })
  onTestFinished(() => {
    rmSync(marker, { force: true })
    child.kill()
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (text) => {
      output += text
      if (output.includes('no progress')) rmSync(marker, { force: true })
    })
  const [code] = await once(child, 'close')
  return { code, output }
}
