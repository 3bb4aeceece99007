// The roles of a file's columns, as the setting `fields` gives them. All functions are pure.

/**
 * @typedef {Record<string, string | string[] | boolean | undefined>} Fields
 * @typedef {'text' | 'id' | 'search' | 'filter' | 'number' | 'rank' | 'show'} Role
 * @typedef {object} Column
 * @property {string} name
 * @property {string[]} examples
 */

// A preview guesses those that it is not given, and a collection keeps the last two.
const FIELD_LISTS = ['aliases', 'details', 'tags', 'value', 'location', 'hidden', 'discard'];

/** @type {(fields: Fields, member: string) => string[]} */
export const namesIn = (fields, member) => [fields[member] ?? []].flat().map(String)
  .filter(name => member !== 'weight' || name !== 'none');

/** @type {(a: string, b: string) => boolean} */
export const isSameName = (a, b) => a.toLowerCase() === b.toLowerCase();
/** @type {(path: string, name: string) => boolean} */
const covers = (path, name) => path === '*' || `${name}.`.toLowerCase().startsWith(`${path}.`.toLowerCase());
/** @type {(a: string, b: string) => boolean} */
const overlaps = (a, b) => covers(a, b) || covers(b, a);

/** @type {(member: string, entry: string) => string} */
const pathIn = (member, entry) => member === 'tags' ? entry.slice(entry.indexOf('=') + 1)
  : member === 'order' ? entry.replace(/^-/, '') : entry;
/** @type {(fields: Fields, ...members: string[]) => string[]} */
const pathsIn = (fields, ...members) => members.flatMap(member => namesIn(fields, member).map(entry => pathIn(member, entry)));
/** @type {(fields: Fields, name: string, ...members: string[]) => boolean} */
const isReadBy = (fields, name, ...members) => pathsIn(fields, ...members).some(path => covers(path, name));

/**
 * The same setting, with nothing left to guess or to inherit.
 * @param {Fields} fields
 * @returns {Fields}
 */
export const spelledOut = fields => ({ ...Object.fromEntries(FIELD_LISTS.map(member => [member, []])), weight: 'none', ...fields });

/**
 * How much of a column a search key gets: the rules of storage/record/veil.h.
 * @param {Fields} fields
 * @param {string} name
 * @returns {'all' | 'part' | 'none'}
 */
export function visibilityOf(fields, name) {
  const hidden = namesIn(fields, 'hidden');
  const withheld = [...hidden, ...namesIn(fields, 'discard').filter(path => path !== '*')];
  const shown = pathsIn(fields, 'id', 'text', 'aliases', 'tags', 'value', 'weight', 'location', 'numbers', 'expires', 'details')
    .filter(path => overlaps(path, name) && !withheld.some(one => covers(one, path) || covers(one, name)));
  if (!shown.length) return 'none';
  return shown.some(path => covers(path, name)) && !withheld.some(path => covers(name, path)) ? 'all' : 'part';
}

/**
 * @param {Fields} fields
 * @param {string} name
 * @returns {Record<Role, boolean>}
 */
export const rolesOf = (fields, name) => ({
  text: isReadBy(fields, name, 'text'),
  id: isReadBy(fields, name, namesIn(fields, 'id').length ? 'id' : 'text'),
  search: isReadBy(fields, name, 'text', 'aliases', 'details', 'search'),
  filter: isReadBy(fields, name, 'tags'),
  number: isReadBy(fields, name, 'numbers'),
  rank: isReadBy(fields, name, 'weight', 'order'),
  show: visibilityOf(fields, name) !== 'none',
});

/**
 * What a column is used for beside its roles.
 * @param {Fields} fields
 * @param {string} name
 */
export const furtherUsesOf = (fields, name) => Object.entries({ aliases: 'other name', location: 'location', expires: 'expiry' })
  .filter(([member]) => isReadBy(fields, name, member)).map(([, use]) => use);

/**
 * @param {Fields} fields
 * @param {string} name
 */
export function privacyOf(fields, name) {
  const { search, filter, rank } = rolesOf(fields, name), visibility = visibilityOf(fields, name);
  if (visibility !== 'none') return visibility === 'all' ? 'Visitors see it' : 'Visitors see part of it';
  if (search || filter) return 'Not shown, but visitors can guess it';
  if (rank) return 'Not shown, but the order of results reveals it';
  return isReadBy(fields, name, 'discard') ? 'Not stored' : 'Private';
}

/**
 * Why a role cannot be changed; empty if it can.
 * @param {Fields} fields
 * @param {string} name
 * @param {Role} role
 * @param {boolean} keepsIds The items are stored already.
 */
