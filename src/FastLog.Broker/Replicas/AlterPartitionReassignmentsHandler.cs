using FastLog.Broker.Requests;
using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Replicas;

/// <summary>AlterPartitionReassignments (KIP-455): answered when the replicas are where they shall be.</summary>
internal sealed class AlterPartitionReassignmentsHandler(Controller controller)
    : RequestHandler<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>
{
    internal override async ValueTask<AlterPartitionReassignmentsResponse> HandleAsync(
        RequestContext context, AlterPartitionReassignmentsRequest request)
    {
        var wanted = request.Topics
            .SelectMany(topic => topic.Partitions.Select(partition => new PartitionReassignment(
                topic.Name, partition.PartitionIndex, partition.Replicas is { } replicas ? [.. replicas] : null)
            {
                KeepsReplicationFactor = !request.AllowReplicationFactorChange,
            }))
            .ToList();
        var outcomes = await controller.AlterReassignmentsAsync(wanted, CancellationToken.None).ConfigureAwait(false);
        var response = new AlterPartitionReassignmentsResponse
        {
            ErrorMessage = null,
            AllowReplicationFactorChange = request.AllowReplicationFactorChange,
        };
        foreach (var topic in outcomes.GroupBy(outcome => outcome.Topic))
        {
            var entry = response.Responses.Add();
            entry.Name = topic.Key;
            foreach (var outcome in topic)
            {
                var partition = entry.Partitions.Add();
                partition.PartitionIndex = outcome.Partition;
                partition.ErrorCode = outcome.Error;
                partition.ErrorMessage = outcome.Message;
            }
        }

        return response;
    }
}
