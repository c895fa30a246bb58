import { readdirSync } from 'node:fs'
import net from 'node:net'
import { join } from 'node:path'
import v8 from 'node:v8'
import { expect, it } from 'vitest'
import { emptyFolder } from '../../programs/inline-programs.ts'
import { runInlineScript } from '../inline-script.ts'
import { runOnce } from '../run-once.ts'

it.for<[string, (path: string) => unknown]>([
  ['net.BoundSocket', (path) => new net.BoundSocket({ path })],
  ['process.report.writeReport', (path) => process.report.writeReport(path)],
  ['v8.writeHeapSnapshot', (path) => v8.writeHeapSnapshot(path)],
  ['v8.startCpuProfile', () => v8.startCpuProfile().stop()],
  ['ffi.DynamicLibrary', () => process.getBuiltinModule('node:ffi').dlopen(null, {})],
])('%s is refused by name, and creates no file', async ([name, use]) => {
  const folder = emptyFolder()
  await expect(runOnce(() => use(join(folder, 'file')))).rejects.toThrow(name)
  expect(readdirSync(folder)).toEqual([])
})

it('a run cannot replace the process by one that succeeds', { tags: ['slow', 'posix'] }, () => {
  const { status, stderr } = runInlineScript("process.execve(process.execPath, ['node', '-v'])", {})
  expect(stderr).toContain('called process.execve')
  expect(status).toBe(1)
})

it('a run cannot bind a UDP socket from outside it', { tags: 'slow' }, () => {
  const before =
    "import dgram from 'node:dgram'; globalThis.socket = dgram.createSocket('udp4').unref()"
  const { stderr } = runInlineScript("socket.bindSync({ address: '127.0.0.1' })", { before })
  expect(stderr).toContain('called dgram.Socket.bindSync')
})
