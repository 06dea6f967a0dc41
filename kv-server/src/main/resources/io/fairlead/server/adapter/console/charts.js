// How all members did in the last hour.
import { html, useEffect, useRef, useState } from 'htm/preact';
import { json } from './api.js';
import { clock, t } from './text.js';

const PERIOD_MILLIS = 5000;
const HOUR_SECONDS = 3600;
const MIB = 2 ** 20;
const COLOURS = ['--accent', '--number', '--string', '--some', '--bad'];

const FIGURES = {
  writes: { title: () => t('Writes per second') },
  longestSyncMillis: { title: () => t('Longest disk sync (ms)') },
  behind: { title: () => t('Committed entries not yet applied') },
  storeBytes: { title: () => t('Store size (MiB)'), unit: MIB },
};

/** A colour of the style sheet as a canvas understands it. */
function colourOf(place, name) {
  place.style.color = `var(${name})`;
  const { color } = getComputedStyle(place);
  place.style.color = '';
  return color;
}

/** What is known of the last hour, by member; each look asks only for what is new. */
async function look(known) {
  const last = Math.max(0, ...known.map(({ seconds }) => seconds.at(-1) ?? 0));
  const { members } = await json('GET', `/cluster/v1/hour?stale&after=${Math.max(0, last - HOUR_SECONDS / 60)}`);
  return members.toSorted((a, b) => a.name.localeCompare(b.name)).map((member) => {
    const before = known.find(({ id }) => id === member.id);
    const seconds = [...before?.seconds ?? []];
    const first = seconds.findIndex((second) => second > Date.now() / 1000 - HOUR_SECONDS);
    const fresh = (member.seconds ?? []).findIndex((second) => second > (seconds.at(-1) ?? 0));
    const joined = (name) => [...(before?.[name] ?? []).slice(Math.max(0, first)), ...(fresh < 0 ? [] : member[name].slice(fresh))];
    return { id: member.id, name: member.name, seconds: joined('seconds'),
      ...Object.fromEntries(Object.keys(FIGURES).map((name) => [name, joined(name)])) };
  });
}

export function Charts() {
  const places = useRef({});
  const [names, setNames] = useState([]);
  useEffect(() => {
    let isWanted = true;
    let timer;
    let members = [];
    let charts = {};
    const end = () => Object.values(charts).forEach((chart) => chart.destroy());

    const open = (Chart) => {
      end();
      const colour = (name) => colourOf(places.current.writes, name);
      const axis = { stroke: colour('--faint'), grid: { stroke: colour('--soft') }, ticks: { show: false } };
      const times = { ...axis, space: 80, values: (_, seconds) => seconds.map((second) => clock(1000 * second)) };
      const lines = members.map(({ name }, i) => ({ label: name, stroke: colour(COLOURS[i % COLOURS.length]), width: 1.5, spanGaps: true, points: { show: false } }));
      charts = Object.fromEntries(Object.keys(FIGURES).map((figure) => [figure, new Chart({
        width: places.current[figure].clientWidth, height: 160, legend: { show: false }, cursor: { show: false }, axes: [times, axis],
        scales: { y: { range: (_, low, high) => [0, Math.max(1, high * 1.1)] } }, series: [{}, ...lines],
      }, [[]], places.current[figure])]));
      setNames(members.map(({ name }) => name));
    };

    const draw = (Chart) => Object.entries(FIGURES).forEach(([figure, { unit = 1 }]) =>
      charts[figure].setData(Chart.join(members.map((member) => [member.seconds, member[figure].map((value) => value / unit)]))));

    const turn = async (Chart) => {
      try {
        const ids = members.map(({ id }) => id).join();
        members = await look(members);
        if (isWanted) {
          if (members.map(({ id }) => id).join() !== ids) {
            open(Chart);
          }
          draw(Chart);
        }
      } catch {
        // The frame says that the member is not reached.
      }
      timer = isWanted && setTimeout(turn, PERIOD_MILLIS, Chart);
    };
    import('uplot').then(({ default: Chart }) => isWanted && turn(Chart));
    return () => {
      isWanted = false;
      clearTimeout(timer);
      end();
    };
  }, []);
  return html`
    <ul class="legend">${names.map((name, i) => html`<li style=${{ color: `var(${COLOURS[i % COLOURS.length]})` }}>${name}</li>`)}</ul>
    <div class="charts">${Object.entries(FIGURES).map(([figure, { title }]) => html`<figure key=${figure}>
      <figcaption>${title()}</figcaption><div ref=${(place) => { places.current[figure] = place; }}></div></figure>`)}</div>`;
}
