import { hashText } from '../../kernel/text-hash.ts'

/** A message type, with its running counts and the hash of its name. */
export class MessageType {
  sent = 0
  delivered = 0
  dropped = 0
  duplicated = 0
  readonly name: string
  readonly hash: number
  /** Its index in the run's list of types. */
  readonly number: number
  /** The node kind that first sent it; `''` if the simulator did. */
  readonly senderKind: string

  constructor(name: string, number: number, senderKind: string) {
    this.name = name
    this.senderKind = senderKind
    this.hash = hashText(name)
    this.number = number
  }
}

/** The message types of a run, in order of first use. */
export class MessageTypes {
  readonly all: MessageType[] = []
  private readonly byName = new Map<string, MessageType>()

  find(name: unknown): MessageType | undefined {
    return this.byName.get(name as string)
  }

  add(name: string, senderKind = ''): MessageType {
    const type = new MessageType(name, this.all.length, senderKind)
    this.byName.set(name, type)
    this.all.push(type)
    return type
  }
}
