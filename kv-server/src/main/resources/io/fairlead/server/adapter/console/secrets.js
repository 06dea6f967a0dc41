// Finds passwords and other secrets in a document, to keep them off a shared screen. This is no access control.

export const MASK = '••••••••';

const NAME = '(?:password|passwd|passphrase|pwd|secret|token|credential|(?:api|access|private|secret|signing|encrypt(?:ion)?)[-_.]?key)s?';

/** A quoted value, the text of an XML element, a parameter of a URL, or the rest of the line. */
const SECRET = new RegExp([
  `${NAME}["']?[ \\t]*[:=][ \\t]*(?:"((?:[^"\\\\]|\\\\.)*)"|'([^']*)')`,
  `<[\\w.-]{0,64}${NAME}>([^<]+)`,
  `[?&;][\\w.-]{0,64}${NAME}=([^&;\\s"']+)`,
  `${NAME}["']?[ \\t]*[:=][ \\t]*(\\S.*)`,
  '://[^\\s:/@]{0,128}:([^\\s/@]{1,256})@',
].join('|'), 'dgi');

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
    } else if (indent >= 0) {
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
  return ranges.map(([from], i) => text.slice(ranges[i - 1]?.[1] ?? 0, from) + MASK).join('') + text.slice(ranges.at(-1)?.[1] ?? 0);
}
