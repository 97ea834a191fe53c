// The views of the course, from internal/view/course/view.go.

/** The page only passes a state on. */
export interface State {
  chapter?: string;
  step?: string;
}

export type Mark = 'good' | 'bad' | '';

export interface View {
  lead: string;
  title: string;
  text: string[];
  lanes?: Lanes;
  history?: Bar[];
  table?: string[][];
  seeds?: Mark[];
  says?: Line[];
  rows: Row[];
  first: number;
  earns?: string[];
}

export interface Line {
  text: string;
  mark?: Mark;
}

export interface Row extends Line {
  note?: string;
  actions: Action[];
}

export interface Action {
  label: string;
  chosen?: boolean;
  go?: State;
  lesson?: string;
  play?: import('./types.js').Ask & { text: string };
}

export interface Lanes {
  nodes: string[];
  arrows: Arrow[];
}

export interface Arrow {
  time: string;
  from: number;
  to: number;
  text: string;
  fate?: 'pending' | 'held' | 'lost';
}

export interface Bar {
  client: string;
  from: number;
  to: number;
  label: string;
  mark?: Mark;
}