export function obstacleTo(fields, name, role, keepsIds) {
  const has = rolesOf(fields, name), hasOwnId = namesIn(fields, 'id').length > 0;
  const isExact = namesIn(fields, 'tags').some(tag => covers(pathIn('tags', tag), name)
    && namesIn(fields, 'exact').some(key => isSameName(key, tag.split('=')[0])));
  const members = { text: ['text'], id: ['id'], search: ['aliases', 'details', 'search'], filter: ['tags'], number: [], rank: [], show: [] }[role];
  const parent = pathsIn(fields, ...members).find(path => path !== '*' && covers(path, name) && !isSameName(path, name));
  if (keepsIds && (role === 'id' || (role === 'text' && !hasOwnId))) return 'Stored items keep their ids. To change them, replace all items.';
  if (parent) return `It is a part of ${parent}.`;
  if (role === 'text' && has.text && namesIn(fields, 'text').length === 1) return 'Choose another title first.';
  if (role === 'id' && has.id && !hasOwnId) return 'Without another id, the title is the id.';
  if (role === 'search' && has.text) return 'The title is always searched.';
  if (role === 'show' && pathsIn(fields, 'id', 'text', 'aliases').some(path => overlaps(path, name)))
    return 'Visitors always see titles, ids and other names.';
  if (role === 'filter' && isExact) return 'Search keys may rely on this tag.';
  return role === 'rank' && namesIn(fields, 'order').length ? 'The member "order" of the fields ranks the items.' : '';
}

/** @type {(fields: Fields, member: string, entry: string) => Fields} */
const withEntry = (fields, member, entry) => ({ ...fields, [member]: [...namesIn(fields, member), entry] });

/** @type {(fields: Fields, isDropped: (path: string) => boolean, ...members: string[]) => Fields} */
function withoutPaths(fields, isDropped, ...members) {
  const rest = { ...fields };
  for (const member of members) {
    const kept = namesIn(fields, member).filter(entry => entry === '*' || !isDropped(pathIn(member, entry)));
    if (kept.length < namesIn(fields, member).length) rest[member] = kept;
  }
  return rest;
}

/** @type {(fields: Fields, name: string) => Fields} */
function concealed(fields, name) {
  const rest = withoutPaths(fields, path => covers(name, path), 'value');
  return visibilityOf(rest, name) === 'none' ? rest : withEntry(rest, 'hidden', name);
}

/** @type {(fields: Fields, name: string, role: Role) => Fields} */
function granted(fields, name, role) {
  const stored = withoutPaths(fields, path => overlaps(path, name), 'discard');
  if (role === 'rank') return { ...stored, weight: name };
  if (role === 'number') return withEntry(stored, 'numbers', name);
  if (role === 'search') return withEntry(stored, 'details', name);
  if (role === 'filter') return withEntry(stored, 'tags', name.includes('=') ? `${name.replaceAll('=', '_')}=${name}` : name);
  const shown = withoutPaths(stored, path => overlaps(path, name), 'hidden');
  if (role !== 'show') return withEntry(shown, role, name);
  return visibilityOf(shown, name) === 'all' ? shown : withEntry(shown, 'value', name);
}

/** @type {(fields: Fields, name: string, role: Role, columns: Column[]) => Fields} */
function revoked(fields, name, role, columns) {
  if (role === 'show') return concealed(fields, name);
  if (role === 'rank') return { ...fields, weight: 'none' };
  if (role === 'search' && namesIn(fields, 'search').includes('*')) {
    const strings = columns.filter(({ examples }) => examples.some(example => !/^(https?:\/\/|\{)/.test(example)));
    fields = { ...fields, search: strings.map(column => column.name) };
  }
  const members = { text: ['text'], id: ['id'], search: ['aliases', 'details', 'search'], filter: ['tags', 'split'], number: ['numbers'] }[role];
  const rest = withoutPaths(fields, path => isSameName(path, name), ...members);
  return role === 'id' && !namesIn(rest, 'id').length ? { ...rest, id: undefined } : rest;
}

/**
 * Gives a role to a column, or takes it away. That never reveals another column.
 * @param {Fields} fields
 * @param {Column[]} columns
 * @param {string} name
 * @param {Role} role
 * @returns {Fields}
 */
export function withRoleToggled(fields, columns, name, role) {
  const had = rolesOf(fields, name)[role];
  let changed = had ? revoked(fields, name, role, columns) : granted(fields, name, role);
  for (const { name: other } of columns) {
    const isOwn = !had && overlaps(name, other);
    if (!isOwn && visibilityOf(fields, other) === 'none') changed = concealed(changed, other);
  }
  return changed;
}

/**
 * The setting as it is sent, which inherits no hidden or discarded path.
 * @param {Fields} fields
 * @param {boolean} rederives
 * @returns {Fields}
 */
export const settingOf = (fields, rederives) => ({ hidden: [], discard: [], ...fields, rederive: rederives });
