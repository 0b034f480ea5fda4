// Judges the health of each member and of the cluster. A tone is good, warn, bad or muted.
import {ago, plural, sentence} from './format.js';

/** Returns a member's health. `isWorking` says whether the member is up and ready. */
export function healthOf(member) {
  const health = (tone, label, isWorking, ...reasons) => ({tone, label, isWorking, reasons: reasons.map(sentence)});
  if (member.isAnswering) {
    const {failure, ready, notReadyReason, warnings} = member.status;
    if (failure) {
      return health('bad', 'Failed', false, failure);
    }
    if (!ready) {
      return health('warn', 'Not ready', false, ...new Set([notReadyReason, ...warnings]));
    }
    return health('good', 'Ready', true, ...warnings);
  }
  if (member.waitingReason) {
    return health('warn', 'Not ready', false, member.waitingReason);
  }
  const cause = member.error?.message ?? 'no answer';
  if (member.probed) {
    const {problem, isCaughtUp, isReady} = member.probed;
    const remark = `It answers its peers, but not this browser (${cause})`;
    return problem || !isCaughtUp || !isReady ?
        health('warn', 'Not ready', false, problem || 'it is catching up', remark) :
        health('muted', 'Up', true, remark);
  }
  if (member.error?.status === 401) {
    return health('warn', 'Refusing the token', false, 'give every node the same tokens');
  }
  if (member.status === null && member.error === null) {
    return health('muted', 'Connecting', false);
  }
  const seen = member.status === null ? '' : `; last seen ${ago(member.seenMs)}`;
  return health('bad', 'Unreachable', false, cause + seen);
}

function nodes(members, verb) {
  const ids = new Intl.ListFormat('en-GB').format(members.map((member) => String(member.id)));
  return members.length === 1 ? `node ${ids} is ${verb}` : `nodes ${ids} are ${verb}`;
}

/** Returns the verdict on the cluster as a tone, a title and a detail. */
export function verdictOf(cluster) {
  if (cluster.needsToken) {
    return {tone: 'muted', title: 'Token required', detail: 'The nodes show their status only to callers with a token.'};
  }
  if (cluster.answering.length === 0) {
    const seenMs = Math.max(0, ...cluster.members.map((member) => member.seenMs));
    const error = cluster.members.find((member) => member.error)?.error ?? cluster.error;
    if (!error && seenMs === 0) {
      return {tone: 'muted', title: 'Connecting', detail: ''};
    }
    const stale = seenMs > 0 ? ' The values below are stale.' : '';
    if (error?.status === 503) {
      return {tone: 'warn', title: 'Not ready', detail: sentence(error.message) + stale};
    }
    return {tone: 'bad', title: 'No connection', detail: `No node answers this browser (${error?.message ?? 'no answer'}).${stale}`};
  }
  const broken = cluster.members.filter((member) => !healthOf(member).isWorking);
  const problems = [...new Set(broken.map((member) => healthOf(member).label))]
      .map((label) => nodes(broken.filter((member) => healthOf(member).label === label),
          label === 'Failed' ? 'stopped by a failure' : label.toLowerCase()))
      .map(sentence);
  if (cluster.leaderId < 0 || !cluster.answering.some((member) => member.status.ready)) {
    return {tone: 'bad', title: 'Unavailable', detail: ['No node reports a leader with a quorum.', ...problems].join(' ')};
  }
  // The others name a leader that has failed until they have elected its successor.
  if (broken.some((member) => member.id === cluster.leaderId && healthOf(member).tone === 'bad')) {
    return {tone: 'warn', title: 'Degraded', detail: [...problems, `Node ${cluster.leaderId} was the leader.`].join(' ')};
  }
  const {health} = cluster;
  const tolerance = health?.tolerance > 0 ? `tolerates ${plural(health.tolerance, 'failure')}` : 'cannot tolerate a failure';
  const leads = `Node ${cluster.leaderId} leads${health ? `, and the cluster ${tolerance}` : ''}.`;
  // Only the nodes know about a broken link between two of them.
  const shown = problems.length > 0 ? problems : (health?.problems ?? []).map(sentence);
  const detail = [...shown, leads].join(' ');
  if (shown.length > 0) {
    return {tone: 'warn', title: 'Degraded', detail};
  }
  const warnings = cluster.answering.flatMap((member) => member.status.warnings).length;
  return {tone: 'good', title: warnings > 0 ? `Healthy, with ${plural(warnings, 'warning')}` : 'Healthy', detail};
}
