// `node:child_process`. A probe for an optional tool, such as `npm -v` or `git rev-parse`, fails as
// in a container without other programs.

import { createFileError } from '../../shared/system-error.ts'
import { currentProcess } from '../emulated-process.ts'
import { withHandleRef } from '../loop/handle-ref.ts'
import { nextTick } from '../loop/jobs.ts'
import type { Callback } from './callbacks.ts'
import { EventEmitter } from './events.ts'
import { stream } from './streams.ts'

export const USE_NODES_ADVICE = 'make each process a node of the scenario'

const NODE_COMMAND = /^(\S*\/)?node\b/

/** Returns the error of a command that was not found, or ends the run. */
function failCommand(functionName: string, command: string): NodeJS.ErrnoException {
  const owner = currentProcess()
  const feature = `child_process.${functionName}`
  // Node.js itself cannot be missing.
  if (NODE_COMMAND.test(command)) owner.refuseApi(feature, USE_NODES_ADVICE)
  if (!owner.isProbing)
    owner.abortUnsupported(
      feature,
      `${USE_NODES_ADVICE}; if '${command}' is optional, let a package run it before the first connection`,
    )
  const syscall = `${functionName.endsWith('Sync') ? 'spawnSync' : 'spawn'} ${command}`
  const error = createFileError('ENOENT', syscall, command)
  error.message = `${syscall} ENOENT`
  owner.gaps.noteProbe(error, `${feature}('${command}')`, USE_NODES_ADVICE)
  return error
}

class FailedChildProcess extends withHandleRef(EventEmitter) {
  readonly stdin = new stream.PassThrough().resume()
  readonly stdout = new stream.PassThrough().end()
  readonly stderr = new stream.PassThrough().end()
  readonly stdio = [this.stdin, this.stdout, this.stderr]
  readonly signalCode = null
  exitCode: number | null = null

  constructor(error: NodeJS.ErrnoException) {
    super()
    nextTick(() => {
      this.exitCode = error.errno!
      this.emit('error', error)
      this.emit('close', this.exitCode, null)
    })
  }

  kill(): boolean {
    return false
  }
}

function createExec(functionName: string): object {
  return function exec(command: string, ...rest: unknown[]): object {
    const callback = rest.find((arg): arg is Callback => typeof arg === 'function')
    const error = Object.assign(failCommand(functionName, command), { stdout: '', stderr: '' })
    return new FailedChildProcess(error).on('error', () => callback?.(error, '', ''))
  }
}

export const childProcess = {
  exec: createExec('exec'),
  execFile: createExec('execFile'),
  spawn: (command: string): object => new FailedChildProcess(failCommand('spawn', command)),
  execSync(command: string): never {
    throw failCommand('execSync', command)
  },
  execFileSync(command: string): never {
    throw failCommand('execFileSync', command)
  },
  spawnSync: (command: string): object => ({
    error: failCommand('spawnSync', command),
    pid: 0,
    status: null,
    signal: null,
    output: null,
    stdout: null,
    stderr: null,
  }),
}
