// Words, times and sizes for people. The code speaks English; the other languages are tables of its sentences.

const LANGUAGE = 'fairlead.language';

export const languages = { en: 'English', zh: '中文' };

export const language = () =>
  localStorage.getItem(LANGUAGE) ?? (navigator.language.startsWith('zh') ? 'zh' : 'en');

export function setLanguage(name) {
  localStorage.setItem(LANGUAGE, name);
  location.reload();
}

const { sentences = {}, reasons = {} } = language() === 'zh' ? await import('./chinese.js') : {};

const filled = (template, values) => template.replace(/\{(\d)}/g, (_, place) => values[place]);

/** A sentence in the reader's language; `{0}` and so on stand for its values. */
export const t = (sentence, ...values) => filled(sentences[sentence] ?? sentence, values);

/** Longer texts are the output of other programs. */
const MAX_REASON_LENGTH = 400;

const PATTERNS = Object.entries(reasons).map(([english, translation]) => [
  new RegExp(`^${english.replace(/[.*+?^$()|[\]\\]/g, '\\$&').replace(/\{\d}/g, '(.+?)')}$`), translation]);

/** A reason, finding or error of the server in the reader's language. What people or other programs wrote stays as it is. */
export function reason(text = '') {
  for (const [pattern, translation] of text.length > MAX_REASON_LENGTH ? [] : PATTERNS) {
    const match = pattern.exec(text);
    if (match) {
      // Only a value after a colon is a reason itself. Others are names, which must stay as they are.
      return filled(translation, match.slice(1).map((value) => (text.includes(`: ${value}`) ? reason(value) : value)));
    }
  }
  return text;
}

const UNITS = [['day', 86400], ['hour', 3600], ['minute', 60], ['second', 1]];

/** How long ago a moment was, as in "3 minutes ago". */
export function ago(millis, now = Date.now()) {
  const seconds = Math.max(0, Math.round((now - millis) / 1000));
  const [unit, length] = UNITS.find(([, each]) => seconds >= each) ?? UNITS.at(-1);
  return new Intl.RelativeTimeFormat(language(), { numeric: 'auto' }).format(-Math.floor(seconds / length), unit);
}

export const moment = (millis) =>
  new Intl.DateTimeFormat(language(), { dateStyle: 'medium', timeStyle: 'medium' }).format(millis);

export const clock = (millis) => new Intl.DateTimeFormat(language(), { timeStyle: 'medium', hourCycle: 'h23' }).format(millis);

export const number = (value) => new Intl.NumberFormat(language()).format(value);

export function size(bytes) {
  const power = bytes < 1024 ? 0 : Math.min(4, Math.floor(Math.log(bytes) / Math.log(1024)));
  return `${number(Math.round((bytes / 1024 ** power) * 10) / 10)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}
