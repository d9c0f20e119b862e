using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Zones;

/// <summary>What one broker has counted by rack.</summary>
/// <param name="BrokerId">The broker.</param>
/// <param name="Rack">Its rack.</param>
/// <param name="Ms">For how long it has counted.</param>
/// <param name="Bytes">The counts; a peer's rack is null where it is unknown.</param>
public sealed record RackSample(
    int BrokerId, string? Rack, long Ms, Dictionary<(string Path, string? PeerRack), long> Bytes)
{
    private const int AnswerSecondsMax = 5;

    /// <summary>Why the broker has no counts; null when it has.</summary>
    public string? Problem { get; init; }

    /// <summary>Asks all brokers.</summary>
    /// <exception cref="KafkaException">No broker can be reached, or the user may not describe the cluster.</exception>
    public static async Task<RackSample[]> ReadAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        var brokers = await admin.DescribeBrokersAsync(cancellationToken).ConfigureAwait(false);
        return await Task.WhenAll(brokers.Select(one => AskAsync(admin, one, cancellationToken))).ConfigureAwait(false);
    }

    /// <summary>What was counted after an earlier sample; all of it if the broker has restarted since.</summary>
    public RackSample Since(RackSample? before) =>
        before is null || before.Ms > Ms || before.Bytes.Any(old => old.Value > Bytes.GetValueOrDefault(old.Key))
            ? this
            : this with
            {
                Ms = Ms - before.Ms,
                Bytes = Bytes.ToDictionary(now => now.Key, now => now.Value - before.Bytes.GetValueOrDefault(now.Key)),
            };

    private static async Task<RackSample> AskAsync(
        AdminClient admin, BrokerDescription broker, CancellationToken cancellationToken)
    {
        var none = new RackSample(broker.NodeId, broker.Rack, 0, []);
        if (broker.IsFenced)
        {
            return none with { Problem = "it is down" };
        }

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(TimeSpan.FromSeconds(AnswerSecondsMax));
        try
        {
            var answer = await admin.DescribeRackBytesAsync(broker.NodeId, deadline.Token).ConfigureAwait(false);
            var bytes = answer.RackBytes.ToDictionary(count => (count.Path, count.PeerRack), count => count.Bytes);
            return string.IsNullOrEmpty(broker.Rack) ? none with { Problem = "it has no broker.rack" }
                : answer.RackBytesMs < 0 ? none with { Problem = "it is Kafka or an older FastLog" }
                : none with { Ms = answer.RackBytesMs, Bytes = bytes };
        }
        catch (KafkaException e) when (e.ErrorCode != ErrorCode.ClusterAuthorizationFailed)
        {
            return none with { Problem = e.Message.TrimEnd('.') };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return none with { Problem = $"it did not answer within {AnswerSecondsMax} s" };
        }
    }
}
