// Many tests make a simulation fail on purpose. It announces that on stderr, which vitest forwards,
// so a passing run would be full of failures. On a slow machine, simulations also report their
// progress there. This runs in vitest's main process, without tests.

const announcement = /^lightcone: (?:'.*' fails:|simulating|in '.*', .* is at) .*\n(?: {2}.*\n)*/gm

export function setup(): () => void {
  const { write } = process.stderr
  process.stderr.write = (chunk, ...rest: unknown[]) => {
    // Forwarded output is bytes. The reporter writes strings, which may quote a test's output.
    const text = typeof chunk === 'string' ? chunk : String(chunk).replace(announcement, '')
    return Reflect.apply(write, process.stderr, [text, ...rest])
  }
  return () => {
    process.stderr.write = write
  }
}
