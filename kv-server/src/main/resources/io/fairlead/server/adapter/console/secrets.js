// Finds passwords and other secrets in a document, to keep them off a shared screen. This is no access control.

export const CIPHER = '{cipher}';

/** What is shown instead of a secret. An encrypted one keeps its prefix, so that a clear one never looks the same. */
export const maskOf = (secret) => `${secret.startsWith(CIPHER) ? CIPHER : ''}••••••••`;

/** The same names as in the server's SecretMask. */
const NAME = '(?:password|passwd|passphrase|(?<![a-z])pass|pwd|secret|token(?!s(?<=max[-_.]?tokens))|credential|authorization'
  + '|(?:api|app|access|account|private|secret|signing|master|encrypt(?:ion)?)[-_.]?key)s?(?:[-_.]?(?:\\d{1,3}|value|hash|base)|\\[\\d{1,3}])?';

/** A quoted value, the text of an XML element, a parameter of a URL, the rest of the line, or any encrypted value. */
const SECRET = new RegExp([
  `${NAME}["']?[ \\t]*[:=][ \\t]*(?:"((?:[^"\\\\]|\\\\.)*)"|'((?:[^']|'')*)')`,
  `<[\\w.-]{0,64}${NAME}>([^<]+)`,
  `${NAME}"[ ,]+"?value"?[ :=]+"((?:[^"\\\\]|\\\\.)*)`,
  `[?&;][\\w.-]{0,64}${NAME}=([^&;\\s"']+)`,
  `${NAME}["']?[ \\t]*[:=][ \\t]*(\\S.*)`,
  `^[ \\t]*[\\w.-]{0,128}${NAME}[ \\t]+([^:=\\s].*)`,
  '://[^\\s:/]{0,128}:(?!\\d+[/,])([^\\s"]{1,256})@',
  ':thin:\\w{1,128}/(\\S{1,256})@',
  'PRIVATE KEY-----(.{8,})',
  '\\w:([^\\s:]{1,256})@tcp\\(',
  '(\\{cipher}[^\\s"\'<]+)',
].join('|'), 'dgi');

/** A line that a merge has inserted. It does not end a secret of several lines. */
export const CONFLICT_MARKER = /^(<{7} |={7}$|>{7} )/m;

const STARTS_BLOCK = /^[|>][-+\d]*\s*$/;

/** Secrets whose name is on an earlier line. The last group of each pattern holds their lines. */
const AFTER_NAME = [
  `${NAME}[ \\t]*[:=].{0,4096}\\\\\\r?\\n((?:.*\\\\\\r?\\n)*.*)`,
  `${NAME}"?[ \\t]*=[ \\t]*("""|''')([^]*?)\\1`,
  `name"?: *["']?[\\w.-]{0,128}${NAME}["', ]*\\r?\\n *"?value"?: (.*)`,
  `^( *)[\\w.-]{0,128}${NAME}: *((?:[\\r\\n]+\\1(?: |- ).*)+)`,
  'BEGIN [A-Z ]{0,32}PRIVATE KEY-----\\r?\\n([^]*?)(?:-----END|(?![^]))',
].map((pattern) => new RegExp(pattern, 'dgim'));

/** The value in a line, without a list marker, a nested key or quotes. */
const VALUE = /^[ \t]*(?:- )?(?:[\w.-]+:(?: +|$))?(["']?)(.*?)\1,?$/dgm;

function secretsAfterName(text) {
  return AFTER_NAME.flatMap((pattern) => [...text.matchAll(pattern)]).flatMap((match) =>
    [...match.at(-1).matchAll(VALUE)]
      .filter((line) => line[2] && !STARTS_BLOCK.test(line[2]) && !CONFLICT_MARKER.test(line[0]))
      .map((line) => line.indices[2].map((index) => match.indices.at(-1)[0] + index)));
}

/** Sorts ranges, and joins those that overlap. */
function joined(ranges) {
  const result = [];
  for (const [from, to] of ranges.sort((a, b) => a[0] - b[0])) {
    const last = result.at(-1);
    if (last && from <= last[1]) {
      last[1] = Math.max(last[1], to);
    } else {
      result.push([from, to]);
    }
  }
  return result;
}

/** A boolean that is a whole value or a field of an inline object, as in the server's SecretMask. */
const BOOLEAN = new RegExp('^(?:- )?["\']?(?:yes|no|on|off)["\']?(?:\\s*$|\\s+(?=#))'
  + '|(?:^|[{,]|(?<=,)) {0,8}(?:- )?(?:["\']?[\\w./*-]{1,128}["\']? ?[:=] {0,8})?["\']?(?:true|false)["\']?(?:\\s*$|\\s+(?=#)|\\s*[,}\\]]+\\s*)', 'dgi');

/** The parts of a range that are not booleans. */
function withoutBooleans(text, [from, to]) {
  const visible = [...text.slice(from, to).matchAll(BOOLEAN)].map(({ indices }) => indices[0].map((index) => from + index));
  return [...visible, [to]].map(([end], i) => [visible[i - 1]?.[1] ?? from, end]).filter(([start, end]) => start < end);
}

/** The secrets in a text, as pairs of offsets. None spans two lines. */
export function secretsIn(text) {
  const ranges = secretsAfterName(text);
  let offset = 0;
  let blockIndent = Infinity;
  let beforeConflict = Infinity;
  for (const line of text.split('\n')) {
    const indent = line.search(/\S/);
    if (line.startsWith('<<<<<<< ')) {
      beforeConflict = blockIndent;
    } else if (line.trimEnd() === '=======') {
      blockIndent = beforeConflict; // Both sides of a conflict continue the lines before it.
    } else if (indent > blockIndent) {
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
  return joined(ranges).flatMap((range) => withoutBooleans(text, range));
}

export function masked(text) {
  const ranges = secretsIn(text);
  return ranges.map(([from, to], i) => text.slice(ranges[i - 1]?.[1] ?? 0, from) + maskOf(text.slice(from, to))).join('') + text.slice(ranges.at(-1)?.[1] ?? 0);
}
