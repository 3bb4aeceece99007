// The state of the cluster: asked for again and again, and put into the page as text, never as HTML.
import { Gone, Locked, ask, codeOf, failure, root, token, useToken } from './api.js';
import { $, make, number, quoted, report, several, size, write } from './dom.js';

for (const link of document.querySelectorAll('footer a')) link.href = root + link.getAttribute('href');

// From one look at the cluster to the next; each is a question to every node.
const CALM_MS = 5000, BUSY_MS = 2000;
// The node waits for others for a second at most; where itself it takes longer, something is wrong.
const PATIENCE_MS = 5000;
// Rows of a table that is folded.
const ROWS = 12;
// Columns into which the words are divided in a picture: no node's drawing has more parts than half.
const COLUMNS = 1000;

// --- What is shown ---

// Leaves the same rows in place, so that the focus stays.
export function showRows(body, shown) {
  if (shown.length !== body.children.length || shown.some((row, i) => row !== body.children[i])) {
    body.replaceChildren(...shown);
  }
}

// A sentence whose 'trifecta ...' are commands to type.
function writeAdvice(element, sentence) {
  if (element.dataset.sentence === sentence) return;
  element.dataset.sentence = sentence;
  element.replaceChildren(...sentence.split(/'(trifecta[^']*)'/).map(
    (part, i) => i % 2 ? make('code', {}, part) : part));
}

const sum = (list, key) => list.reduce((total, one) => total + one[key], 0);

const AWAY = ['down', 'suspect', 'drained', 'refusing'];
const isAway = node => AWAY.includes(node.state);

// `health`: healthy, degraded, or anything else where it is not known.
function showVerdict(health, state, { next = '', spare = '', notes = [] } = {}) {
  $('verdict').className = health;
  write($('state'), state);
  writeAdvice($('next'), next);
  write($('spare'), spare);
  const list = $('notes');
  while (list.children.length > notes.length) list.lastChild.remove();
  notes.forEach((note, i) => writeAdvice(list.children[i] || list.appendChild(make('li', {})), note));
  document.title = (['healthy', 'scoped'].includes(health) ? '' : `(${health}) `) + $('cluster').textContent + ' - Trifecta';
}

function showWorks(cluster) {
  const { operation } = cluster;
  const hints = sum(cluster.nodes, 'hints');
  $('under-way').hidden = !operation && !hints;
  write($('operation'), operation ? operation.detail : '');
  $('moved').hidden = !operation;
  $('moved').value = operation ? operation.done_ratio : 0;
  write($('hints'), hints ? `${several(hints, 'hint')} to deliver to nodes that were down or busy` : '');
}

function showFacts(cluster) {
  const { nodes } = cluster;
  const zones = new Set(nodes.map(node => node.zone).filter(zone => zone));
  write($('fact-words'), cluster.words === null ? 'unknown' : number(cluster.words));
  write($('fact-nodes'), `${nodes.filter(node => !isAway(node)).length} of ${nodes.length}`);
  write($('fact-zones'), String(zones.size || '-'));
  write($('fact-copies'), String(cluster.copies));
  write($('fact-bytes'), size(sum(nodes, 'bytes')));
  write($('fact-requests'), number(sum(nodes, 'requests_per_second')));
  $('facts').hidden = false;
}

// --- The nodes ---

const rows = new Map();  // by the node's id
let unfolded = false;

function rowOf(node) {
  if (!rows.has(node.id)) {
    const cell = name => make('td', { role: 'cell', class: name });
    rows.set(node.id, make('tr', { role: 'row' },
      make('th', { role: 'rowheader', scope: 'row' }), cell('zone'), cell('state'), cell('number share'),
      cell('number clock'), cell('picture')));
  }
  return rows.get(node.id);
}

function clockOf(node) {
  if (node.self || node.clock_offset_ms === null) return '-';
  return (node.clock_offset_ms > 0 ? '+' : '') + number(Math.round(node.clock_offset_ms)) + ' ms';
}

