// A collection's synonyms, edited as lines of text.
import { field, quoted } from './dom.js';
import { mergeLists } from './draft.js';
import { controlsOfLines } from './draft_controls.js';
/** @import { ListFormat } from './draft.js' */

// A JSON string, or else the text up to a comma.
const SYNONYM_MEMBER = /\s*("(?:[^"\\\t]|\\["\\bfnrt]|\\u[\da-f]{4})*")\s*(?=,|$)|[^,]+/g;

/** @param {string[]} members */
const lineOfGroup = members =>
  members.map(member => /^["\s]|[,\r\n]|\s$/.test(member) ? JSON.stringify(member) : member).join(', ');

/** @type {(line: string) => string[]} */
const groupOfLine = line =>
  [...line.matchAll(SYNONYM_MEMBER)].map(([text, string]) => string ? JSON.parse(string) : text.trim()).filter(Boolean);

/** @type {ListFormat<string>} */
const SYNONYMS_FORMAT = {
  name: 'synonyms',
  decode: groups => groups.map(lineOfGroup),
  encode: lines => lines.map(groupOfLine).filter((group, i) => {
    if (group.length === 1) throw new Error(`line ${i + 1} has only ${quoted(group[0])}; add its synonym after a comma`);
    return group.length > 0;
  }),
  describe: line => line,
  merge: mergeLists,
};

export class SynonymsPanel {
  #text = field('synonym-lines');
  #controls;

  /** @param {(query: string) => void} tryQuery */
  constructor(tryQuery) { this.#controls = controlsOfLines(SYNONYMS_FORMAT, tryQuery); }

  /** @param {string} collection */
  open(collection) { this.#controls.open(collection); }

  /**
   * Puts the caret where the query's synonym belongs: at the end of its group, which is new if it has none.
   * @param {string} query In lower case.
   */
  start(query) {
    const { draft } = this.#controls;
    if (!draft?.base) return this.#text.focus();
    const lines = [...draft.entries];
    let at = lines.findIndex(line => groupOfLine(line).some(member => member.toLowerCase() === query));
    if (at < 0) at = lines.push(lineOfGroup([query])) - 1;
    lines[at] = lines[at].replace(/[,\s]*$/, ', ');
    this.#controls.query = query;
    draft.edit(lines);
    const caret = lines.slice(0, at + 1).join('\n').length;
    this.#text.setSelectionRange(caret, caret);
    this.#text.focus();
  }
}
