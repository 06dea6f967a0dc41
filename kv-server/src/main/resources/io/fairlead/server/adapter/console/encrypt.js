// The dialog that encrypts the value at the editor's cursor with the document's key.
import { html, useState } from 'htm/preact';
import { path, request } from './api.js';
import { Check, Dialog, Field } from './parts.js';
import { CIPHER } from './secrets.js';
import { t } from './text.js';

const QUOTED = String.raw`"(?:[^"\\]|\\.)*"|'(?:[^']|'')*'`;

/** The first group is a whole value, which may be empty. Clients decrypt only whole values. */
const VALUES = {
  properties: /^\s*(?![#!])(?:\\.|[^\\=:\s])+(?:\s*[=:]|\s)\s*(.*)$/dg,
  yaml: new RegExp(String.raw`^\s*(?:(?:- +)*(?:${QUOTED}|(?!- )[^\s#'"][^#]*?):|-)(?:\s+|$)(${QUOTED}|(?!#).*?)(?:\s+#.*|\s*)$`, 'dg'),
  other: new RegExp(String.raw`(?<=^\s*|[{,]\s*)(?:${QUOTED}|[\w.-]+)\s*[:=]\s*("""|'''|${QUOTED}|[\w.+-]+(?=\s*(?:[,}#]|$))|$)`, 'dg'),
};

/** Values that continue on other lines, or are no plain text: blocks, collections, anchors and open quotes. */
const UNSUPPORTED = {
  properties: /(?<!\\)(?:\\\\)*\\$/,
  yaml: new RegExp(`^(?!(?:${QUOTED})$)[|>[{&*!'"]`),
  other: /^("""|''')/,
};

const ESCAPES = { t: '\t', n: '\n', r: '\r', f: '\f' };

/** The text that clients get for a value, or nothing if the user has to type it. */
function decoded(value, type) {
  if (type === 'properties') {
    return value.replace(/\\(?:u([\da-fA-F]{4})|(.))/g, (_, code, one) => (code ? String.fromCharCode(parseInt(code, 16)) : ESCAPES[one] ?? one));
  }
  try {
    return value.startsWith('"') ? JSON.parse(value) : value.startsWith("'") ? value.slice(1, -1).replaceAll("''", "'") : value;
  } catch {
    return '';
  }
}

function valueAt({ line, column }, type) {
  const syntax = type in VALUES ? type : 'other';
  const ranges = [...line.matchAll(VALUES[syntax])].map(({ indices }) => indices[1]);
  const [from, to] = ranges.find(([, end]) => column <= end) ?? ranges.at(-1) ?? [];
  if (from === undefined || UNSUPPORTED[syntax].test(line.slice(from, to))) {
    return undefined;
  }
  const text = decoded(line.slice(from, to), type);
  return { from, to, text: text.startsWith(CIPHER) ? '' : text };
}

export function Encrypt({ place, type, cursor, onClose }) {
  const found = valueAt(cursor, type);
  // The state keeps the line breaks of an unedited value, which the field drops.
  const [value, setValue] = useState(found?.text);
  const [isShown, setShown] = useState(false);
  const encrypt = async () => {
    const address = path(['spring', 'encrypt'], { namespace: place.namespace, group: place.group, document: place.name });
    // Without {plain}, braces at the start of the value would be read as options.
    const response = await request('POST', address, { body: `{plain}${value}` }).catch((problem) => Promise.reject(problem.status === 404
      ? new Error(t('This member cannot encrypt for this document. It needs a key in --encrypt-key-file, and the Spring Cloud Config API.')) : problem));
    const quote = { properties: '', yaml: "'" }[type] ?? '"';
    const space = type === 'yaml' && /\S/.test(cursor.line[found.from - 1]) ? ' ' : '';
    cursor.replace(found.from, found.to, space + quote + CIPHER + await response.text() + quote);
  };
  return html`<${Dialog} title=${t('Encrypt a value')} place=${place} action=${found && t('Encrypt')} onDone=${encrypt} onClose=${onClose}>
    ${found ? html`
      <${Field} label=${t('Value for line {0}', cursor.number)} name="value" type=${isShown ? 'text' : 'password'} autocomplete="new-password" required
        value=${value} onInput=${(event) => setValue(event.target.value)} />
      <${Check} label=${t('Show secrets')} checked=${isShown} onChange=${() => setShown(!isShown)} />
      <p>${t('Spring clients get the clear text, and other clients the encrypted text. A secret that was published unencrypted stays in the history, so change it.')}</p>`
    : html`<p>${t('Put the cursor on a line with a key whose value is a single line of text, or empty.')}</p>`}
  <//>`;
}
