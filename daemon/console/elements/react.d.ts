// Makes both elements known to JSX in React 19.
import type { DetailedHTMLProps, HTMLAttributes } from 'react';
import type { TrifectaResultsElement, TrifectaResultsProps, TrifectaSearchElement, TrifectaSearchProps } from './trifecta-search.js';

declare module 'react' {
  namespace JSX {
    interface IntrinsicElements {
      'trifecta-search': TrifectaSearchProps & DetailedHTMLProps<HTMLAttributes<HTMLElement>, TrifectaSearchElement>;
      'trifecta-results': TrifectaResultsProps & DetailedHTMLProps<HTMLAttributes<HTMLElement>, TrifectaResultsElement>;
    }
  }
}

export * from './trifecta-search.js';
