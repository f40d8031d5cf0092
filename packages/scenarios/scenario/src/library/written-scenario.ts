// A built-in scenario as it is written, as far as mapping reads it. The other fields pass through unchanged.

export interface WrittenExpectation {
  readonly metric: string;
  readonly of?: string;
  readonly region?: string;
  readonly phase?: string;
  readonly percentile?: string;
  readonly workload?: string;
  readonly count?: string;
  readonly timesRttTo?: string;
  readonly above?: number;
  readonly atLeast?: number;
  readonly atMost?: number;
  readonly below?: number;
  readonly near?: { readonly value: number; readonly within: number };
  readonly [field: string]: unknown;
}

export interface WrittenWorkload {
  readonly name?: string;
  readonly clientRegion: string;
  readonly ratePerSecond?: number;
  readonly itinerary?: readonly string[];
}

export interface WrittenStep {
  readonly fault?: {
    readonly kind: string;
    readonly a?: string;
    readonly b?: string;
    readonly to?: string;
    readonly target?: string;
    readonly rttMs?: number;
  };
}

export interface WrittenScenario {
  readonly name: string;
  readonly title?: string;
  readonly description?: string;
  readonly duration?: string;
  readonly phases?: readonly { readonly name: string; readonly duration: string }[];
  readonly workloads?: readonly WrittenWorkload[];
  readonly timeline?: readonly WrittenStep[];
  readonly expectations: readonly WrittenExpectation[];
}
