// The thread that owns one real server, which ends with it. It serves the clients of `setup`, even
// while the main thread waits for a migration tool, and then watches for commands that never end.

import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, chownSync, existsSync, mkdirSync, mkdtempSync, statSync } from 'node:fs'
import { connect, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parentPort, workerData } from 'node:worker_threads'
import { startCleaner } from '../../platform/processes/cleaner.ts'
import { createHost, type ServerType } from './driver.ts'
import { type RunningServer, readTimeoutSeconds, type ServerOptions } from './message-stream.ts'
import { postgresType } from './postgres/postgres-driver.ts'
import { redisType } from './redis/redis-driver.ts'

// Starts an installed server in a private folder. A shell owns the server: when the pipe from this
// thread closes, for any reason including SIGKILL, the shell ends the server and removes the folder.

/** Leaves room for a socket's name, whose whole path has at most 103 bytes. */
const parentLengthMax = 60
const connectRetryMs = 10

/** Returns the folder and the version of the first installation that is new enough. */
function findInstallation(
  { name, file, majorVersionMin, listFolders, installCommands }: ServerType,
  bin: string | undefined,
) {
  const candidates =
    bin === undefined ? [...(process.env.PATH ?? '').split(':'), ...listFolders()] : [bin]
  let tooOld = ''
  for (const folder of candidates.map((candidate) => resolve(candidate))) {
    if (!existsSync(join(folder, file))) continue
    const output = execFileSync(join(folder, file), ['--version'], { encoding: 'utf8' })
    const number = /\d+[.\w]*/.exec(output)?.[0] ?? '0'
    if (Number.parseInt(number, 10) >= majorVersionMin)
      return { bin: folder, version: `${name} ${number}` }
    tooOld = ` The one in ${folder} is ${number}.`
  }
  throw new Error(
    `${name} ${majorVersionMin} or later ${bin === undefined ? 'is not installed' : `is not in ${bin}`}.${tooOld} Install it with ${installCommands}, or set the option bin to the folder that contains ${file}.`,
  )
}

const isRoot = process.getuid?.() === 0

/** PostgreSQL refuses to run as root. */
function findUser() {
  const readId = (flag: string) => Number(execFileSync('id', [flag, 'nobody'])) | 0
  return isRoot ? { uid: readId('-u'), gid: readId('-g') } : undefined
}

/** Whether all users have some permissions in a folder, and can reach it. */
function isOpenToAll(folder: string, bits = 0o1): boolean {
  return (statSync(folder).mode & bits) === bits && (folder === '/' || isOpenToAll(dirname(folder)))
}

/** Resolves once the server listens. */
async function startServer(type: ServerType, options: ServerOptions): Promise<RunningServer> {
  const { bin, version } = findInstallation(type, options.bin)
  const user = findUser()
  const temporary = resolve(tmpdir())
  const isUsable = temporary.length <= parentLengthMax && (!isRoot || isOpenToAll(temporary, 0o3))
  const folder = mkdtempSync(join(isUsable ? temporary : '/tmp', 'lightcone-'))
  if (user !== undefined) chownSync(folder, user.uid, user.gid)
  // The signal is repeated, because a server that is still starting ignores it. The server cannot
  // shut down until the processes in the file `stopped` have been resumed.
  const script = `{ ${type.shellCommand}; } >&2 &
    exec 2>/dev/null; trap '' HUP INT TERM; read _
    while kill -${type.signal} $!; do kill -CONT $(cat stopped); sleep 0.05; done
    rm -rf "$1"`
  const { child } = startCleaner('/bin/sh', ['-c', script, bin, folder, options.locale ?? 'C'], {
    ...user,
    cwd: folder,
    env: { PATH: '/usr/bin:/bin', LC_ALL: 'C' },
    stdio: ['lifeline', 'ignore', 'pipe'],
  })
  const stderr = child.stderr!
  let output = ''
  stderr.on('data', (data) => (output = `${output}${data}`.slice(-2_000)))
  for (; !stderr.closed; await sleep(connectRetryMs)) {
    const socket = connect(join(folder, type.socketName))
    const isListening = await once(socket, 'connect').catch(() => false)
    socket.destroy()
    if (isListening)
      return { options, version, folder, readCounter: new Int32Array(new SharedArrayBuffer(4)) }
  }
  const note = isRoot ? ' It runs as the user nobody, who must be able to execute it.' : ''
  throw new Error(`The server has exited.${note} Its output:\n${output.trim()}`)
}

const type = workerData.kind === 'postgres' ? postgresType : redisType
const server = await startServer(type, workerData.options)
const clients = new Map<string, Socket>()
const driver = type.createDriver(server, {
  ...createHost(),
  isSetup: true,
  send: (connection, bytes) => clients.get(connection)!.write(bytes, 'latin1'),
  close: (connection) => clients.get(connection)!.end(),
})

// The clients of `setup` go through a driver too, so that their SQL is rewritten.
const listener = createServer((socket) => {
  const connection = `setup#${clients.size + 1}`
  clients.set(connection, socket)
  socket
    .setEncoding('latin1')
    .on('data', (bytes: string) => listener.listening && driver.receive(connection, bytes))
    .on('close', () => listener.listening && driver.disconnect(connection))
    .on('error', () => {})
})
const setupFolder = `${server.folder}/setup`
mkdirSync(setupFolder)
// The server's user removes it. Only that user can enter its parent.
chmodSync(setupFolder, 0o777)
await once(listener.listen(`${setupFolder}/${type.socketName}`), 'listening')
parentPort!.postMessage(server)

const [sql] = await once(parentPort!, 'message')
// Clients that are still open stay connected, so that an idle pool reports no error.
listener.close()
driver.finishSetup(sql)
parentPort!.postMessage(null)

const { readCounter } = server
let lastCount = 0
setInterval(() => {
  if (readCounter[0] === lastCount && lastCount % 2 === 1) {
    readCounter[0] = -(2 ** 31)
    process.exit()
  }
  lastCount = readCounter[0]!
}, 1_000 * readTimeoutSeconds)
