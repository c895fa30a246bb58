// Test runners kill their workers, so no `exit` listener can be relied on to remove a folder or to
// end a server. A cleaner is a process that does so: it waits for the end of a pipe from the thread
// that started it, which the operating system closes however that thread ends. The pipe must be
// anonymous, because macOS never reports the end of a named one to an event loop.

import { type ChildProcess, type IOType, type SpawnOptions, spawn } from 'node:child_process'
import type { Socket } from 'node:net'

interface CleanerOptions extends Pick<SpawnOptions, 'cwd' | 'env' | 'uid' | 'gid'> {
  /** The cleaner's descriptors, of which `'lifeline'` is the pipe whose end it waits for. */
  readonly stdio: readonly (IOType | number | 'lifeline')[]
}

export interface Cleaner {
  readonly child: ChildProcess
  /** Makes it clean up before this thread ends. */
  release(): void
}

/** Starts a cleaner, which does not keep this thread alive. */
export function startCleaner(
  command: string,
  args: readonly string[],
  { stdio, ...options }: CleanerOptions,
): Cleaner {
  const child = spawn(command, args, {
    // A preloaded module or a debugger must not delay or stop it.
    env: { ...process.env, NODE_OPTIONS: '' },
    ...options,
    stdio: stdio.map((type) => (type === 'lifeline' ? 'pipe' : type)),
    // In a process group of its own, it survives a signal to ours.
    detached: true,
    windowsHide: true,
  })
  child.unref()
  // Without free descriptors, there are no pipes.
  const lifeline = child.stdio?.[stdio.indexOf('lifeline')] as Socket | undefined
  lifeline?.on('error', () => {}).unref()
  return { child, release: () => lifeline?.destroy() }
}
