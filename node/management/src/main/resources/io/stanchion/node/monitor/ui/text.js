// Names, numbers, sizes and durations as people read them.

const SIZES = ['B', 'kB', 'MB', 'GB', 'TB'];

/** 1 234 567, with narrow blanks. */
export function count(number) {
  return Math.round(number).toString().replace(/\B(?=(\d{3})+$)/g, '\u202f');
}

/** "1 message" or "12 messages". */
export function counted(number, thing) {
  return `${count(number)} ${thing}${number === 1 ? '' : 's'}`;
}

/** 0.4, 12 or 1 234 per second; empty if it is unknown. */
export function rate(perSecond) {
  if (perSecond === undefined) {
    return '';
  }
  return perSecond > 0 && perSecond < 10 ? perSecond.toFixed(1) : count(perSecond);
}

/** 512 B, 1.5 kB or 120 MB. */
export function size(bytes) {
  let unit = 0;
  while (bytes >= 1000 && unit < SIZES.length - 1) {
    bytes /= 1000;
    unit++;
  }
  return `${unit === 0 || bytes >= 100 ? Math.round(bytes) : bytes.toFixed(1)} ${SIZES[unit]}`;
}

/** 0.4 s, 41 s, 12 min, 5 h or 3 days: as on the command line. */
export function duration(millis) {
  const seconds = millis / 1000;
  if (seconds < 10) {
    return `${millis % 1000 < 100 ? Math.floor(seconds) : seconds.toFixed(1)} s`;
  } else if (seconds < 120) {
    return `${Math.floor(seconds)} s`;
  } else if (seconds < 7200) {
    return `${Math.floor(seconds / 60)} min`;
  }
  return seconds < 172800 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86400)} days`;
}

/** 0.4 ms, 12 ms or 1.5 s. */
export function latency(micros) {
  if (micros === undefined) {
    return '';
  }
  const millis = micros / 1000;
  if (millis >= 1000) {
    return `${(millis / 1000).toFixed(1)} s`;
  }
  return `${millis < 10 ? millis.toFixed(1) : Math.round(millis)} ms`;
}

/** 2026-01-31 09:15:00, in the time zone of the reader. */
export function time(millis) {
  const local = new Date(millis - new Date(millis).getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, 19).replace('T', ' ');
}

/**
 * A name that a client has chosen. Characters that are invisible, or that turn the direction of the text around, could make one name look
 * like another; they become visible here.
 */
export function name(text) {
  return text.replace(/[\p{C}\p{Zl}\p{Zp}]/gu, hidden => `\\u{${hidden.codePointAt(0).toString(16)}}`);
}

/** The name by which an operator finds a consumer, as on the command line. */
export function consumerName(consumer) {
  const {durable_name: durable, queue_group: group} = consumer;
  return durable && group ? `${durable}:${group}` : consumer.name || durable || group || consumer.members[0]?.client_id || '';
}

/** "durable archive of worker-3", "queue group jobs" or "subscription of worker-3". */
export function consumerTitle(consumer) {
  const client = name(consumer.members[0]?.client_id ?? '');
  if (consumer.queue_group) {
    return `queue group ${name(consumerName(consumer))}`;
  }
  return consumer.durable_name ? `durable ${name(consumer.durable_name)} of ${client}` : `subscription of ${client}`;
}

/** The name by which an operator finds a stream, as on the command line. */
export function qualified(account, stream) {
  return account === '$G' ? stream : `${account}/${stream}`;
}

/** In a request, a name without an account would stand for the streams of all accounts. */
export function withAccount(path) {
  return path.includes('/') ? path : `$G/${path}`;
}
