// The breakdown of a commit on the leader. The bars show means, because percentiles do not add up.
import {byId, element, setText} from './dom.js';
import {ago, nanos, plural} from './format.js';

const PARTS = [
  ['queued', 'Queue', 'From the arrival of a command until the leader polls it'],
  ['sent', 'Batch and send', 'From polling the first command to sending the Accept'],
  ['first-accepted', 'First vote', 'The network and the fastest follower'],
  ['quorum-accepted', 'Quorum', 'From the first vote to the vote that completes the quorum'],
  ['chosen', 'Chosen', 'From the quorum until the leader marks the value as chosen'],
  ['applied', 'Apply', 'Earlier instances and the state machine'],
  ['replied', 'Reply', 'Encoding and sending the replies'],
];
const WHOLE = ['commit', 'Whole commit', 'From the arrival of a command to sending its reply'];
const JOURNAL = ['journaled', 'Journal, in parallel', 'Until the leader\'s own vote is durable'];

let rows;

function createRow([stage, label, description], kind) {
  const bar = element('span', 'span');
  const name = element('th', '', label);
  name.scope = 'row';
  const [mean, p99] = [element('td', 'number'), element('td', 'number')];
  const root = element('tr', kind, name, element('td', 'track', element('div', '', bar)), mean, p99);
  root.title = `${description} (stage ${stage})`;
  byId('stages').tBodies[0].append(root);
  return {stage, kind, bar, mean, p99};
}

function noteOf(cluster, isStale) {
  if (!cluster.latency) {
    return cluster.leader ? 'No commits yet' : 'No leader answers';
  }
  const {nodeId, timeMs, stages} = cluster.latency;
  return `Node ${nodeId} · ${isStale ? `measured ${ago(timeMs)}` : `last ${plural(stages.commit.count, 'command')}`}`;
}

export function renderStages(cluster) {
  rows ??= [createRow(WHOLE, 'whole'), ...PARTS.map((part) => createRow(part, 'part')), createRow(JOURNAL, 'beside')];
  const stages = cluster.latency?.stages ?? {};
  const mean = (stage) => stages[stage]?.meanNs ?? 0;
  const totalNs = Math.max(1, mean('commit'), mean('journaled'), PARTS.reduce((sum, [stage]) => sum + mean(stage), 0));
  let startNs = 0;
  for (const row of rows) {
    row.bar.hidden = !stages[row.stage];
    row.bar.style.left = `${row.kind === 'part' ? 100 * startNs / totalNs : 0}%`;
    row.bar.style.width = `${100 * mean(row.stage) / totalNs}%`;
    startNs += row.kind === 'part' ? mean(row.stage) : 0;
    setText(row.mean, nanos(stages[row.stage]?.meanNs));
    setText(row.p99, nanos(stages[row.stage]?.p99Ns));
  }
  const isStale = cluster.currentStages === null;
  byId('stages').classList.toggle('stale', isStale);
  setText(byId('stages-note'), noteOf(cluster, isStale));
}
