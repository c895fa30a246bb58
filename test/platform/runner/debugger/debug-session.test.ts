import { expect, onTestFinished, test } from 'vitest'
import { DebugSession } from '../../../../src/platform/runner/debugger/debug-session.ts'
import {
  activities,
  activityLayout,
  publishActivity,
  runAsActivity,
} from '../../../../src/simulator/kernel/activity.ts'

test("a command during an event does not count as the user's time", { tags: 'slow' }, () => {
  const status = new Int32Array(activityLayout.length)
  const previous = publishActivity(status)
  const session = new DebugSession()
  Reflect.set(globalThis, 'publishedStatus', status)
  onTestFinished(() => {
    Reflect.deleteProperty(globalThis, 'publishedStatus')
    session.close()
    publishActivity(previous)
  })
  runAsActivity(activities.events, () => {
    const expression = `publishedStatus[${activityLayout.activityIndex}]`
    expect(session.post('Runtime.evaluate', { expression }).result.value).toBe(activities.internal)
    expect(status[activityLayout.activityIndex]).toBe(activities.events)
  })
})
