import { type Debugger, type Runtime, Session } from 'node:inspector'
import { activities, runAsActivity } from '../../../simulator/kernel/activity.ts'
import { assert } from '../../../simulator/kernel/errors.ts'

const functionKey = '__lightconeFunction'

/** A session with V8's debugger on this thread. It responds synchronously, and never pauses. */
export class DebugSession {
  /** The scripts that were loaded when the session began. */
  readonly scripts: Debugger.ScriptParsedEventDataType[] = []
  private readonly session = new Session()

  constructor() {
    this.session.connect()
    this.session.on('Debugger.scriptParsed', ({ params }) => this.scripts.push(params))
    this.post('Debugger.enable', { maxScriptsCacheSize: 0 })
    this.session.removeAllListeners()
    this.post('Debugger.setSkipAllPauses', { skip: true })
  }

  post<Reply>(method: string, parameters: object): Reply {
    const reply = this.tryPost<Reply>(method, parameters)
    assert(reply !== undefined, `the inspector accepts ${method}`)
    return reply
  }

  /** Returns `undefined` if V8 refuses the command. */
  tryPost<Reply>(method: string, parameters: object): Reply | undefined {
    let result: Reply | undefined
    // The breakpoints of one event can take seconds to set, which is no stall of the user's code.
    runAsActivity(activities.internal, () =>
      this.session.post(method, parameters, (error, reply) => {
        if (error === null) result = reply as Reply
      }),
    )
    return result
  }

  /** Makes V8 evaluate a condition at each call of a function. */
  watchCalls(target: object, condition: string): void {
    Reflect.set(globalThis, functionKey, target)
    const { result } = this.post<Runtime.EvaluateReturnType>('Runtime.evaluate', {
      expression: functionKey,
    })
    Reflect.deleteProperty(globalThis, functionKey)
    this.post('Debugger.setBreakpointOnFunctionCall', { objectId: result.objectId, condition })
  }

  /** Also removes the session's breakpoints. */
  close(): void {
    this.session.disconnect()
  }
}
