// The admin actions. Each asks for confirmation, and for the admin token unless the tab has it.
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

function showState(action, isBusy, error = '') {
  const needsToken = tokens.admin === null;
  byId('action-token-field').hidden = !needsToken;
  byId('admin-token').required = needsToken;
  byId('action-confirm').disabled = isBusy;
  setText(byId('action-confirm'), isBusy ? 'Working…' : action.verb);
  setText(byId('action-cancel'), isBusy ? 'Close' : 'Cancel');
  setText(byId('action-error'), error);
}

async function perform(action) {
  const dialog = byId('action');
  const isShown = () => dialog.open && current === action;
  const token = tokens.admin ?? byId('admin-token').value.trim();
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