// What a search node has in place of a picture of its partitions.
function mirrorsOf({ mirror }) {
  if (!mirror) return 'search node';
  const behind = mirror.partitions_behind ? `, ${number(mirror.partitions_behind)} behind` : '';
  return `search node: ${several(mirror.partitions, 'mirror')}${behind}, lag ${(mirror.age_ms / 1000).toFixed(1)} s`;
}

function showRow(node) {
  const row = rowOf(node);
  const [name, zone, state, share, clock, picture] = row.children;
  write(name, node.address);
  write(zone, node.zone || '-');
  write(state, node.state);
  write(share, (node.owns_ratio * 100).toFixed(1) + '%');
  write(clock, clockOf(node));
  if (node.role === 'search') write(picture, mirrorsOf(node));
  row.className = isAway(node) ? 'away' : '';
  state.className = 'state ' + (isAway(node) ? 'away' : node.state === 'up' ? '' : 'changing');
  return row;
}

// Those that need somebody come first into a folded table; all stay in their order.
function showNodes(nodes) {
  const troubled = nodes.filter(node => node.state !== 'up');
  const chosen = new Set(unfolded ? nodes
    : [...troubled, ...nodes.filter(node => node.state === 'up')].slice(0, ROWS));
  showRows($('rows'), nodes.filter(node => chosen.has(node)).map(showRow));
  $('all-nodes').hidden = nodes.length <= ROWS;
  $('all-nodes').setAttribute('aria-expanded', String(unfolded));
  write($('all-nodes'), unfolded ? `Show only ${ROWS}` : `Show all ${number(nodes.length)} nodes`);
}

// --- The ranges ---

// Each with `from` and `to`, the columns of the picture that it fills by what it holds.
let ranges = [];
let shares = new Map();  // by the address of a node: the ranges that are `held` there, or `coming`
let pointed = [-1, -1];  // the first and last that are looked at; -1: none
let searched = null;  // the arguments of pointTo, if that has set `pointed`

// How high a drawing is in each column, up to 1: as `height` says of a range there. Of several ranges
// in one column `choose`, Math.max or Math.min, takes one.
function columns(these, height, choose = Math.max) {
  const high = new Array(COLUMNS).fill(choose === Math.max ? 0 : 1);
  for (const range of these) {
    for (let at = range.from; at < range.to; ++at) high[at] = choose(high[at], height(range));
  }
  return high;
}

function outline(high) {
  let path = '';
  for (let begin = 0, end; begin < COLUMNS; begin = end) {
    for (end = begin + 1; high[end] === high[begin]; ++end);
    if (high[begin]) path += `M${begin} 1H${end}V${(1 - high[begin]).toFixed(2)}H${begin}z`;
  }
  return path;
}

function strip(paths) {
  const SVG = 'http://www.w3.org/2000/svg';
  const picture = document.createElementNS(SVG, 'svg');
  picture.setAttribute('viewBox', `0 0 ${COLUMNS} 1`);
  picture.setAttribute('preserveAspectRatio', 'none');
  picture.setAttribute('class', 'strip');
  picture.setAttribute('aria-hidden', 'true');
  for (const [name, d] of Object.entries(paths)) {
    if (!d) continue;
    const path = picture.appendChild(document.createElementNS(SVG, 'path'));
    path.setAttribute('class', name);
    path.setAttribute('d', d);
  }
  return picture;
}

// Draws anew only what has changed.
function draw(cell, paths) {
  const drawn = JSON.stringify(paths);
  if (cell.dataset.drawn === drawn) return;
  cell.dataset.drawn = drawn;
  cell.replaceChildren(strip(paths));
}

const leadOf = collection => collection ? `\x01${collection}\x01w` : '';

// A string that sorts like the partition's first key (storage/base/key.h). Outside the default collection
// that key is described as "[NAME] text", "[NAME blocks] text", "[catalog] NAME" or "[blocks] text".
// A boundary between two names may have any characters in place of NAME, as in "[products ]".
function keyOf({ begin, collection_begin }) {
  if (!collection_begin) return begin;
  const [, name, blocks, text = ''] = collection_begin.match(/^\[(.*?)( blocks)?\](?: (.*))?$/s);
  if (blocks) return `\x01${name}\x01b${text}`;
  return (name === 'catalog' ? '\x02' : name === 'blocks' ? '\x03' : name === 'synonyms' ? '\x04' : leadOf(name)) + text;
}

