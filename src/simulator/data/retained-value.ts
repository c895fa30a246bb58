import { clone } from './clone.ts'
import { identical } from './equal.ts'

/** A value as it was when this was created, although its owner may go on to mutate it. */
export class RetainedValue<Value> {
  private readonly original: Value
  readonly copy: Value

  constructor(value: Value) {
    this.original = value
    this.copy = clone(value)
  }

  /** Returns the original while it is unchanged, so that comparisons by identity work. */
  read(): Value {
    return identical(this.original, this.copy) ? this.original : this.copy
  }
}
