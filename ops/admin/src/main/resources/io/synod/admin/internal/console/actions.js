// The admin actions. Each asks for confirmation, and for the admin token unless the tab has it.
// If the node has no admin token, the dialog shows the equivalent command.
import {ApiError, request, setToken, tokens} from './api.js';
import {byId, setText} from './dom.js';
import {integer, sentence} from './format.js';

const ACTION_TIMEOUT_MS = 40_000;
const TOAST_MS = 8000;
const ACCEPTED = 202;

let toastTimer;
/** The action that the open dialog asks about. An earlier action may still be running. */
let current = null;

function toast(text, tone) {
  byId('toast').dataset.tone = tone;
  byId('toast').textContent = text;
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => setText(byId('toast'), ''), TOAST_MS);
}

function describe(error) {
  if (error.status === 401) {
    return 'The node rejected this token. Nothing was changed.';
  }
  if (error.status === 403) {
    // The remedy after the semicolon is meant for the command line.
    return `${sentence(error.message.split(';')[0])} The console needs the token in the node's admin.token.file.`;
  }
  return error.status === 0 ?
      `The outcome is unknown (${error.message}). Check the timeline before you try again.` :
      sentence(error.message);
}

/** Returns the admin token if the tab has it, which may be the token of the sign-in. */
const adminToken = ({target}) => tokens.admin ?? (target.status.isAdminToken ? tokens.read : null);

const lacksAdminToken = ({target}) => target.status.settings['admin.token.file'] === '';

const shellWord = (word) => (/^[\w.:=/-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

function showCommand({target, command}) {
  const {'tls.certificate.file': certificate, 'http.port': port} = target.status.settings;
  const words = ['synod', ...command, target.address];
  if (port !== 'auto') {
    words.push(`--http-port=${port}`);
  }
  if (certificate) {
    words.push('--identity=cluster/operator');
  }
  setText(byId('action-command'), words.map(shellWord).join(' '));
  setText(byId('action-command-note'), certificate ?
      'Name your copy of the operator\'s directory from synod init.' :
      'Without TLS, the node accepts this command only from a loopback address.');
}

function showState(action, isBusy, error = '') {
  const isPossible = !lacksAdminToken(action);
  const needsToken = isPossible && adminToken(action) === null;
  byId('action-alternative').hidden = isPossible;
  byId('action-confirm').hidden = !isPossible;
  byId('action-token-field').hidden = !needsToken;
  byId('admin-token').required = needsToken;
  byId('action-confirm').disabled = isBusy;
  setText(byId('action-confirm'), isBusy ? 'Working…' : action.verb);
  setText(byId('action-cancel'), isBusy || !isPossible ? 'Close' : 'Cancel');
  setText(byId('action-error'), error);
}

async function perform(action) {
  const dialog = byId('action');
  const isShown = () => dialog.open && current === action;
  const token = adminToken(action) ?? byId('admin-token').value.trim();
  showState(action, true);
  try {
    const result = await action.run((member, path, body) =>
      request('POST', `${member.base}v1/${path}`, token, ACTION_TIMEOUT_MS, body));
    setToken('admin', token);
    if (isShown()) {
      dialog.close();
    }
    toast(result, 'good');
  } catch (error) {
    if (error.status === 401 || error.status === 403) {
      setToken('admin', null);
    }
    if (isShown()) {
      showState(action, false, describe(error));
      byId('admin-token').select();
    } else {
      toast(describe(error), 'bad');
    }
  }
}

function ask(action) {
  const dialog = byId('action');
  current = action;
  setText(byId('action-title'), action.title);
  setText(byId('action-text'), action.text);
  showCommand(action);
  showState(action, false);
  dialog.onclose = () => (byId('admin-token').value = '');
  byId('action-cancel').onclick = () => dialog.close();
  dialog.querySelector('form').onsubmit = (event) => {
    event.preventDefault();
    perform(action);
  };
  dialog.showModal();
}

export function transferLeadership(cluster, member) {
  ask({
    title: `Make node ${member.id} the leader?`,
    text: 'The leader finishes its in-flight commands and steps down. Clients wait briefly, and no command is lost.',
    verb: 'Transfer leadership',
    target: cluster.leader ?? cluster.reference,
    command: ['leader', 'transfer', `--to=${member.id}`],
    async run(post) {
      if (!cluster.leader) {
        throw new ApiError(503, 'no leader answers this browser; try again after the election');
      }
      const {body} = await post(cluster.leader, 'leader', {leader: member.id});
      return `Node ${body.leader} is now the leader.`;
    },
  });
}

export function takeSnapshot(cluster, member) {
  ask({
    title: `Take a snapshot on node ${member.id}?`,
    text: 'The node applies no commands while it saves its state, and catches up afterwards.',
    verb: 'Take snapshot',
    target: member,
    command: ['snapshot', 'take'],
    async run(post) {
      let response;
      do {
        // The node holds each request for five seconds while it is still writing.
        response = await post(member, 'snapshot');
      } while (response.status === ACCEPTED);
      return `Node ${member.id} has a snapshot of instance ${integer(response.body.instance)}.`;
    },
  });
}
