import { execFileSync } from 'node:child_process'
import { resolve } from 'node:path'
import { minutes, scenario } from 'lightcone'
import { program } from 'lightcone/host'
import { expect, test } from 'vitest'
import { runOnce } from '../../inline/run-once.ts'
import { emptyFolder, runAndGetOutput } from '../../programs/inline-programs.ts'
import { probeAddressForms } from '../../programs/sockets/address-forms.mjs'

test('listen and connect read their arguments as Node does', { tags: 'posix' }, async () => {
  const path = resolve('test/real-code/programs/sockets/print-address-forms.mjs')
  const output = execFileSync(process.execPath, [path], { cwd: emptyFolder(), encoding: 'utf8' })
  const real = output.trimEnd().split('\n')
  const subject = scenario({ title: 'Forms', nodes: { n1: program(path) }, until: minutes(1) })
  expect(runAndGetOutput(subject, 1)).toEqual(real)
  await runOnce(async () => expect(await probeAddressForms('app.sock')).toEqual(real))
})
