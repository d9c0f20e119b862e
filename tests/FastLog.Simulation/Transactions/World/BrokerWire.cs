using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Simulation.Transactions.World;

/// <summary>Carries what one run of a broker asks other brokers. Requests may come late, twice or never.</summary>
internal sealed class BrokerWire(TransactionWorld cluster, TransactionMachine caller)
{
    private const int TimeoutMs = 500;
    private const int MarkerTimeoutMs = 1_000;

    private readonly Dictionary<(int BrokerId, long ProducerId), int> _endsCounts = [];

    /// <exception cref="IOException">No answer came.</exception>
    public async Task<TResponse> AskAsync<TResponse>(TransactionMachine callee, IRequest<TResponse> request)
        where TResponse : class, IResponse, new()
    {
        var response = request is WriteTxnMarkersRequest markers
            ? await WriteMarkersAsync(callee, markers) as TResponse
            : await CallAsync(callee, request, TimeoutMs, () => true);
        return response ?? throw new IOException($"broker {callee.Id} does not answer");
    }

    private static WriteTxnMarkersResponse Pretend(WriteTxnMarkersRequest request)
    {
        var response = new WriteTxnMarkersResponse();
        var marker = response.Markers.Add();
        foreach (var topic in request.Markers[0].Topics)
        {
            var entry = marker.Topics.Add();
            entry.Name = topic.Name;
            foreach (var index in topic.PartitionIndexes)
            {
                entry.Partitions.Add().PartitionIndex = index;
            }
        }

        return response;
    }

    private async Task<WriteTxnMarkersResponse?> WriteMarkersAsync(
        TransactionMachine callee, WriteTxnMarkersRequest request)
    {
        var marker = request.Markers[0];
        var key = (callee.Id, marker.ProducerId);
        var (boot, endsCount) = (callee.BootsCount, _endsCounts.GetValueOrDefault(key));
        // No request outlives the process that it was sent to. And producers that keep their epoch are not safe from a
        // marker that comes a second time, much later.
        var response = await CallAsync(callee, request, MarkerTimeoutMs, () => callee.BootsCount == boot
            && (!cluster.ProducersKeepingEpoch.Contains(marker.ProducerId)
                || _endsCounts.GetValueOrDefault(key) == endsCount));
        var errors = response?.Markers[0].Topics.SelectMany(topic => topic.Partitions).Select(p => p.ErrorCode);
        cluster.Events.Note($"broker {callee.Id} is to end {marker.ProducerId}/{marker.ProducerEpoch}, committed: "
            + $"{marker.TransactionResult}: {string.Join(' ', errors ?? [ErrorCode.NetworkException])}");
        if (errors?.All(error => error == ErrorCode.None) == true)
        {
            _endsCounts[key] = _endsCounts.GetValueOrDefault(key) + 1;
        }

        return response ?? (cluster.Mistake == PlantedMistake.ForgottenMarkers ? Pretend(request) : null);
    }

    private Task<TResponse?> CallAsync<TResponse>(
        TransactionMachine callee, IRequest<TResponse> request, int timeoutMs, Func<bool> mayArrive)
        where TResponse : class, IResponse, new()
    {
        var answered = new TaskCompletionSource<TResponse?>();
        var version = ApiCatalog.Get(request.ApiKey).MaxSentVersion;
        cluster.Network.Call<TResponse>(
            caller,
            callee,
            timeoutMs,
            answer =>
            {
                if (mayArrive())
                {
                    callee.Process!.Answer(request, version, $"fastlog-node-{caller.Id}", answer);
                }
            },
            answered.SetResult);
        return answered.Task;
    }
}
