using FastLog.Cluster;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Topics;

/// <summary>Finds out what the brokers keep of deleted topics. A broker or a disk that does not answer in time counts
/// as having nothing.</summary>
internal sealed class KeptCopies(ClusterNode node, TimeProvider time)
{
    // For each of the metadata, the disks' earlier work, and their answers.
    private static readonly TimeSpan StepTimeMax = TimeSpan.FromSeconds(3);

    /// <summary>Asks all active brokers.</summary>
    /// <param name="image">The cluster, of which they are to know at least as much.</param>
    /// <param name="heldId">The one topic to ask for, which is about to be restored; zero for all.</param>
    public async Task<ILookup<Guid, ReportedCopy>> FindAsync(MetadataImage image, Guid heldId)
    {
        var request = new DescribeDeletedTopicsRequest { MetadataOffset = image.LastOffset, HeldTopicId = heldId };
        var ids = image.Brokers.ToArray().Where(broker => broker.IsActive).Select(broker => broker.Id).ToList();
        var answers = await Task.WhenAll(ids.Select(id => AskAsync(id, request))).ConfigureAwait(false);
        return ids.Zip(answers, (id, told) => told.Copies.Select(log => new ReportedCopy(id, told.BrokerEpoch, log)))
            .SelectMany(copies => copies)
            .ToLookup(copy => copy.Log.TopicId);
    }

    /// <summary>What this broker keeps.</summary>
    public async Task<DescribeDeletedTopicsResponse> ReportAsync(DescribeDeletedTopicsRequest request)
    {
        using var timeout = new CancellationTokenSource(StepTimeMax, time);
        await node.Metadata.WhenAsync(image => image.LastOffset >= request.MetadataOffset, timeout.Token)
            .ConfigureAwait(false);
        await WaitAsync(node.Replicas.WhenSettledAsync()).ConfigureAwait(false);
        var reports = node.Replicas.ReportKept(request.HeldTopicId);
        await WaitAsync(Task.WhenAll(reports)).ConfigureAwait(false);
        var response = new DescribeDeletedTopicsResponse { BrokerEpoch = node.BrokerEpoch };
        foreach (var report in reports.Where(report => report.IsCompletedSuccessfully))
        {
            (await report.ConfigureAwait(false)).ForEach(response.Copies.Add);
        }

        return response;
    }

    private async Task WaitAsync(Task step) =>
        await step.WaitAsync(StepTimeMax, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task<DescribeDeletedTopicsResponse> AskAsync(int brokerId, DescribeDeletedTopicsRequest request)
    {
        using var timeout = new CancellationTokenSource(4 * StepTimeMax, time);
        try
        {
            return await (brokerId == node.NodeId
                ? ReportAsync(request)
                : node.AskBrokerAsync(brokerId, request, timeout.Token)).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return request.ErrorResponse(ErrorCode.NetworkException);
        }
    }
}
