// Formats numbers for display. An unknown value is shown as a dash.

const UNKNOWN = '–';
const INTEGER = new Intl.NumberFormat('en-US', {maximumFractionDigits: 0});
const THREE_DIGITS = new Intl.NumberFormat('en-US', {maximumSignificantDigits: 3});

function scaled(value, step, units) {
  if (!Number.isFinite(value)) {
    return UNKNOWN;
  }
  let unit = 0;
  while (value >= 999.5 && unit < units.length - 1) {
    value /= step;
    unit++;
  }
  return THREE_DIGITS.format(value) + units[unit];
}

export const integer = (value) => (Number.isFinite(value) ? INTEGER.format(value) : UNKNOWN);
export const compact = (value) => scaled(value, 1000, ['', 'k', 'M']);
export const nanos = (value) => scaled(value, 1000, [' ns', ' µs', ' ms', ' s']);
export const bytes = (value) => scaled(value, 1024, [' B', ' KiB', ' MiB', ' GiB', ' TiB']);
export const plural = (count, noun) => `${integer(count)} ${noun}${count === 1 ? '' : 's'}`;
export const capital = (text) => text.charAt(0).toUpperCase() + text.slice(1);
export const sentence = (text) => capital(text) + (text.endsWith('.') ? '' : '.');

/** Returns the time of day in the browser's time zone. */
export const clock = (epochMs) => new Date(epochMs).toTimeString().slice(0, 8);

export function ago(epochMs) {
  const seconds = Math.max(0, Math.round((Date.now() - epochMs) / 1000));
  if (seconds < 120) {
    return `${seconds} s ago`;
  }
  return seconds < 7200 ? `${Math.floor(seconds / 60)} min ago` : `${Math.floor(seconds / 3600)} h ago`;
}
