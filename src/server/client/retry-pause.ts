/** The first and the longest pause before a retry while there is no leader. */
const PAUSES = [10, 200] as const;

/** Exponential backoff with jitter, so that many clients do not retry at the same moment. */
export function pauseBeforeRetry(earlierPauses: number, mostMilliseconds: number): Promise<void> {
  const [first, max] = PAUSES;
  const milliseconds = Math.min(max, first * 2 ** earlierPauses) * (0.5 + Math.random() / 2);
  return new Promise((resolve) =>
    setTimeout(resolve, Math.min(Math.max(0, mostMilliseconds), milliseconds)),
  );
}
