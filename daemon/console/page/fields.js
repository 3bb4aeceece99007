// The setting `fields` as requests carry it. The node decides what its roles mean.

/** @typedef {Record<string, string | string[] | boolean | undefined>} Fields */

// A preview guesses those that it is not given, and a collection keeps the last two.
const FIELD_LISTS = ['aliases', 'details', 'tags', 'value', 'location', 'hidden', 'discard'];

/** @type {(fields: Fields, member: string) => string[]} */
export const namesIn = (fields, member) => [fields[member] ?? []].flat().map(String);

/**
 * The same setting, with nothing left to guess or to inherit.
 * @param {Fields} fields
 * @returns {Fields}
 */
export const spelledOut = fields => ({ ...Object.fromEntries(FIELD_LISTS.map(member => [member, []])), weight: 'none', ...fields });

/**
 * The setting as it is stored, which inherits no hidden or discarded path.
 * @param {Fields} fields
 * @returns {Fields}
 */
export const settingOf = fields => ({ hidden: [], discard: [], ...fields });
