/** Matches the comments, strings, templates and regular expressions in JavaScript source text. */
export const commentOrLiteral =
  /\/\/.*|\/\*[\s\S]*?\*\/|(['"])(?:\\.|[^\\\n])*?\1|`(?:\\.|[^\\])*?`|(?<=[(,=:!] ?)\/(?:\\.|[^\\\n])+?\//g
