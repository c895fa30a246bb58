/**
 * The handler for messages that a node ignores on purpose. The model checker skips them, as it does
 * unhandled messages.
 */
export function ignore(): void {}
