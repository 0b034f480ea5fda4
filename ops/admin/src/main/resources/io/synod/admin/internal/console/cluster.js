// Polls the members of a cluster, and keeps the history that the panels show.
//
// The browser asks each member directly, so the console outlives the node that served the page. If
// it cannot reach a member's address, that node relays the requests.
// A member has at most one poll in flight, and a slow member does not delay the others.
import {ApiError, read} from './api.js';

export const POLL_MS = 1000;
const ROUND_MS = 700;
export const STALE_MS = 3500;
const MEMBERS_MS = 5000;
const HISTORY_MS = 900_000;
const MAX_EVENTS = 300;

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

const isWaiting = (error) => error?.status === 503 && error.isFromMember;

/** Adds a sample to a history. After a silence, an empty sample leaves a gap in the charts. */
function append(history, sample) {
  const previous = history.at(-1);
  if (previous && sample.timeMs - previous.timeMs > STALE_MS) {
    history.push({timeMs: previous.timeMs + POLL_MS, states: {}});
  }
  history.push(sample);
  while (history[0].timeMs < sample.timeMs - HISTORY_MS) {
    history.shift();
  }
}

/**
 * Keeps only the newest of a node's warnings that differ in no more than their figures, and counts
 * the others in `repeats`. The id of a node is not a figure.
 */
function foldWarnings(events) {
  const newest = new Map();
  return events.filter((event) => {
    if (event.kind !== 'warning') {
      return true;
    }
    const [, text, suppressed = 0] = event.message.match(/^(.*?)(?: \((\d+) similar suppressed\))?$/s);
    event.message = text;
    event.repeats ??= Number(suppressed);
    const key = `${event.nodeId} ${text.replace(/(?<!node \d*)\d+/g, '')}`;
    if (newest.has(key)) {
      newest.get(key).repeats += 1 + event.repeats;
      return false;
    }
    newest.set(key, event);
    return true;
  });
}

/** One member, and its most recent answers. */
class Member {
  /** The roots of the admin API that may reach this member. The first one is in use. */
  bases = [];
  /** The last body of /v1/status, which is kept while the member is down. */
  status = null;
  seenMs = 0;
  /** The `metrics` of the poll before that, and the `seconds` between the two, or null. */
  before = null;
  /** Why the last poll failed, or null. */
  error = null;
  /** The member's status according to a peer that has probed it, or null. */
  probed = null;
  /** The highest instance that an earlier process at this address had applied. */
  formerInstance = 0;
  lastEvent = 0;
  isPolling = false;

  constructor(id) {
    this.id = id;
  }

  get base() {
    return this.bases[0];
  }

  get isAnswering() {
    return this.error === null && Date.now() - this.seenMs < STALE_MS;
  }

  /** Why the member's process runs no node yet, for example while it waits for a replacement. */
  get waitingReason() {
    return isWaiting(this.error) ? this.error.message.replace('the node is not ready: it ', '') : null;
  }

  get isVoter() {
    return this.role === 'server' || this.role === 'witness';
  }

  metric(name) {
    return this.status?.metrics[`synod_${name}`];
  }

  /** Returns how much a metric has grown per second between the last two polls, or NaN. */
  rate(key) {
    return (this.status.metrics[key] - this.before?.metrics[key]) / this.before?.seconds;
  }

  /** Commands and instances per second, or null. */
  get rates() {
    return this.before &&
        {commands: this.rate('synod_commands_applied_total'), instances: this.rate('synod_applied_instance')};
  }
}

export class Cluster {
  /** The members in the order of their ids. */
  members = [];
  /** The newest body of /v1/members, or null before the first answer. */
  configuration = null;
  /** One sample for each round of polls, oldest first. */
  samples = [];
  /** The events of all members, newest first. The array is replaced if it changes. */
  events = [];
  /** The commit latency of each second in which a leader committed, oldest first. */
  latencies = [];
  /** The stages of the last of these seconds, with `nodeId` and `timeMs`, or null. */
  latency = null;
  /** Why no seed has answered yet, or null. */
  error = null;

  #seeds;
  #route;
  /** The number of the newest configuration. A lagging member may still report an older one. */
  #number = 0;
  #membersDueMs = 0;
  #membersTurn = 0;
  /** The #state at the last probe. */
  #judged = null;
  #latencyAfterMs = 0;
  #isReadingMembers = false;

  /** @param seeds the roots of admin APIs, each with a trailing slash. */
  constructor(seeds, route) {
    this.#seeds = seeds;
    this.#route = route;
  }

  get answering() {
    return this.members.filter((member) => member.isAnswering);
  }

