/** Runs the cases sequentially and prints what each one logged, returned or threw. */
export async function each(cases) {
  for (const [name, body] of Object.entries(cases)) {
    const seen = []
    try {
      seen.push(await body((...what) => void seen.push(what.length === 1 ? what[0] : what)))
    } catch (error) {
      seen.push(`the case threw ${error.stack}`)
    }
    console.log(`${name}: ${JSON.stringify(seen)}`)
  }
}

/** Returns the code or name of the error that a call throws. */
export async function failure(call) {
  try {
    await call()
    return 'nothing'
  } catch (error) {
    return typeof error.code === 'string' ? error.code : error.name
  }
}

/** Waits for an event, ignoring errors. */
export const event = (source, name) => new Promise((resolve) => source.once(name, resolve))

export const host = '127.0.0.1'

/** Starts a server without keeping the program alive, and returns its port. */
export async function listening(server) {
  await event(server.listen(0, host).unref(), 'listening')
  return server.address().port
}
