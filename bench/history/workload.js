export const wait = (millis) => new Promise((resolve) => setTimeout(resolve, millis))

export const ignore = () => {}

/** Calls `step` a few times, with a pause after each. */
export async function repeat(count, step) {
  for (let index = 0; index < count; index++) {
    await step(index)
    await wait(200)
  }
}

/** Waits until `isDone` returns true, for `millis` at most. */
export async function within(millis, isDone) {
  for (const end = Date.now() + millis; Date.now() < end && !isDone();) await wait(500)
}
