// The entry point of the demo's page. It starts the console, and adds the failover button and the
// order book beside it. The imported modules are the console's.
import {request, setToken} from './api.js';
import {start} from './app.js';
import {byId, element, setText} from './dom.js';
import {clock, integer, nanos, sentence} from './format.js';

const POLL_MS = 400;
const TIMEOUT_MS = 10_000;
const STALE_MS = 2000;
const LEVELS = 7;
const TRADES = 8;

const get = async (path) => (await request('GET', `demo/${path}`, null, TIMEOUT_MS)).body;
const price = (units) => (units / 10_000).toFixed(2);

function card(id, title, note, ...content) {
  const created = element('section', 'card', element('header', '', element('h2', '', title), note), ...content);
  created.id = id;
  return created;
}

function table(body, ...headings) {
  const head = element('tr', '', ...headings.map((text, i) => element('th', i > 0 ? 'number' : '', text)));
  return element('table', 'book', element('thead', '', head), body);
}

function row(className, ...cells) {
  return element('tr', className, ...cells.map((text, i) => element('td', i > 0 ? 'number' : '', text)));
}

const kill = element('button', 'danger', 'Kill the leader');
const steps = element('ol', 'steps', element('li'), element('li'), element('li'));
const error = element('p', 'error');
const bookNote = element('p', 'note');
const depth = element('tbody');
const trades = element('tbody');
const side = element('aside', 'side',
    card('failover', 'Failover', kill, steps, error),
    card('depth', 'Order book', bookNote, table(depth, 'Price', 'Quantity', 'Total')),
    card('trades', 'Trades', '', table(trades, 'Time', 'Price', 'Quantity')));

function renderFailover({phase, killed, successor, gapNs}) {
  const done = killed ? {electing: 1, down: 2, restarting: 2, idle: 3}[phase] : 0;
  const texts = [
    done > 0 ? `Node ${killed} was killed with SIGKILL.` : 'The leader is killed with SIGKILL.',
    done > 1 ? `Node ${successor} took over. The client waited ${nanos(gapNs)}.` : 'The others elect a new leader.',
    done > 2 ? `Node ${killed} restarted and caught up.` : 'The node restarts after 5 s and catches up.',
  ];
  texts.forEach((text, i) => {
    setText(steps.children[i], text);
    steps.children[i].className = i < done ? 'done' : i === done && killed ? 'current' : '';
  });
  kill.disabled = phase !== 'idle';
}

function renderBook({symbol, timeMs, bids = [], asks = [], trades: recent = []}) {
  const sum = (levels) => levels.reduce((total, level) => total + level.quantity, 0);
  const largest = Math.max(sum(bids), sum(asks));
  const levelRows = (levels, name) => Array.from({length: LEVELS}, (unused, i) => {
    if (!levels[i]) {
      return row('', '', '', '');
    }
    const total = sum(levels.slice(0, i + 1));
    const created = row(name, price(levels[i].price), integer(levels[i].quantity), integer(total));
    created.style.setProperty('--depth', `${100 * total / largest}%`);
    return created;
  });
  const hasBoth = bids.length > 0 && asks.length > 0;
  depth.replaceChildren(
      ...levelRows(asks, 'ask').reverse(),
      row('spread', 'Spread', '', hasBoth ? price(asks[0].price - bids[0].price) : '–'),
      ...levelRows(bids, 'bid'));
  // A trade is coloured by the direction of the last change of price.
  const direction = (i) => (recent.slice(i).find((each) => each.price !== recent[i].price)?.price > recent[i].price ? 'fall' : 'rise');
  trades.replaceChildren(...recent.slice(0, TRADES).map((trade, i) =>
    row(direction(i), `${clock(trade.timeMs)}.${String(trade.timeMs % 1000).padStart(3, '0')}`,
        price(trade.price), integer(trade.quantity))));
  markBook(timeMs > Date.now() - STALE_MS ? '' : 'Waiting for the cluster', symbol);
}

function markBook(problem, symbol) {
  side.classList.toggle('outdated', problem !== '');
  setText(bookNote, problem || `${symbol} · linearizable reads`);
}

async function poll() {
  try {
    const [state, current] = await Promise.all([get('state'), get('token')]);
    if (current.token !== token) {
      // Another demo has started on this port.
      location.reload();
      return;
    }
    renderFailover(state.failover);
    renderBook(state.book);
  } catch {
    kill.disabled = true;
    markBook('The demo does not answer');
  }
  setTimeout(poll, POLL_MS);
}

const style = Object.assign(element('link'), {rel: 'stylesheet', href: 'demo.css'});
const styled = new Promise((resolve) => (style.onload = resolve));
document.head.append(style);
const [{token}] = await Promise.all([get('token'), styled]);

kill.id = 'kill';
kill.addEventListener('click', async () => {
  kill.disabled = true;
  setText(error, '');
  try {
    await request('POST', 'demo/kill-leader', token, TIMEOUT_MS);
  } catch (failure) {
    setText(error, sentence(failure.message));
  }
});
steps.setAttribute('aria-live', 'polite');
error.setAttribute('role', 'alert');
byId('summary').after(side);
setToken('read', token);
poll();
const route = (id) => new URL(`demo/node/${id}/`, location.href).href;
start([1, 2, 3].map(route), route);
