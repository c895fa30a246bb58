/** Matches a valid method or header name (RFC 9110 §5.6.2). */
export const token = /^[\w!#$%&'*+.^`|~-]+$/
