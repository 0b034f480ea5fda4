// The metrics that the state machine has registered. They come from one node, because each node
// applies the same commands.
import {byId, element, setText} from './dom.js';
import {integer, nanos} from './format.js';

const RESERVED = /^(synod|jvm|process)_/;

let tiles = new Map();

function createTile(key) {
  const [, name, label] = key.match(/^([^{]+)(?:\{(.*)})?$/);
  const [value, rate] = [element('span'), element('span', 'note')];
  const title = element('dt', '', label ? `${name} ${label.replaceAll('"', '')}` : name);
  const root = element('div', '', title, element('dd', '', value, ' ', rate));
  return {root, value, rate, isCounter: name.endsWith('_total'), format: name.includes('_nanoseconds') ? nanos : integer};
}

export function renderApplication(cluster) {
  const keysOf = (member) => Object.keys(member?.status.metrics ?? {}).filter((key) => !RESERVED.test(key));
  // A witness has no state machine, and so none of these metrics.
  const member = [cluster.reference, ...cluster.answering].find((each) => keysOf(each).length > 0);
  byId('application').hidden = !member;
  if (!member) {
    return;
  }
  if (String(keysOf(member)) !== String([...tiles.keys()])) {
    tiles = new Map(keysOf(member).map((key) => [key, createTile(key)]));
    byId('metrics').replaceChildren(...[...tiles.values()].map((tile) => tile.root));
  }
  for (const [key, {value, rate, isCounter, format}] of tiles) {
    setText(value, format(member.status.metrics[key]));
    setText(rate, isCounter && member.before ? `${format(member.rate(key))}/s` : '');
  }
  setText(byId('application-note'), `${member.status.settings['application.name']} · node ${member.id}`);
}