function takeRing(ring) {
  const begins = ring.partitions.map(range => range.collection_begin ?? range.begin);
  // A byte more for each, so that those of an empty cluster can be seen.
  const all = sum(ring.partitions, 'bytes') + ring.partitions.length;
  let bytes = 0;
  ranges = ring.partitions.map((range, i) => {
    const from = Math.floor(COLUMNS * bytes / all);
    bytes += range.bytes + 1;
    const to = Math.max(from + 1, Math.floor(COLUMNS * bytes / all));
    return { ...range, i, from, to, key: keyOf(range), begin: begins[i], end: begins[i + 1] };
  });
  shares = new Map();
  const shareOf = owner => {
    if (!shares.has(owner)) shares.set(owner, { held: [], coming: [] });
    return shares.get(owner);
  };
  for (const range of ranges) {
    for (const owner of range.owners) shareOf(owner).held.push(range);
    for (const owner of range.moving_to || []) {
      if (!range.owners.includes(owner)) shareOf(owner).coming.push(range);
    }
  }
  const axis = [];
  for (const range of ranges) {
    // Room for a few characters on a telephone.
    if (axis.length && range.from < axis.at(-1).from + COLUMNS / 9) continue;
    if (range.from < COLUMNS * 0.93) axis.push(range);
  }
  $('axis').replaceChildren(...axis.slice(1).map((range, i) => {
    // A collection is named at its first mark only.
    const name = range.collection_begin?.match(/^\[.*?\] /)?.[0];
    const label = name && axis[i].begin.startsWith(name) ? range.begin.slice(name.length) : range.begin;
    const mark = make('span', {}, [...label].slice(0, label.startsWith('[') ? 4 : 3).join(''));
    mark.style.left = 100 * range.from / COLUMNS + '%';
    return mark;
  }));
}

function showRanges(cluster) {
  const away = new Set(cluster.nodes.filter(node => node.role !== 'search' && isAway(node)).map(node => node.address));
  const counts = new Map();
  for (const range of ranges) {
    range.up = range.owners.filter(owner => !away.has(owner)).length;
    const kind = `${range.up} of ${range.owners.length}`;
    counts.set(kind, (counts.get(kind) || 0) + 1);
  }
  const quorum = Math.max(cluster.read_quorum, cluster.write_quorum);
  const isLow = range => range.up < range.owners.length, isShort = range => isLow(range) && range.up < quorum;
  // Copies that are missing show above those that answer.
  draw($('copies'), {
    missing: outline(columns(ranges.filter(isLow), () => 1)),
    short: outline(columns(ranges.filter(isShort), () => 1)),
    answering: outline(columns(ranges, range => range.up / range.owners.length, Math.min)),
  });
  const copies = [...counts].sort().reverse().map(([kind, count]) =>
    counts.size === 1 ? `${kind} replicas up` : `${number(count)} with ${kind} replicas up`);
  write($('ranges'), `${several(ranges.length, 'partition')}: ${copies.join(', ')}`);
  for (const node of cluster.nodes) {
    const cell = rowOf(node).lastChild;
    if (!cell.isConnected || node.role === 'search') continue;
    const { held, coming } = shares.get(node.address) || { held: [], coming: [] };
    draw(cell, {
      held: outline(columns(held, () => isAway(node) ? 0.3 : 1)),
      coming: outline(columns(coming, () => 0.5)),
    });
  }
  $('together').hidden = $('picture-title').hidden = false;
  $('copies').setAttribute('aria-valuemax', ranges.length);
  searched ? pointTo(...searched) : point(...pointed);
}

const HINT = 'Full bar: stored on this node. Half bar: moving to it. Low bar: the node is unavailable. ' +
  'Point at the top bar, or search, to see one partition.';