  /** The leader, if it answers. */
  get leader() {
    const id = this.leaderId;
    return this.answering.find((member) => member.id === id);
  }

  /** The id of the leader, even if this browser cannot reach it, or -1. */
  get leaderId() {
    return this.#informant?.metric('leader_id') ?? -1;
  }

  /** The member whose view counts. A node that has failed or is stale names no leader. */
  get #informant() {
    return this.answering.filter((member) => member.metric('leader_id') >= 0)
        .sort((a, b) => b.metric('ballot') - a.metric('ballot'))[0];
  }

  /** The nodes' own judgement of the cluster, or undefined until they have judged its present state. */
  get health() {
    return this.#judged === this.#state ? this.configuration?.health : undefined;
  }

  /** Changes with everything that affects the health. */
  get #state() {
    const stateOf = (member) => member.isAnswering &&
        [member.status.ready, member.status.warnings.length, member.metric('can_take_over')];
    return JSON.stringify([this.leaderId, this.members.map(stateOf)]);
  }

  /** The answering member that knows most about the log. */
  get reference() {
    return this.leader ??
        this.answering.sort((a, b) => b.metric('applied_instance') - a.metric('applied_instance'))[0];
  }

  /** The stages of the commits of the last second, or null if there were none. */
  get currentStages() {
    return this.latency?.timeMs > Date.now() - STALE_MS ? this.latency.stages : null;
  }

  get needsToken() {
    const errors = [this.error, ...this.members.map((member) => member.error)];
    return this.answering.length === 0 && errors.some((error) => error?.status === 401);
  }

  /** Forgets all answers and the history, and keeps only the ways to the members. */
  forget() {
    this.members = this.members.map(({id, role, address, bases}) => Object.assign(new Member(id), {role, address, bases}));
    Object.assign(this, {samples: [], events: [], latencies: [], latency: null, error: null});
    this.#number = this.#membersDueMs = this.#latencyAfterMs = 0;
    this.#judged = null;
  }

  /** Polls every member once, and adds a sample after all have answered or the time is up. */
  async poll() {
    const members = this.#readMembers();
    if (this.configuration === null) {
      await members;
    }
    await Promise.race([Promise.all(this.members.map((each) => this.#poll(each))), sleep(ROUND_MS)]);
    this.#sample();
  }

  async #readMembers() {
    const state = this.#state;
    const isChanged = this.answering.length > 0 && (state !== this.#judged ||
        this.answering.some((each) => each.metric('configuration') > this.#number));
    if (this.#isReadingMembers || (Date.now() < this.#membersDueMs && !isChanged)) {
      return;
    }
    const sources = this.answering.length > 0 ? this.answering.map((each) => each.base) : this.#seeds;
    const base = (this.leader ?? this.#informant)?.base ?? sources[this.#membersTurn++ % sources.length];
    // A probe costs the node's thread some work, so a healthy cluster is probed only after a change.
    const health = this.health;
    const isProbing = this.configuration !== null &&
        (health?.problems.length !== 0 || isChanged || this.members.some((member) => member.error !== null));
    this.#isReadingMembers = true;
    try {
      this.#adopt({health, ...await read(base, isProbing ? 'members' : 'members?probe=false')});
      this.#judged = state;
      this.error = null;
      this.#membersDueMs = Date.now() + MEMBERS_MS;
    } catch (error) {
      this.error = error;
      this.members.forEach((member) => (member.probed = null));
    } finally {
      this.#isReadingMembers = false;
    }
  }

  #adopt(configuration) {
    if (this.configuration?.clusterId !== configuration.clusterId) {
      this.forget();
    } else if (this.#number > configuration.number) {
      return;
    }
    this.#number = configuration.number;
    const isAtMember = Object.values(configuration.adminApis).includes(location.host);
    this.members = configuration.members.map(({id, role, address}) => {
      const member = this.members.find((each) => each.id === id) ?? new Member(id);
      const advertised = this.#route?.(id) ?? `${location.protocol}//${configuration.adminApis[id]}/`;
      if (!member.bases.includes(advertised)) {
        // A page that has come through a tunnel or a proxy is unlikely to reach the members directly.
        const relays = this.#route ? [] : [`${this.#seeds[0]}relay/${id}/`];
        member.bases = isAtMember ? [advertised, ...relays] : [...relays, advertised];
      }
      return Object.assign(member, {role, address, probed: configuration.statuses?.[id] ?? null});
    }).sort((a, b) => a.id - b.id);
    this.configuration = configuration;
  }

  async #poll(member) {
    if (member.isPolling) {
      return;
    }
    member.isPolling = true;
    try {
      await this.#readStatus(member);
      // The status decides the member's health. The next round repeats a request that fails here.
      await Promise.allSettled([this.#readEvents(member), member === this.leader && this.#readLatency(member)]);
    } catch (error) {
      this.#onFailure(member, error);
    } finally {
      member.isPolling = false;
    }
  }

  /** Tries each way to a member, and keeps the one on which it answers. */
  async #readStatus(member) {
    let firstError;
    for (const base of member.bases) {
      const keep = () => member.bases.sort((a, b) => (b === base) - (a === base));
      try {
        this.#onStatus(member, await read(base, 'status'));
        keep();
        return;
      } catch (error) {
        if (isWaiting(error) || error.status === 401) {
          keep();
          throw error;
        }
        firstError ??= error;
      }
    }
    throw firstError;
  }

  #onStatus(member, status) {
    const {'cluster.id': clusterId, 'node.id': nodeId} = status.settings;
    if (Number(clusterId) !== Number(this.configuration.clusterId) || Number(nodeId) !== member.id) {
      throw new ApiError(0, `node ${nodeId} of cluster ${clusterId} answers at this address`);
    }
    const nowMs = Date.now();
    const before = member.status;
    const isRestarted = before !== null && before.startedMs !== status.startedMs;
    member.before = member.isAnswering && !isRestarted && nowMs > member.seenMs ?
        {metrics: before.metrics, seconds: (nowMs - member.seenMs) / 1000} : null;
    if (isRestarted) {
      member.lastEvent = 0;
      member.formerInstance = Math.max(member.formerInstance, member.metric('applied_instance'));
    }
    Object.assign(member, {status, seenMs: nowMs, error: null, probed: null});
    // A leader has every chosen instance, so this is a new cluster that has the id of the former one.
    if (status.ready && member.metric('leader_id') === member.id && this.members.includes(member) &&
        Math.max(member.metric('last_instance'), member.metric('chosen_instance')) < member.formerInstance) {
      this.forget();
    }
  }

  #onFailure(member, error) {
    if (member.error === null) {
      member.probed = null;
      this.#membersDueMs = 0;
      if (member.status !== null && error.status !== 401 && !isWaiting(error)) {
        // A node that was killed cannot report it.
        const message = `stopped answering this console (${error.message})`;
        this.#addEvents(member, [{timeMs: Date.now(), level: 'warn', kind: 'down', message}]);
      }
    }
    member.error = error;
  }

  async #readEvents(member) {
    const {events} = await read(member.base, `events?after=${member.lastEvent}`);
    if (events.length > 0) {
      member.lastEvent = events.at(-1).number;
      this.#addEvents(member, events);
    }
  }

  #addEvents(member, events) {
    if (!this.members.includes(member)) {
      return;
    }
    const added = events.map((event) => ({...event, nodeId: member.id})).reverse();
    // A busy host pauses all the time, and its pauses must not displace the rarer events.
    const counts = {pauses: 0, others: 0};
    this.events = foldWarnings([...added, ...this.events].sort((a, b) => b.timeMs - a.timeMs))
        .filter((event) => counts[event.kind === 'pause' ? 'pauses' : 'others']++ < MAX_EVENTS);
  }

  async #readLatency(member) {
    const {intervals} = await read(member.base, `latency/recent?after=${this.#latencyAfterMs}`);
    // If the node's clock differs from the browser's, its values would fall outside the chart.
    const skewMs = Date.now() - intervals.at(-1)?.timeMs;
    const offsetMs = Math.abs(skewMs) > STALE_MS ? skewMs : 0;
    for (const {timeMs, stages} of intervals) {
      this.#latencyAfterMs = timeMs;
      if (stages.commit && timeMs + offsetMs > (this.latency?.timeMs ?? 0)) {
        this.latency = {timeMs: timeMs + offsetMs, stages, nodeId: member.id};
        append(this.latencies, {timeMs: this.latency.timeMs, commit: stages.commit});
      }
    }
  }

  #sample() {
    const leaderId = this.leaderId;
    const state = (member) => {
      if (member.waitingReason) {
        return 'unready';
      }
      if (!member.isAnswering && !member.probed) {
        // A node that refuses the token is running, but its state is unknown.
        return member.error && member.error.status !== 401 ? 'down' : undefined;
      }
      if (member.isAnswering && !member.status.ready) {
        return 'unready';
      }
      return member.id === leaderId ? 'leader' : 'follower';
    };
    append(this.samples, {
      timeMs: Date.now(),
      rates: this.reference?.rates,
      states: Object.fromEntries(this.members.map((member) => [member.id, state(member)])),
    });
  }
}
