// Finds passwords and other secrets in a document, to keep them off a shared screen. This is no access control.

export const CIPHER = '{cipher}';

/** What is shown instead of a secret. An encrypted one keeps its prefix, so that a clear one never looks the same. */
export const maskOf = (secret) => `${secret.startsWith(CIPHER) ? CIPHER : ''}••••••••`;

/** The same names as in the server's SecretMask. */
const NAME = '(?:password|passwd|passphrase|(?<![a-z])pass|pwd|secret|token|credential|authorization'
  + '|(?:api|app|access|account|private|secret|signing|master|encrypt(?:ion)?)[-_.]?key)s?(?:[-_.]?(?:\\d{1,3}|value|hash|base)|\\[\\d{1,3}])?';

/** A quoted value, the text of an XML element, a parameter of a URL, the rest of the line, or any encrypted value. */
const SECRET = new RegExp([
  `${NAME}["']?[ \\t]*[:=][ \\t]*(?:"((?:[^"\\\\]|\\\\.)*)"|'((?:[^']|'')*)')`,
  `<[\\w.-]{0,64}${NAME}>([^<]+)`,
  `${NAME}"[ ,]+"?value"?[ :=]+"((?:[^"\\\\]|\\\\.)*)`,
  `[?&;][\\w.-]{0,64}${NAME}=([^&;\\s"']+)`,
  `${NAME}["']?[ \\t]*[:=][ \\t]*(\\S.*)`,
  '://[^\\s:/@]{0,128}:([^\\s/@]{1,256})@',
  '\\w:([^\\s:]{1,256})@tcp\\(',
  '(\\{cipher}[^\\s"\'<]+)',
].join('|'), 'dgi');

/** A line that a merge has inserted. It does not end a secret of several lines. */
export const CONFLICT_MARKER = /^(<{7} |={7}$|>{7} )/m;

const STARTS_BLOCK = /^[|>][-+\d]*\s*$/;

/** The secrets in a text, as pairs of offsets. None spans two lines. */
export function secretsIn(text) {
  const ranges = [];
  let offset = 0;
  let blockIndent = Infinity;
  for (const line of text.split('\n')) {
    const indent = line.search(/\S/);
    if (indent > blockIndent) {
      ranges.push([offset + indent, offset + line.length]);
    } else if (indent >= 0 && !CONFLICT_MARKER.test(line)) {
      blockIndent = Infinity;
      for (const match of line.matchAll(SECRET)) {
        const [from, to] = match.indices.slice(1).find(Boolean);
        if (STARTS_BLOCK.test(line.slice(from, to))) {
          blockIndent = indent; // The value of YAML's "key: |" is in the following lines.
        } else if (to > from) {
          ranges.push([offset + from, offset + to]);
        }
      }
    }
    offset += line.length + 1;
  }
  return ranges;
}

export function masked(text) {
  const ranges = secretsIn(text);
  return ranges.map(([from, to], i) => text.slice(ranges[i - 1]?.[1] ?? 0, from) + maskOf(text.slice(from, to))).join('') + text.slice(ranges.at(-1)?.[1] ?? 0);
}
