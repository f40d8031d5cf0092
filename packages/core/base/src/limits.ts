// Limits that both Raft and the topology enforce.

/** Voters per configuration. Each adds a message to every commit; beyond nine the majority only gets slower. */
export const VOTERS_MAX = 9;
