// The table of members. Rows are updated in place, so that a button keeps the focus.
import {takeSnapshot, transferLeadership} from './actions.js';
import {byId, element, setText} from './dom.js';
import {bytes, capital, integer, nanos, plural} from './format.js';
import {healthOf} from './health.js';

const rows = new Map();

function createRow(cluster, member) {
  const button = (text, name, action) => {
    const created = element('button', name, text);
    created.setAttribute('aria-label', `${text}: node ${member.id}`);
    created.addEventListener('click', () => action(cluster, member));
    return created;
  };
  const number = (label) => {
    const cell = element('td', 'number');
    cell.dataset.label = label;
    return cell;
  };
  const row = {
    member,
    address: element('span', 'address'),
    role: element('span', 'badge'),
    health: element('span', 'state'),
    reasons: element('span', 'reasons'),
    applied: number('Applied'),
    lag: number('Lag'),
    snapshot: number('Snapshot'),
    disk: number('Disk free'),
    heap: number('Heap'),
    collector: number('GC pause'),
    transfer: button('Make leader', 'transfer', transferLeadership),
    save: button('Snapshot', 'snapshot', takeSnapshot),
  };
  const name = element('th', 'name', `Node ${member.id} `, row.address);
  name.scope = 'row';
  row.root = element('tr', '', name, element('td', 'role', row.role),
      element('td', 'health', row.health, ' ', row.reasons), row.applied, row.lag, row.snapshot, row.disk,
      row.heap, row.collector, element('td', 'actions', row.transfer, row.save));
  row.root.id = `member-${member.id}`;
  return row;
}

function roleOf(cluster, member) {
  const isSeen = member.isAnswering || member.probed;
  if (member.id === cluster.leaderId && isSeen) {
    return 'leader';
  }
  if (member.role !== 'server') {
    return member.role;
  }
  return isSeen ? 'follower' : 'unknown';
}

/** The nodes answer at different times, so the difference between two answers is not a lag. */
function lagOf(cluster, member) {
  const ownLag = member.isAnswering ? member.metric('lag_instances') : undefined;
  const lags = [ownLag, cluster.leader?.metric(`peer_lag_instances{peer="${member.id}"}`), member.probed?.lag];
  return Math.max(...lags.filter(Number.isFinite));
}

function updateHeap({member, heap, collector}) {
  const [used, retained, max] = ['used', 'retained', 'max'].map((name) => member.metric(`heap_${name}_bytes`));
  setText(heap, integer(100 * used / max) + (max ? '%' : ''));
  heap.title = `${bytes(used)} of ${bytes(max)}, and ${bytes(retained)} after the last collection`;
  const longest = Math.max(...['gc', 'allocation'].map((cause) => member.metric(`pause_max_nanoseconds{cause="${cause}"}`)));
  setText(collector, longest === 0 ? 'none' : nanos(longest));
}

function updateRow(cluster, row) {
  const {member} = row;
  const health = healthOf(member);
  const role = roleOf(cluster, member);
  row.root.classList.toggle('stale', !member.isAnswering);
  row.role.dataset.role = role;
  row.health.dataset.tone = health.tone;
  setText(row.address, member.address);
  setText(row.role, role === 'unknown' ? '–' : capital(role.replace('-witness', ' witness')));
  setText(row.health, health.label);
  setText(row.reasons, health.reasons.join('\n'));
  setText(row.applied, integer((member.isAnswering ? null : member.probed)?.appliedThrough ?? member.metric('applied_instance')));
  setText(row.lag, integer(lagOf(cluster, member)));
  setText(row.snapshot, member.metric('snapshot_instance') === 0 ? 'none' : integer(member.metric('snapshot_instance')));
  setText(row.disk, bytes(member.metric('disk_free_bytes')));
  updateHeap(row);
  row.transfer.hidden = role === 'leader' || !['server', 'proposer'].includes(member.role);
  row.transfer.disabled = !cluster.leader || !(cluster.health?.canTakeOver.includes(member.id) ?? health.isWorking);
  // A witness has no state, and a leader with peers refuses because it would pause its clients.
  row.save.hidden = member.role.endsWith('witness') || (role === 'leader' && cluster.members.length > 1);
  row.save.disabled = !member.isAnswering;
}

/** Describes the worst view of the archive, if an archiver has ever reported. */
function archiveOf(cluster) {
  const worst = (name) => Math.max(...cluster.answering.map((member) => member.metric(name)).filter(Number.isFinite));
  const instances = worst('archive_lag_instances');
  if (instances < 0) {
    return '';
  }
  const gaps = worst('archive_gaps') > 0 ? ` · ${plural(worst('archive_gaps'), 'gap')}` : '';
  return ` · archive lag ${integer(worst('archive_lag_nanoseconds') / 1e9)} s, ${plural(instances, 'instance')}${gaps}`;
}

export function renderMembers(cluster) {
  const body = byId('members');
  for (const [id, row] of rows) {
    if (!cluster.members.includes(row.member)) {
      row.root.remove();
      rows.delete(id);
    }
  }
  cluster.members.forEach((member, index) => {
    if (!rows.has(member.id)) {
      rows.set(member.id, createRow(cluster, member));
      body.insertBefore(rows.get(member.id).root, body.children[index] ?? null);
    }
    updateRow(cluster, rows.get(member.id));
  });
  const {number, phase1Quorum, phase2Quorum} = cluster.configuration;
  const quorum = phase1Quorum === phase2Quorum ? phase2Quorum : `${phase2Quorum} (${phase1Quorum} to elect)`;
  const voters = plural(cluster.members.filter((member) => member.isVoter).length, 'voter');
  setText(byId('members-note'), `Configuration ${number} · ${voters} · quorum ${quorum}${archiveOf(cluster)}`);
}
