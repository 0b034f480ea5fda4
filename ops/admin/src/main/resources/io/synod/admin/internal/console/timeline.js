// The timeline: a lane for each member with its state over time, and the events of all members.
import {byId, element} from './dom.js';
import {clock, plural} from './format.js';

const STATES = {leader: 'Leader', follower: 'Following', unready: 'Not ready', down: 'Unreachable'};
const GROUPS = {role: 'election'};
const MARKED = ['election', 'pause', 'snapshot'];

let listed = {};

const groupOf = (event) => GROUPS[event.kind] ?? event.kind;

function lane(member, samples, events, [fromMs, toMs]) {
  const percent = (timeMs) => 100 * (timeMs - fromMs) / (toMs - fromMs);
  const track = element('div', 'lane');
  let start = 0;
  samples.forEach((sample, i) => {
    const state = sample.states[member.id];
    if (samples[i + 1] && samples[i + 1].states[member.id] === state) {
      return;
    }
    if (state) {
      const span = element('span', `period ${state}`);
      span.style.left = `${percent(samples[start].timeMs)}%`;
      span.style.right = `${100 - percent(samples[i + 1]?.timeMs ?? toMs)}%`;
      span.title = `${STATES[state]} from ${clock(samples[start].timeMs)}`;
      track.append(span);
    }
    start = i + 1;
  });
  for (const event of events) {
    if (event.nodeId === member.id && event.timeMs >= fromMs && MARKED.includes(groupOf(event))) {
      const mark = element('span', 'mark');
      mark.dataset.group = groupOf(event);
      mark.style.left = `${Math.min(100, percent(event.timeMs))}%`;
      mark.title = `${clock(event.timeMs)} ${event.message}`;
      track.append(mark);
    }
  }
  return [element('span', '', `Node ${member.id}`), track];
}

function item(event) {
  const date = new Date(event.timeMs);
  const isToday = date.toDateString() === new Date().toDateString();
  const time = element('time', '', isToday ? clock(date) : date.toLocaleDateString('en-GB', {day: 'numeric', month: 'short'}));
  time.dateTime = time.title = date.toISOString();
  const mark = element('span', 'mark');
  mark.dataset.group = MARKED.includes(groupOf(event)) ? groupOf(event) : event.level;
  mark.title = event.kind;
  const root = element('li', '', time, mark,
      element('span', 'source', `Node ${event.nodeId}`), element('span', 'message', event.message));
  if (event.more > 0) {
    root.lastChild.append(element('span', 'note', ` · ${plural(event.more, 'earlier pause')}`));
  }
  if (event.repeats > 0) {
    root.lastChild.append(element('span', 'note', ` · ${plural(event.repeats, 'time')} before`));
  }
  root.dataset.kind = event.kind;
  return root;
}

/** Replaces consecutive pauses by the newest one and their number. */
function foldPauses(events) {
  const folded = [];
  for (const event of events) {
    if (event.kind === 'pause' && folded.at(-1)?.kind === 'pause') {
      folded.at(-1).more++;
    } else {
      folded.push({...event, more: 0});
    }
  }
  return folded;
}

/** @param filter the group of events to show, or 'all'. */
export function renderTimeline(cluster, samples, range, filter) {
  const events = cluster.events.filter((event) => filter === 'all' || groupOf(event) === filter);
  const key = element('div', 'states', ...Object.entries(STATES).map(([state, label]) => element('span', state, label)));
  byId('lanes').replaceChildren(...cluster.members.flatMap((member) => lane(member, samples, events, range)), key);
  if (listed.events !== cluster.events || listed.filter !== filter) {
    listed = {events: cluster.events, filter};
    const items = (filter === 'all' ? foldPauses(events) : events).map(item);
    byId('events').replaceChildren(...(items.length > 0 ? items : [element('li', 'empty', 'No such events.')]));
  }
}