function textOf(range) {
  const words = range.end === undefined ? range.begin ? `from ${quoted(range.begin)} to the end` : 'all words'
    : range.begin ? `from ${quoted(range.begin)} up to ${quoted(range.end)}`
    : `before ${quoted(range.end)}`;
  const moves = range.moving_to ? `, moving to ${range.moving_to.join(', ')}` : '';
  return `Partition ${number(range.i + 1)}, ${words}: about ${size(range.bytes)} on ` +
    range.owners.join(', ') + moves;
}

function textOfSeveral(these) {
  const owners = new Set(these.flatMap(range => range.owners));
  return `Partitions ${number(these[0].i + 1)} to ${number(these.at(-1).i + 1)}: about ` +
    `${size(sum(these, 'bytes'))} on ${several(owners.size, 'node')}`;
}

// Shows these ranges, neighbours by their indices, through all rows; none where there is no `first`.
function point(first, last = first) {
  pointed = [first, last];
  searched = null;
  const table = $('nodes'), these = ranges.slice(first, last + 1);
  const any = first >= 0 && these.length > 0;
  table.classList.toggle('pointing', any);
  write($('range'), !any ? HINT : these.length === 1 ? textOf(these[0]) : textOfSeveral(these));
  if (!any) return;
  const { from } = these[0], { to } = these.at(-1);
  table.style.setProperty('--from', 100 * from / COLUMNS + '%');
  table.style.setProperty('--width', 100 * (to - from) / COLUMNS + '%');
  $('copies').setAttribute('aria-valuenow', first + 1);
  $('copies').setAttribute('aria-valuetext', $('range').textContent);
}

// Shows where the words are that begin so. Ranges are in the order of bytes, which is that of code
// points.
export function pointTo(text, collection) {
  const prefix = leadOf(collection) + text;
  const pointsOf = text => [...text].map(character => character.codePointAt(0));
  const typed = pointsOf(prefix);
  // Where the range begins: before all such words (-1), among them (0), or after them (1).
  const side = ({ key }) => {
    const points = pointsOf(key), i = typed.findIndex((point, at) => point !== points[at]);
    return i < 0 ? 0 : points[i] > typed[i] ? 1 : -1;
  };
  const last = ranges.findLastIndex(range => side(range) <= 0);
  const first = ranges.findLastIndex(range => side(range) < 0 || range.key === prefix);
  text ? point(Math.max(first, 0), last) : point(-1);
  searched = [text, collection];
}

function pointAt(event) {
  const box = $('copies').getBoundingClientRect();
  const column = COLUMNS * (event.clientX - box.left) / box.width;
  point(ranges.findLastIndex(range => range.from <= column));
}
$('copies').addEventListener('pointermove', pointAt);
$('copies').addEventListener('pointerdown', pointAt);
// A finger leaves as soon as it has tapped.
$('copies').addEventListener('pointerleave', event => { if (event.pointerType === 'mouse') point(-1); });
$('copies').addEventListener('blur', () => point(-1));
$('copies').addEventListener('focus', () => point(Math.max(pointed[0], 0)));
$('copies').addEventListener('keydown', event => {
  const leap = Math.max(1, Math.round(ranges.length / 10)), last = ranges.length - 1, [now] = pointed;
  const to = { ArrowRight: now + 1, ArrowUp: now + 1, ArrowLeft: now - 1, ArrowDown: now - 1,
               PageUp: now + leap, PageDown: now - leap, Home: 0, End: last }[event.key];
  if (to === undefined) return;
  event.preventDefault();
  point(Math.max(0, Math.min(last, to)));
});

// --- Again and again ---

let cluster = null;     // the last document
let ringEpoch = null;   // of the ranges that are drawn
let ringDue = 0;
let timer = 0;
export let isScoped = false;  // the token is limited to some collections

// A cluster of 8,192 ranges has a megabyte of them: as they change, they come once in 40 s.
const RING_MS_PER_RANGE = 5;

async function refreshRing() {
  if (cluster.ring_epoch === ringEpoch || performance.now() < ringDue) return;
  const ring = await ask('api/v1/ring');
  takeRing(ring);
  ringEpoch = ring.ring_epoch;
  ringDue = performance.now() + RING_MS_PER_RANGE * ring.partitions.length;
}

