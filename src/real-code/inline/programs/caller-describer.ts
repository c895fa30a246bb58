import type { AnyMessage } from '../../../simulator/node/context.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import type { CallActivity } from '../../shared/fakes/boundary.ts'
import { formatContents, NodeDescriber } from '../report/node-describer.ts'
import type { CapturedStack } from '../stack-frames.ts'

/** Passes what fakes report about a calling process to the describer of that program. */
export class CallerDescriber extends NodeDescriber {
  private readonly name: string
  private readonly activity: CallActivity

  constructor(instance: NodeInstance, activity: CallActivity) {
    super(instance)
    this.name = instance.id
    this.activity = activity
    activity.locateSend = () => this.sendOrigin && this.locateSend()
  }

  override setEventCause(text: string | null, origin: CapturedStack | null): void {
    if (text !== null) this.activity.noteCause(text.replace(`${this.name} `, ''), origin)
  }

  override addSend(verb: string, recipient: string, message: AnyMessage): void {
    this.activity.noteSend(`${verb} ${recipient}: ${formatContents(message)}`, this.sendOrigin)
  }

  override addEffect(text: string): void {
    this.activity.noteEffect(text)
  }

  override markAsAnomaly(): void {
    this.activity.noteAnomaly()
  }

  /** Every event of a program is routine unless something happens in it. */
  override markAsWakeUp(): void {}
}
