// Runs command lines sequentially in one process that has the engine loaded. The main module is
// re-evaluated for each command, and a command has ended when the event loop is empty.
import { createRequire } from 'node:module'
import { Readable } from 'node:stream'
import { pathToFileURL } from 'node:url'

const main = process.argv[2]
const start = process.cwd()
const environment = { ...process.env }
const { cache } = createRequire(import.meta.url)
let count = 0
let isRunning = false
let files = ''

process.on('message', ({ args, input, home, folder, env }) => {
  isRunning = true
  files = home
  process.chdir(folder)
  // Worker threads copy the real variables, and would not see a new object.
  for (const name of Object.keys(process.env)) delete process.env[name]
  Object.assign(process.env, environment, env)
  process.argv = [process.execPath, main, ...args]
  process.exitCode = undefined
  const stdin = Readable.from([Buffer.from(input)], { objectMode: false })
  Object.defineProperty(process, 'stdin', { value: stdin, configurable: true })
  // The IPC channel must not keep the event loop alive.
  process.channel?.unref()
  import(`${pathToFileURL(main)}?${count++}`).then(() => {
    process.exitCode ??= 0
  })
})

process.on('beforeExit', () => {
  if (!isRunning) return
  isRunning = false
  // Node.js exits with 13 if the event loop empties during a top-level await.
  const end = `\0${process.exitCode ?? 13}\0`
  // Windows cannot remove a folder that is a working directory.
  process.chdir(start)
  process.stdout.write(end)
  process.stderr.write(end)
  forget()
  process.channel?.ref()
})

process.on('disconnect', () => process.exit())

/** Resets what a process exit would discard: listeners and cached user modules. */
function forget() {
  for (const event of ['SIGINT', 'SIGTERM', 'uncaughtExceptionMonitor'])
    process.removeAllListeners(event)
  for (const stream of [process.stdout, process.stderr]) stream.removeAllListeners('error')
  for (const path of Object.keys(cache)) if (path.startsWith(files)) delete cache[path]
}
