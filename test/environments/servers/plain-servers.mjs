// Starts the same servers without the simulator, for comparison.
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, existsSync, mkdtempSync, rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import pg from 'pg'

export const schema = `create table accounts (id int primary key, balance int);
  insert into accounts values (1, 0), (2, 0); create table jobs (name text)`

export async function connect(config) {
  const client = new pg.Client(config).on('error', () => {})
  await client.connect()
  return client
}

function start(command, signal) {
  const folder = mkdtempSync('/tmp/plain-server-')
  const readId = (flag) => Number(execFileSync('id', [flag, 'nobody']))
  const user = process.getuid() === 0 ? { uid: readId('-u'), gid: readId('-g') } : null
  if (user !== null) chownSync(folder, user.uid, user.gid)
  const launch = (flags = '') =>
    spawn('sh', ['-c', `${command} ${flags}`], { ...user, cwd: folder, stdio: 'ignore' })
  let server = launch()
  let exit = once(server, 'exit')
  async function stop() {
    server.kill(signal)
    await exit
    rmSync(folder, { recursive: true })
  }
  /** Shuts the server down in an orderly way, and starts it with further flags. */
  async function restart(flags, whileDown) {
    server.kill('SIGINT')
    await exit
    whileDown?.()
    server = launch(flags)
    exit = once(server, 'exit')
  }
  return { folder, server, stop, restart }
}

export async function startPlainPostgres() {
  const { folder, server, stop, restart } = start(
    `PATH=$PATH:$(ls -d /usr/lib/postgresql/*/bin | tail -1)
    [ -d data ] || initdb -D data -U postgres -A trust -N --locale=C -E UTF8 &&
    exec postgres -D data -k "$PWD" -h '' -F -c deadlock_timeout=1ms -c log_lock_waits=on -c client_min_messages=log`,
    'SIGQUIT',
  )
  const config = { host: folder, port: 5432, user: 'postgres', database: 'postgres' }
  while (server.exitCode === null && !(await connect(config).catch(() => null))) await sleep(50)
  return { config, pid: server.pid, stop, restart }
}

export async function startPlainRedis() {
  const { folder, server, stop, restart } = start(
    "exec redis-server --port 0 --unixsocket socket --save ''",
    'SIGKILL',
  )
  while (server.exitCode === null && !existsSync(`${folder}/socket`)) await sleep(20)
  return { path: `${folder}/socket`, stop, restart }
}
