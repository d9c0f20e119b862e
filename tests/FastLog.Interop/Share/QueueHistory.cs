using System.Collections.Concurrent;
using FastLog.Client.Share;

namespace FastLog.Interop.Share;

/// <summary>What the workers of a queue printed and when they were killed, and what is wrong with that.</summary>
internal sealed class QueueHistory
{
    public const string Taken = "Taken";
    public const string Confirmed = "Confirmed";
    public const int DeliveryCountLimit = 10;

    private readonly ConcurrentQueue<Step> _steps = [];
    private readonly ConcurrentDictionary<string, long> _killedAt = [];

    public int TakenJobsCount => _steps.DistinctBy(step => step.Job).Count();

    public void Add(string worker, string line)
    {
        if (line.Split(' ') is ["job", var job, var count, var what, var at])
        {
            _steps.Enqueue(new Step(worker, int.Parse(job, null), int.Parse(count, null), what, long.Parse(at, null)));
        }
    }

    public void OnKilling(string worker, long at) => _killedAt[worker] = at;

    public int Count(string what, string client = "") =>
        _steps.Count(step => step.What == what && step.Worker.StartsWith(client, StringComparison.Ordinal));

    public int KillsCount(string client) =>
        _killedAt.Keys.Count(worker => worker.StartsWith(client, StringComparison.Ordinal));

    /// <summary>Judges a queue that has become empty.</summary>
    /// <param name="jobsCount">Jobs are numbered from 0 on.</param>
    /// <param name="deadLetters">The jobs in the dead letter topic, with their numbers of tries.</param>
    /// <param name="didLocksHold">Whether no lock ran out and no broker died.</param>
    public IEnumerable<string> Findings(int jobsCount, IReadOnlyDictionary<int, int> deadLetters, bool didLocksHold)
    {
        var steps = _steps.OrderBy(step => step.At).ToLookup(step => step.Job);
        return
            from job in Enumerable.Range(0, jobsCount)
            let finding = OfOutcome([.. steps[job]], deadLetters.GetValueOrDefault(job), didLocksHold)
                ?? (didLocksHold ? OfLocks(steps[job]) : null)
            where finding is not null
            select $"{finding}: job {job}, "
                + string.Join(", ", steps[job].Select(step => $"{step.Worker} {step.What} {step.DeliveryCount}"));
    }

    private static string? OfOutcome(List<Step> steps, int deadLetterTries, bool didLocksHold)
    {
        var isAccepted = steps.Exists(step => step.What == nameof(AcknowledgeType.Accept));
        var isRejected = steps.Exists(step => step.What == nameof(AcknowledgeType.Reject));
        return !isAccepted && deadLetterTries == 0 ? "lost"
            : deadLetterTries is > 0 and < DeliveryCountLimit && !isRejected ? "given up early"
            : steps.Exists(step => step.DeliveryCount > DeliveryCountLimit) ? "tried too often"
            : steps.Count(step => step.IsFinal && (didLocksHold || !IsLate(step, steps, deadLetterTries))) > 1
                ? "finished twice"
            : null;
    }

    /// <summary>
    /// Whether a confirmation is that of a worker whose lock had ended, for a job that a later try had finished or that
    /// has run out of tries. Like Kafka, the broker confirms and ignores such an acknowledgement.
    /// </summary>
    private static bool IsLate(Step confirmed, List<Step> steps, int deadLetterTries) => steps.Exists(step =>
        step.Worker != confirmed.Worker && step.At < confirmed.At && step.DeliveryCount > confirmed.DeliveryCount
        && (step.What is nameof(AcknowledgeType.Accept) or nameof(AcknowledgeType.Reject)
            || (step.What == Taken && deadLetterTries == DeliveryCountLimit)));

    private string? OfLocks(IEnumerable<Step> steps)
    {
        Step? holder = null;
        var (lastCount, isFinished) = (0, false);
        foreach (var step in steps)
        {
            isFinished |= step.IsFinal;
            if (step.What == nameof(AcknowledgeType.Release))
            {
                holder = null;
            }
            else if (step.What == Taken)
            {
                var isHeld = holder is not null && step.At < _killedAt.GetValueOrDefault(holder.Worker, long.MaxValue);
                if (isFinished || isHeld || step.DeliveryCount <= lastCount)
                {
                    return isFinished ? "delivered after its end" : isHeld ? "held by two" : "try not counted";
                }

                (holder, lastCount) = (step, step.DeliveryCount);
            }
        }

        return null;
    }

    private sealed record Step(string Worker, int Job, int DeliveryCount, string What, long At)
    {
        public bool IsFinal => What == Confirmed && QueueWorker.Decide(Job, DeliveryCount) != AcknowledgeType.Release;
    }
}
