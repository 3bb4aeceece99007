// TypeScript declarations of <trifecta-search> and <trifecta-results>. See docs/web/search-box.md in Trifecta's source.

/** A search result. A word is an item whose id and text are the word. */
export interface Item {
  id: string;
  text: string;
  weight?: number;
  aliases?: string[];
  tags?: string[];
  value?: unknown;
  /** The column that is the whole `value`, if a template needs it. */
  value_name?: string;
  details?: string;
  location?: { lat: number; lon: number };
  /** Of several values, the least and the greatest. */
  numbers?: Record<string, number | [number, number]>;
  /** Whether a pin has put it first. */
  pinned?: boolean;
  /** From `near`, in meters. */
  distance?: number;
  /** The text or an alias in pieces; those at odd indexes matched. */
  matched?: string[];
  /** The details in such pieces, if a typed term was found there. */
  matched_details?: string[];
  /** Each detail that matched and may be shown, with the name of its column. */
  matched_fields?: { name?: string; matched: string[] }[];
  /** The typed terms that the item lacks. */
  missing?: string[];
  /** With `?explain=true` in `url`, under relevance ranking. */
  explain?: {
    /** `exact_cost`, rounded up. */
    cost: number;
    exact_cost?: number;
    strength?: 'close' | 'weak' | 'faint';
    exact_name: boolean;
    terms: { term: string; match: string; text?: string; in?: 'details'; field?: string; cost: number; exact_cost?: number }[];
    factors: Record<string, number>;
  };
  /** With `?explain=true` in `url`, under other rankings. Lower tiers come first. */
  tier?: number;
}

export interface Results {
  items: Item[];
  /** Shown below the items. */
  message?: string;
}

/** Has the response's status and error code, if there was a response. */
export interface SearchError extends Error {
  status?: number;
  code?: string;
}

export interface TrifectaSearchEventMap {
  'trifecta-select': CustomEvent<Item>;
  'trifecta-results': CustomEvent<{ query: string; items: Item[] }>;
  'trifecta-error': CustomEvent<SearchError>;
}

/** What both elements have. */
export interface TrifectaElement extends HTMLElement {
  /** Request headers, such as Authorization. */
  headers: Record<string, string>;
  /** What is shown beside a result. A string is never interpreted as HTML. */
  describe: (item: Item, items: Item[]) => string | Node;
}

export interface TrifectaResultsElement extends TrifectaElement {
  /** Searches again, for the input's text and the chosen filters. */
  search(): Promise<void>;
}

export interface TrifectaSearchElement extends TrifectaElement {
  /** The chosen item, or null if the text has changed since. Setting it also sets the text, and fires no event. */
  item: Item | null;
  /** The chosen item's id, or empty. Setting it takes effect at once, and the box looks the text up. */
  value: string;
  /** Where results come from. By default, a request to `url`. */
  source: (query: string, signal: AbortSignal) => Promise<Results>;
  disabled: boolean;
  required: boolean;
  readonly validity: ValidityState;
  readonly validationMessage: string;
  checkValidity(): boolean;
  reportValidity(): boolean;
  /** Searches for the input's text. Without `expanded`, the popup opens only if the input has the focus. */
  search(): Promise<void>;
  /** Closes the popup, and keeps a pending response from opening it again. */
  close(): void;
}

type Texts<Name extends string> = Record<`${Name}-text`, string>;

type CommonProps =
  Record<'url' | 'search-key' | 'tags' | 'label' | 'labels' | 'placeholder', string> &
  Record<'detail' | 'image' | 'href' | 'range' | 'near' | 'boost' | 'distinct-tag', string> &
  Texts<'no-results' | 'error' | 'waiting' | 'count' | 'missing' | 'pinned'> &
  Record<'limit' | 'within', number | `${number}`> &
  Record<'clicks' | 'miles' | 'no-log' | 'distinct', boolean> &
  Pick<TrifectaElement, 'headers' | 'describe'> &
  { [Name in keyof TrifectaSearchEventMap as `on${Name}`]: (event: TrifectaSearchEventMap[Name]) => void };

/** The attributes, properties and event handlers, as JSX sets them. */
export type TrifectaSearchProps = Partial<
  CommonProps & Record<'name' | 'value' | 'trigger', string> & Texts<'required' | 'unnamed'> &
  Record<'min-length', number | `${number}`> &
  Record<'submit' | 'suggest' | 'required' | 'disabled' | 'expanded', boolean> &
  Pick<TrifectaSearchElement, 'item' | 'source'>
>;

export type TrifectaResultsProps = Partial<
  CommonProps & Record<'facets' | 'ranges' | 'sorts' | 'for', string> & Record<'no-url' | 'buttons', boolean> &
  Texts<'filters' | 'clear' | 'more' | 'fewer' | 'from' | 'to' | 'sort' | 'best' | 'lowest' | 'highest'> &
  Texts<'previous' | 'next' | 'page' | 'narrow' | 'retry' | 'number' | 'date' | 'common'>
>;

declare global {
  interface HTMLElementTagNameMap {
    'trifecta-search': TrifectaSearchElement;
    'trifecta-results': TrifectaResultsElement;
  }
  interface GlobalEventHandlersEventMap extends TrifectaSearchEventMap {}
}
