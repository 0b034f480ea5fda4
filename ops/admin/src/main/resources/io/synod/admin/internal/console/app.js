// Assembles the console: it polls the cluster once a second and renders every panel afterwards.
import {setToken, tokens} from './api.js';
import {renderApplication} from './application.js';
import {createCharts, leaderChanges} from './charts.js';
import {Cluster, POLL_MS} from './cluster.js';
import {byId, load, onSegment, setText, store} from './dom.js';
import {integer, nanos} from './format.js';
import {verdictOf} from './health.js';
import {renderMembers} from './members.js';
import {renderStages} from './stages.js';
import {renderTimeline} from './timeline.js';

const view = {rangeMs: 60_000, filter: 'all', charts: null};

function renderSummary(cluster) {
  const verdict = verdictOf(cluster);
  const sample = cluster.samples.at(-1);
  const clusterId = cluster.members.find((member) => member.status)?.status.settings['cluster.id'];
  // The nodes differ while the level is being changed, and the weaker one counts.
  const level = ['replicated', 'durable'].find((each) =>
    cluster.answering.some((member) => member.status.settings.durability === each));
  byId('verdict').dataset.tone = verdict.tone;
  setText(byId('verdict-title'), verdict.title);
  setText(byId('verdict-detail'), verdict.detail);
  setText(byId('cluster-name'), clusterId ? `Cluster ${clusterId}${level ? ` · ${level}` : ''}` : '');
  setText(byId('figure-rate'), integer(sample?.rates?.commands));
  setText(byId('figure-p50'), nanos(cluster.currentStages?.commit.p50Ns));
  setText(byId('figure-p99'), nanos(cluster.currentStages?.commit.p99Ns));
  setText(byId('figure-sessions'), integer(cluster.reference?.metric('sessions')));
  document.title = `${verdict.title} · Synod console`;
}

function render(cluster) {
  renderSummary(cluster);
  byId('forget').hidden = tokens.read === null && tokens.admin === null;
  byId('panels').hidden = cluster.needsToken || !cluster.members.some((member) => member.status || member.error);
  // The form stays while the nodes check a token, so that it keeps the focus.
  byId('sign-in').hidden = !cluster.needsToken && (byId('sign-in').hidden || !byId('panels').hidden);
  setText(byId('sign-in-error'), cluster.needsToken && tokens.read !== null ? 'The nodes rejected this token.' : '');
  if (!byId('panels').hidden) {
    const toMs = cluster.samples.at(-1)?.timeMs ?? Date.now();
    const range = [toMs - view.rangeMs, toMs];
    const inRange = (sample) => sample.timeMs >= range[0];
    const samples = cluster.samples.filter(inRange);
    renderMembers(cluster);
    renderApplication(cluster);
    renderStages(cluster);
    renderTimeline(cluster, samples, range, view.filter);
    view.charts ??= createCharts();
    const changes = leaderChanges(samples);
    view.charts.throughput.render(samples, range, changes);
    view.charts.latency.render(cluster.latencies.filter(inRange), range, changes);
  }
}

function bindControls(cluster) {
  const root = document.documentElement;
  const dark = matchMedia('(prefers-color-scheme: dark)');
  root.dataset.theme = load('theme') ?? '';
  byId('theme').addEventListener('click', () => {
    const isDark = root.dataset.theme ? root.dataset.theme === 'dark' : dark.matches;
    root.dataset.theme = isDark ? 'light' : 'dark';
    store('theme', root.dataset.theme);
    render(cluster);
  });
  onSegment(byId('range'), (seconds) => {
    view.rangeMs = 1000 * seconds;
    render(cluster);
  });
  onSegment(byId('filter'), (filter) => {
    view.filter = filter;
    render(cluster);
  });
  const useToken = async (token) => {
    setToken('read', token);
    setToken('admin', null);
    // Another token may belong to another cluster at the same addresses.
    cluster.forget();
    render(cluster);
    await cluster.poll();
    render(cluster);
  };
  byId('forget').addEventListener('click', () => useToken(null));
  byId('sign-in').addEventListener('submit', (event) => {
    event.preventDefault();
    useToken(byId('read-token').value.trim());
    byId('read-token').value = '';
  });
}

/**
 * Runs the console for as long as the page is open.
 *
 * @param seeds the roots of the admin APIs that are asked for the members.
 * @param route optionally returns the root for a member's id, in place of its advertised one.
 */
export async function start(seeds, route) {
  const cluster = new Cluster(seeds, route);
  bindControls(cluster);
  for (;;) {
    const next = new Promise((resolve) => setTimeout(resolve, POLL_MS));
    try {
      // A node logs every request that it refuses, so nothing is polled until there is a new token.
      if (!cluster.needsToken) {
        await cluster.poll();
      }
      render(cluster);
    } catch (error) {
      // One unexpected answer must not freeze the page on a verdict that is no longer true.
      reportError(error);
    }
    await next;
  }
}
