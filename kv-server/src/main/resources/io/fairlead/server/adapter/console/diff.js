// Two texts side by side, with the equal lines folded and secrets masked.
import { diffArrays, diffWordsWithSpace } from 'diff';
import { html, useMemo, useState } from 'htm/preact';
import { Badge, Check } from './parts.js';
import { CONFLICT_MARKER, masked } from './secrets.js';
import { number, t } from './text.js';

const CONTEXT = 3;
const MOST_EDITS = 2000;
const MOST_ROWS = 1000;
const LONGEST_MARKED_LINE = 500;

const linesOf = (text) => (text === '' ? [] : text.replace(/\r?\n$/, '').split(/\r?\n/));

/** Runs of equal or changed rows. A row has the indexes of its lines on the left and on the right, where it has one. */
function runsOf(before, after) {
  const parts = diffArrays(before, after, { maxEditLength: MOST_EDITS })
    ?? [{ removed: true, count: before.length }, { added: true, count: after.length }];
  const runs = [];
  let left = 0;
  let right = 0;
  for (const { added, removed, count } of parts) {
    const isChange = Boolean(added || removed);
    if (runs.at(-1)?.isChange !== isChange) {
      runs.push({ isChange, rows: [] });
    }
    const { rows } = runs.at(-1);
    for (let i = 0; i < count; i++) {
      rows[i] = { ...rows[i], ...!added && { left: left++ }, ...!removed && { right: right++ } };
    }
  }
  return runs;
}

/** Marks the words of a line that the other side lacks. */
function marked(own, other) {
  return other === undefined || own.length + other.length > 2 * LONGEST_MARKED_LINE ? own
    : diffWordsWithSpace(other, own).filter(({ removed }) => !removed).map(({ added, value }) => (added ? html`<mark>${value}</mark>` : value));
}

export function Diff({ before, after, beforeTitle, afterTitle }) {
  const [showsSecrets, setShowsSecrets] = useState(false);
  const [unfolded, setUnfolded] = useState([]);
  const [mostRows, setMostRows] = useState(MOST_ROWS);
  const clear = useMemo(() => [before, after].map(linesOf), [before, after]);
  const runs = useMemo(() => runsOf(...clear), [clear]);
  const hidden = useMemo(() => [before, after].map(masked), [before, after]);
  const [left, right] = useMemo(() => (showsSecrets ? [before, after] : hidden).map(linesOf), [hidden, showsSecrets]);
  const changed = runs.filter(({ isChange }) => isChange).flatMap(({ rows }) => rows);
  if (changed.length === 0) {
    return html`<p class="empty">${before === after ? t('No lines differ.') : t('Only the line endings differ.')}</p>`;
  }
  const isMasked = (row) => left[row.left] !== clear[0][row.left] || right[row.right] !== clear[1][row.right];
  const maskedCount = changed.filter(isMasked).length;
  // An inserted line can move a changed line to another row than the line that it replaces.
  const [removedShown, removedClear] = [left, clear[0]].map((lines) => new Set(changed.map((row) => lines[row.left])));
  const note = (row) => (left[row.left] === right[row.right] ? clear[0][row.left] !== clear[1][row.right]
    : removedShown.has(right[row.right]) && !removedClear.has(clear[1][row.right]))
    && html`${' '}<${Badge} kind="some">${t('masked value changed')}<//>`;
  const side = (index, own, other, kind, more) => (index === undefined ? html`<td class="number absent"></td><td class="absent"></td>`
    : html`<td class="number ${kind}">${index + 1}</td><td class=${kind}>${kind === 'same' || kind === 'again' ? own : marked(own, other)}${more}</td>`);
  const line = (isChange) => (row) => html`<tr>${side(row.left, left[row.left], right[row.right], isChange ? 'removed' : 'again')}
    ${side(row.right, right[row.right], left[row.left], isChange ? 'added' : 'same', isChange && note(row))}</tr>`;
  const shown = runs.flatMap(({ isChange, rows }, i) => {
    const [head, tail] = [i === 0 ? 0 : CONTEXT, i === runs.length - 1 ? 0 : CONTEXT];
    const folded = rows.length - head - tail;
    return isChange || folded < 2 || unfolded.includes(i) ? rows.slice(0, mostRows + 1).map(line(isChange)) : [
      ...rows.slice(0, head).map(line(false)),
      html`<tr><td class="folded" colspan="4"><button type="button" class="fold" onClick=${() => setUnfolded([...unfolded, i])}>
        ${t('{0} unchanged lines', number(folded))}</button></td></tr>`,
      ...rows.slice(rows.length - tail).map(line(false))];
  });
  const count = (name) => number(changed.filter((row) => row[name] !== undefined).length);
  return html`
    <div class="top"><span>${t('Lines removed: {0}. Lines added: {1}.', count('left'), count('right'))}</span><span class="space"></span>
      ${(hidden[0] !== before || hidden[1] !== after) && html`<${Check} label=${t('Show secrets')} checked=${showsSecrets} onChange=${() => setShowsSecrets(!showsSecrets)} />`}</div>
    ${maskedCount > 0 && html`<p class="notice some">${t('Changed lines with masked text: {0}. Select Show secrets to review them.', number(maskedCount))}</p>`}
    <div class="diff" tabindex="0"><table>
      <colgroup><col class="number" /><col /><col class="number" /><col /></colgroup>
      <thead><tr><th colspan="2">${beforeTitle}</th><th colspan="2">${afterTitle}</th></tr></thead>
      <tbody>${shown.slice(0, mostRows)}</tbody></table></div>
    ${shown.length > mostRows && html`<p class="notice some">${t('Only the first {0} are shown.', number(mostRows))}
      <button type="button" onClick=${() => setMostRows(4 * mostRows)}>${t('Show more lines')}</button></p>`}`;
}

/** A text in which `kindOf` marks lines as added or removed. */
const Lines = ({ lines, kindOf }) => html`<div class="diff" tabindex="0"><table><tbody>
  ${lines.map((line) => html`<tr class="single"><td class=${kindOf(line)}>${line || ' '}</td></tr>`)}</tbody></table></div>`;

/** A diff from the server, which has masked it. Its first two lines name the files. */
export const UnifiedDiff = ({ text }) => html`<${Lines} lines=${linesOf(text.replace(/^--- .*\n.*\n/, ''))} kindOf=${(line) => ({ '+': 'added', '-': 'removed' })[line[0]]} />`;

/** The blocks of a merged text in which two changes overlap. */
export function Conflicts({ text }) {
  const blocks = masked(text).match(/^<{7} [^]*?^>{7} .*/gm);
  return blocks && html`<${Lines} lines=${blocks.flatMap(linesOf).slice(0, MOST_ROWS)} kindOf=${(line) => (CONFLICT_MARKER.test(line) ? 'removed' : '')} />`;
}
