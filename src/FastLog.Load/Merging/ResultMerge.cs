using FastLog.Load.Conditions;
using FastLog.Load.Measuring;
using FastLog.Load.Reports;
using FastLog.Load.Results;

namespace FastLog.Load.Merging;

/// <summary>Makes one result of those of several generators, as if one generator had moved all records.</summary>
internal static class ResultMerge
{
    /// <exception cref="FormatException">The runs are not parts of one load.</exception>
    public static LoadResult Of(IReadOnlyList<NamedRun> runs)
    {
        if (MergeRules.FaultOf(runs) is { } fault)
        {
            throw new FormatException(fault);
        }

        LoadResult[] parts = [.. runs.Select(run => run.Result)];
        var start = parts.Min(part => part.StartedAt);
        string?[] topics = [.. parts.Select(part => part.Conditions!.Cluster!.Topic).Distinct()];
        return parts[0] with
        {
            Command = string.Join('\n', parts.Select(part => part.Command)),
            StartedAt = start,
            Local = null,
            Conditions = Conditions([.. parts.Select(part => part.Conditions!)], topics),
            PartitionsCount = parts[0].PartitionsCount * topics.Length,
            RecordsCount = parts.Sum(part => part.RecordsCount),
            BytesCount = parts.Sum(part => part.BytesCount),
            RequestsCount = parts[0].RequestsCount is null ? null : parts.Sum(part => part.RequestsCount),
            WarmupRecordsCount = parts.Sum(part => part.WarmupRecordsCount),
            Warmup = parts.Select(part => part.Warmup).MinBy(warmup => warmup?.IsLevel),
            IsInterrupted = parts.Any(part => part.IsInterrupted),
            Quota = parts.Select(part => part.Quota).FirstOrDefault(quota => quota is not null),
            EmptyOffsetsCount = parts.Max(part => part.EmptyOffsetsCount),
            ForeignRecordsCount = parts.Sum(part => part.ForeignRecordsCount),
            GeneratorLimit = runs.Where(run => run.Result.GeneratorLimit is not null)
                .Select(run => $"{run.Result.GeneratorLimit} This was seen in {run.Name}.").FirstOrDefault(),
            Measured = new()
            {
                Seconds = parts.Max(part => Delay(part) + part.Measured.Seconds),

                // Several generators may have watched the same broker process.
                Broker = null,
                Generator = ProcessUse.Sum(parts.Select(part => part.Measured.Generator))!,
                GeneratorAllocatedBytes = parts.Sum(part => part.Measured.GeneratorAllocatedBytes),
                OthersCpuSeconds = parts.Max(part => part.Measured.OthersCpuSeconds),
            },
            Produced = Flow(part => part.Produced),
            Consumed = Flow(part => part.Consumed),
            AcknowledgementLatency = Latency(parts.Select(part => part.AcknowledgementLatency)),
            EndToEndLatency = Latency(parts.Select(part => part.EndToEndLatency)),
            Pacing = Pacing([.. parts.Select(part => part.Pacing).OfType<PacingSummary>()]),
            Timeline = TimelineMerge.Of([.. parts.Select(part => (Delay(part), part.Timeline))]),
        };

        double Delay(LoadResult part) => (part.StartedAt - start).TotalSeconds;

        FlowResult? Flow(Func<LoadResult, FlowResult?> of) => parts.Any(part => of(part) is null) ? null : new()
        {
            ClientsCount = parts.Sum(part => of(part)!.ClientsCount),
            RecordsCount = parts.Sum(part => of(part)!.RecordsCount),
            BytesCount = parts.Sum(part => of(part)!.BytesCount),
            BatchesCount = parts.Sum(part => of(part)!.BatchesCount),
            Seconds = parts.Max(part => Delay(part) + of(part)!.Seconds),
        };
    }

    private static LatencySummary? Latency(IEnumerable<LatencySummary?> summaries)
    {
        LatencySummary[] parts = [.. summaries.OfType<LatencySummary>()];
        var histogram = new LatencyHistogram();
        Array.ForEach(parts, part => HistogramText.AddTo(histogram, part.Histogram!));
        if (histogram.Count != parts.Sum(part => part.Count))
        {
            throw new FormatException("a result has a latency histogram that does not match its count");
        }

        return LatencySummary.WithHistogram(histogram) is { } merged
            ? merged with { MeanMs = parts.Sum(part => part.MeanMs * part.Count) / merged.Count }
            : null;
    }

    // Lateness describes one machine, so the merged result shows the worst.
    private static PacingSummary? Pacing(PacingSummary[] parts) => parts.MaxBy(part => part.Lateness.P99Ms) is { } worst
        ? worst with
        {
            TargetRecordsPerSecond = parts.Sum(part => part.TargetRecordsPerSecond),
            IsCutShort = parts.Any(part => part.IsCutShort),
            RefusalsCount = parts.Sum(part => part.RefusalsCount),
        }
        : null;

    private static RunConditions Conditions(RunConditions[] parts, string?[] topics) => parts[0] with
    {
        Cluster = parts[0].Cluster! with
        {
            Topic = string.Join(", ", topics),
            TopicsCount = parts[0].Cluster!.TopicsCount * topics.Length,
            UnderReplicatedCount = parts.Max(part => part.Cluster!.UnderReplicatedCount),
        },
        OfferedPerSecond = parts[0].OfferedPerSecond is null ? null : parts.Sum(part => part.OfferedPerSecond),
        Producers = parts[0].Producers is { } producers
            ? producers with { Count = producers.Count * parts.Length / topics.Length }
            : null,
        Consumers = parts[0].Consumers is { } consumers
            ? consumers with { GroupsCount = consumers.GroupsCount * parts.Length / topics.Length }
            : null,
        Generators = [.. parts.SelectMany(part => part.Generators)],
    };
}
