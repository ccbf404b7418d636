// Helpers that build elements and format values. All text goes through textContent, so it is never parsed as HTML.
const $ = id => document.getElementById(id);

function filled(node, text, attributes) {
  if (text !== undefined && text !== null) node.textContent = text;
  for (const [key, value] of Object.entries(attributes)) node.setAttribute(key, value);
  return node;
}
const element = (name, text, attributes = {}) => filled(document.createElement(name), text, attributes);
const shape = (name, attributes, text) => filled(document.createElementNS('http://www.w3.org/2000/svg', name), text, attributes);
const holding = (node, ...children) => { node.append(...children); return node; };

function legendEntry(colour, text) {
  const swatch = element('i');
  swatch.style.background = `var(--${colour})`;
  return holding(element('li'), swatch, text);
}

// The digests that the reader has expanded. They stay expanded when the page is redrawn.
const expanded = new Set();
const digestText = digest => expanded.has(digest) ? digest : `${digest.slice(0, 12)}…`;

function digestButton(digest) {
  const button = element('span', digestText(digest), { class: 'digest', role: 'button', tabindex: 0, title: digest });
  const expand = () => { expanded.add(digest); filled(button, digest, { role: 'code' }); };
  button.addEventListener('click', expand);
  button.addEventListener('keydown', event => { if (event.key === 'Enter') expand(); });
  return button;
}

// Converts a message to nodes: text between backticks is a command, and a SHA-256 digest is shortened until it is clicked.
const richText = text => text.split('`').flatMap((part, i) => i % 2 ? element('code', part)
  : part.split(/\b([0-9a-f]{64})\b/).map((piece, j) => j % 2 ? digestButton(piece) : piece));

const capitalised = text => text[0].toUpperCase() + text.slice(1);
const sentence = text => text ? `${capitalised(text).replace(/\.$/, '')}.` : '';
const isNumber = value => typeof value === 'number' && Number.isFinite(value);
const grouping = new Intl.NumberFormat('en', { useGrouping: 'min2' });
const grouped = count => isNumber(count) ? grouping.format(count) : '–';
const counted = (count, noun) => `${grouped(count)} ${noun}${count === 1 ? '' : 's'}`;
const listed = names =>
  new Intl.ListFormat('en-GB').format(names.length > 5 ? [...names.slice(0, 5), `${names.length - 5} more`] : names);
const median = values => values.length ? values.toSorted((a, b) => a - b)[values.length >> 1] : NaN;

function duration(seconds) {
  if (seconds < 1) return `${Math.round(seconds * 1000)} ms`;
  if (seconds < 10) return `${seconds.toFixed(1)} s`;
  if (seconds < 120) return `${Math.round(seconds)} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86400)} days`;
}

const timeOf = date => date.toDateString() === new Date().toDateString() ? date.toLocaleTimeString() : date.toLocaleString();

const validationLoss = 'validation-loss';
const metricTitles = new Map(Object.entries({
  accuracy: 'Accuracy', loss: 'Loss', auc: 'AUC', precision: 'Precision', recall: 'Recall', f1: 'F1',
  'mean-absolute-error': 'Mean absolute error', r2: 'R²', [validationLoss]: 'Validation loss',
}));
// A script's metrics keep their own names.
const titleOf = metric => metricTitles.get(metric) ?? metric ?? '';
const isPercentage = metric => ['accuracy', 'recall', 'precision'].includes(metric);
// Whether the metric's best possible value is 1.
const isScore = metric => isPercentage(metric) || ['auc', 'f1', 'r2'].includes(metric);

function metricText(value, metric = measure) {
  if (!isNumber(value)) return '–';
  return isPercentage(metric) ? `${(value * 100).toFixed(1)} %` : isScore(metric) ? value.toFixed(3) : `${+value.toPrecision(4)}`;
}
