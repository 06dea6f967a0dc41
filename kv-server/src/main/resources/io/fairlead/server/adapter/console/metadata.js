// The form that edits the metadata of instances. Only changed entries are sent, so the others follow the application.
import { html, useState } from 'htm/preact';
import { Check } from './parts.js';
import { t } from './text.js';

/** All keys with their values. A value is undefined if the instances differ. */
function entriesOf(instances) {
  const maps = instances.map(({ metadata = {} }) => new Map(Object.entries(metadata)));
  return [...new Set(maps.flatMap((map) => [...map.keys()]))].sort()
    .map((key) => [key, maps.every((map) => map.get(key) === maps[0].get(key)) ? maps[0].get(key) : undefined]);
}

/** A browser converts the line ends in a text area. */
const normalized = (text = '') => text.replace(/\r\n?/g, '\n');

/** The merge patch for the fields of the form. */
export function metadataPatch(fields, instances) {
  const entries = entriesOf(instances);
  const patch = new Map();
  for (let i = 0; `key${i}` in fields; i++) {
    const key = entries[i]?.[0] ?? fields[`key${i}`].trim();
    const value = normalized(fields[`value${i}`]);
    if (fields[`remove${i}`]) {
      patch.set(key, null);
    } else if (entries[i] ? value !== normalized(entries[i][1]) : key) {
      patch.set(key, value);
    }
  }
  return Object.fromEntries(patch);
}

export function MetadataFields({ instances, fields }) {
  const [added, setAdded] = useState(1);
  const entries = entriesOf(instances);
  const row = ([key, value], i) => html`<div class="entry" key=${i}>
    <input name=${`key${i}`} aria-label=${key ? t('Key') : t('New key')} placeholder=${t('New key')} defaultValue=${key} readonly=${i < entries.length}
      required=${Boolean(fields[`value${i}`])} pattern=".*\\S.*" disabled=${fields.reset} />
    <${/[\r\n]/.test(value) ? 'textarea' : 'input'} name=${`value${i}`} aria-label=${key || t('New value')} defaultValue=${value ?? ''} disabled=${fields.reset}
      placeholder=${value === undefined ? t('differs between instances') : ''} />
    ${i < entries.length && html`<${Check} name=${`remove${i}`} label=${t('Remove')} aria-label=${t('Remove {0}', key)} disabled=${fields.reset} />`}
  </div>`;
  return html`${[...entries, ...Array(added).fill(['', ''])].map(row)}
    <p><button type="button" onClick=${() => setAdded(added + 1)}>${t('Add an entry')}</button></p>
    <${Check} name="reset" label=${t('Use the metadata that each instance reports instead')} />`;
}
