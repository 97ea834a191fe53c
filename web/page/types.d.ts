// What the simulator sends to the page. Times are in microseconds, unless a name ends in _ns. Each type names its Go file.

/** ask.go. packed is the text as a link holds it, see packed.js. */
export interface Ask {
  run: string;
  seed: string;
  mutant?: string;
  knobs?: Record<string, string>;
  faults?: string[];
  text?: string;
  packed?: string;
}

/** catalog.go */
export interface Catalog {
  systems: System[];
  lessons: { steps: { run: Ask }[] }[];
}

export interface System {
  name: string;
  claim: string;
  described?: boolean;
  thumbnail?: import('./shapes.js').Sheet;
  scenarios: Scenario[];
}

export interface Scenario {
  name: string;
  shows: string;
  tags?: string[];
  seed?: string;
}

/** opened.go */
export interface Opened {
  name: string;
  shows: string;
  text: string;
  seed: string;
  mutant: string;
  mutants: string[];
  lasts: number;
  load?: Load;
  settings: Setting[];
  cure?: Setting;
  warnings: Mistake[];
}

export interface Load {
  value: number;
  unit: string;
}

export interface Setting {
  name: string;
  service?: string;
  label: string;
  value: string;
  help: string;
  choices?: string[];
  closed?: boolean;
  stated?: boolean;
  common?: boolean;
}

export interface Mistake {
  line: number;
  column: number;
  text: string;
}

export interface Checked {
  opened?: Opened;
  mistakes?: Mistake[];
}

/** observed.go */
export interface Observed {
  headline: string;
  worst: number;
  chart: Chart;
  window: number;
  labelled: boolean;
  services: Service[];
  calls: Call[];
}

export interface Chart {
  every: number;
  end: number;
  offered: number[];
  ok: number[];
  failed: number[];
  p50: number[];
  p99: number[];
  queue: number[];
}

/** The first service stands for the clients. */
export interface Service {
  name: string;
  selector: string;
  layer: number;
  row: number;
  nodes: number[];
  replicas: Replica[];
  windows: Numbers[];
}

export interface Replica {
  node: number;
  states: { at: number, word: string }[];
}

export interface Numbers {
  rate: number;
  errors?: number;
  p99?: number;
  cpu?: number;
  queue?: number;
  health: 'well' | 'strained' | 'failing';
  error?: string;
}

/** from and to are indexes of services. The lists count calls in each window. */
export interface Call {
  from: number;
  to: number;
  calls: number[];
  errors: number[];
  retries: number[];
}

/** trace.go */
export interface Traced {
  at: number;
  requests: { event: number, text: string, took: number, failed: boolean }[];
  event: number;
  trace?: Trace;
}

export interface Trace {
  text: string;
  client: string;
  error: string;
  start: number;
  took: number;
  focus: number;
  omitted: number;
  spans: Span[];
  logs: { at: number, node: string, text: string, error: boolean }[];
}

export interface Span {
  depth: number;
  kind: string;
  node: string;
  title: string;
  start: number;
  took: number;
  error?: string;
}

/** tray.go */
export type Move = 'deliver' | 'hold' | 'drop';

export interface Moment {
  at_ns: number;
  pending: Pending[];
  states: NodeState[];
  next_ns?: number;
  closed?: string;
}

export interface Pending {
  id: number;
  from: number;
  to: number;
  name: string;
  text: string;
  sent: number;
  due: number;
  held: boolean;
  lost: boolean;
  moves: Move[];
}

export interface Moved {
  fault: string;
  at_ns: number;
}

export interface NodeState {
  condition: number;
  fields: Record<string, string | number>;
}

/** end.go */
export interface End {
  report: { outcome: string, reproduce: string };
  pictures?: { first: boolean, views: import('./shapes.js').View[], error?: string };
  story: { text: string }[];
  faults: Period[];
  stale: number[];
  moves?: string[];
  view: { opened: Opened, observed?: Observed, traces?: Traced[] };
}

export interface Period {
  from: number;
  to: number;
  text: string;
}

/** The class Record of record.js, when its run is over. */
export interface Run {
  to: number;
  nodes: { name: string, client?: boolean }[];
  end: End;
  node(node: number, at: number): NodeState;
  broken(at: number): Map<string, number>;
  flying(at: number, linger: number): [sent: number, ended: number, from: number, to: number, arrived: boolean, name: string][];
}

/** Sends a request to the simulator, see session.go. */
export type Query = <Answer>(request: object) => Promise<Answer>;
