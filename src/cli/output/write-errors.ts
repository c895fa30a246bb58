import { fstatSync, writeSync } from 'node:fs'

/**
 * Ends the process with the given code, whatever the verdict, if standard output or standard error
 * cannot be written. A closed pipe (`| head`) is not an error and does not change the result.
 */
export function reportWriteErrors(getExitCode: () => number): void {
  // A simulation may replace the functions of `fs`.
  const write = writeSync
  let hasFailed = false
  for (const stream of [process.stdout, process.stderr]) {
    // For a file, Node ignores a short write, which is all that a disk reports as it becomes full.
    if (fstatSync(stream.fd).isFile())
      stream._write = (chunk: Buffer, _, done) => {
        try {
          for (let offset = 0; offset < chunk.length;) offset += write(stream.fd, chunk, offset)
        } catch (error) {
          return done(error as Error)
        }
        done()
      }
    stream.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      if (code === 'EPIPE' || hasFailed) return
      hasFailed = true
      process.on('exit', () => (process.exitCode = getExitCode()))
      if (stream === process.stdout)
        process.stderr.write(
          `Expected to write to standard output, but that failed (${message}).\n`,
        )
    })
  }
}
