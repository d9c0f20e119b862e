using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using FastLog.Protocol;

namespace FastLog.Client.Telemetry;

/// <summary>The client's traces and metrics, named as OpenTelemetry's conventions for messaging name them. They cost
/// nothing until somebody listens.</summary>
public static class ClientTelemetry
{
    /// <summary>The name of the <see cref="ActivitySource"/> and of the <see cref="Meter"/>.</summary>
    public const string Name = "FastLog.Client";

    internal const string PartitionTag = "messaging.destination.partition.id";
    internal const string ErrorTag = "error.type";

    private static readonly string? Version = typeof(ClientTelemetry).Assembly.GetName().Version?.ToString(3);
    private static readonly ActivitySource Source = new(Name, Version);
    private static readonly Meter Meter = new(Name, Version);

    private static readonly InstrumentAdvice<double> Seconds =
        Buckets([0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10]);

    private static readonly Counter<long> Sent = Meter.CreateCounter<long>(
        "messaging.client.sent.messages", "{message}", "Records that were acknowledged or failed.");

    private static readonly Counter<long> Consumed = Meter.CreateCounter<long>(
        "messaging.client.consumed.messages", "{message}", "Records that were handed to the application.");

    private static readonly Histogram<double> SendDuration = Meter.CreateHistogram(
        "messaging.client.operation.duration", "s", "From producing a record to its acknowledgement.", null, Seconds);

    private static readonly Histogram<double> ProcessDuration = Meter.CreateHistogram(
        "messaging.process.duration", "s", "How long the application worked on a record.", null, Seconds);

    /// <summary>Begins the span of the work on a record, in the trace of its producer. The hosted consumer does it
    /// for its handler.</summary>
    /// <param name="record">The record, whose headers carry the trace context.</param>
    /// <param name="options">Those of its consumer.</param>
    /// <returns>To be disposed when the work is done; null while nobody listens.</returns>
    public static MessagingOperation? StartProcess(ConsumedRecord record, ConsumerOptions options)
    {
        ArgumentNullException.ThrowIfNull(record);
        ArgumentNullException.ThrowIfNull(options);
        if (!Source.HasListeners() && !ProcessDuration.Enabled)
        {
            return null;
        }

        var tags = TagsOf("process", "process", record.Topic, record.Partition, options.GroupId);
        var creation = TraceHeaders.ContextOf(record.Headers);
        var activity = Source.StartActivity(
            $"process {record.Topic}", ActivityKind.Consumer, creation, tags,
            creation == default ? null : [new ActivityLink(creation)]);
        TraceHeaders.CopyBaggage(record.Headers, activity);
        var operation = new MessagingOperation(activity, ProcessDuration, tags, options);
        operation.Describe(record.Partition, record.Offset);
        return operation;
    }

    internal static MessagingOperation? StartSend(string topic, ProducerOptions options)
    {
        if (!Source.HasListeners() && !SendDuration.Enabled)
        {
            return null;
        }

        var tags = TagsOf("send", "send", topic, null, null);
        var activity = Source.StartActivity($"send {topic}", ActivityKind.Producer, default(ActivityContext), tags);
        return new MessagingOperation(activity, SendDuration, tags, options);
    }

    internal static void CountSent(string topic, int partition, int recordsCount, ErrorCode error)
    {
        if (Sent.Enabled)
        {
            var tags = TagsOf("send", "send", topic, partition, null);
            if (error != ErrorCode.None)
            {
                tags.Add(ErrorTag, error.Name());
            }

            Sent.Add(recordsCount, tags);
        }
    }

    internal static void CountConsumed(string topic, int partition, ConsumerOptions options)
    {
        if (Consumed.Enabled)
        {
            Consumed.Add(1, TagsOf("poll", "receive", topic, partition, options.GroupId));
        }
    }

    /// <summary>The span whose context a record carries. A trace that is not sampled has no send span, and the
    /// consumer must still learn of it, or it would begin a trace of its own.</summary>
    internal static Activity? CreatorOf(MessagingOperation? send) =>
        send?.Activity ?? (Source.HasListeners() ? Activity.Current : null);

    private static InstrumentAdvice<double> Buckets(double[] boundaries) =>
        new() { HistogramBucketBoundaries = boundaries };

    private static TagList TagsOf(string name, string type, string topic, int? partition, string? groupId)
    {
        var tags = new TagList
        {
            { "messaging.system", "kafka" },
            { "messaging.operation.name", name },
            { "messaging.operation.type", type },
            { "messaging.destination.name", topic },
        };
        if (partition is { } index)
        {
            tags.Add(PartitionTag, index.ToString(CultureInfo.InvariantCulture));
        }

        if (groupId is not null)
        {
            tags.Add("messaging.consumer.group.name", groupId);
        }

        return tags;
    }
}