// The map has its own line for errors, which say nothing about the cluster's health.
async function refreshMap() {
  try {
    await refreshRing();
    showRanges(cluster);
    report($('map-error'), '');
  } catch (error) {
    $('together').hidden = true;
    report($('map-error'), failure('cannot draw the partition map', error));
  }
}

function showCluster() {
  const notes = cluster.notes.filter(note => note !== cluster.operation?.detail);
  showVerdict(cluster.health, cluster.verdict,
    { next: cluster.next_step || '', spare: cluster.may_fail.detail, notes });
  write($('source'), `reported by ${cluster.nodes.find(node => node.self).address} at ` +
    new Date().toLocaleTimeString());
  showWorks(cluster);
  showFacts(cluster);
  showNodes(cluster.nodes);
}

// The browser sends no token when it follows a link. Where one is needed, the link leads to a copy of
// the document that the page has.
function linkDocument() {
  const link = $('document');
  if (!token) return;
  URL.revokeObjectURL(link.href);
  const text = JSON.stringify(cluster, null, 2);
  link.href = URL.createObjectURL(new Blob([text], { type: 'application/json' }));
}

function showFailure(error) {
  if (error instanceof Locked) {
    showVerdict('locked', 'this cluster requires an access token',
      { notes: token ? ['the node rejected the token'] : [] });
    $('token-form').hidden = false;
    $('open').hidden = $('document').hidden = $('change-token').hidden = true;
    return;
  }
  const others = (cluster?.nodes || []).filter(node => !node.self && !isAway(node));
  const next = error instanceof Gone && others.length
    ? 'open this page on another node: ' + others.slice(0, 5).map(node => node.address).join(', ') : '';
  showVerdict('unknown', error.message, { next, notes: cluster ? ['the data below may be out of date'] : [] });
}

// Null for a scoped token. Another request then tells whether the node responds and still accepts it.
async function readCluster() {
  const signal = AbortSignal.timeout(PATIENCE_MS);
  if (isScoped) return ask('api/v1/collections?limit=1', signal).then(() => null);
  return ask('api/v1/cluster', signal).catch(error => {
    if (codeOf(error) !== 'token_out_of_scope') throw error;
    return null;
  });
}

function showTokenForm(shown) {
  const hadFocus = $('token-form').contains(document.activeElement);
  $('token-form').hidden = !shown;
  $('change-token').ariaExpanded = String(shown);
  if (shown || hadFocus) $(shown ? 'token' : 'cluster').focus();
}

async function refresh() {
  clearTimeout(timer);
  const sent = token;
  try {
    const status = await readCluster();
    if (sent !== token) return;
    cluster = status;
    isScoped = !cluster;
    if ($('change-token').ariaExpanded !== 'true') showTokenForm(false);
    $('open').hidden = false;
    $('change-token').hidden = !token;
    $('whole-cluster').hidden = $('document').hidden = isScoped;
    document.dispatchEvent(new Event('refreshed'));
    if (isScoped) {
      showVerdict('scoped', "this token is limited to some collections, so the cluster's status is not shown");
    } else {
      cluster.nodes.sort((a, b) => a.address.localeCompare(b.address, 'en', { numeric: true }));
      showCluster();
      linkDocument();
      await refreshMap();
    }
  } catch (error) {
    if (sent !== token) return;
    showFailure(error);
  }
  const busy = !isScoped && (cluster?.health !== 'healthy' || cluster.operation);
  clearTimeout(timer);
  timer = setTimeout(() => { if (!document.hidden) refresh(); }, busy ? BUSY_MS : CALM_MS);
}

document.addEventListener('visibilitychange', () => { if (!document.hidden) refresh(); });
$('all-nodes').addEventListener('click', () => {
  unfolded = !unfolded;
  showNodes(cluster.nodes);
  refreshMap();
});
$('change-token').addEventListener('click', () => showTokenForm($('token-form').hidden));
$('token-form').addEventListener('submit', event => {
  event.preventDefault();
  useToken($('token').value.trim());
  $('token').value = '';
  $('change-token').ariaExpanded = 'false';
  isScoped = false;
  refresh();
});
refresh();
