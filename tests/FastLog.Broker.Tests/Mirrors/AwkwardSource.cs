using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Mirrors;

/// <summary>One broker mirrors a source that is slow, limited or hostile, and has the batches "a b" and "c".</summary>
public abstract class AwkwardSource : IAsyncLifetime
{
    private TestBroker? _broker;

    internal OldKafka Source { get; } = Filled();

    internal TestClient Client { get; private set; } = null!;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await (_broker?.DisposeAsync() ?? default);
        Client?.Dispose();
        Source.Dispose();
    }

    internal static OldKafka Filled()
    {
        var source = new OldKafka();
        source.Append(TestBatch.Of("a", "b"));
        source.Append(TestBatch.Of("c"));
        return source;
    }

    internal static FetchResponse.PartitionData PartitionOf(FetchResponse answer) => answer.Responses[0].Partitions[0];

    internal async Task StartAsync(params string[] properties)
    {
        _broker = await TestBroker.StartAsync(["replica.fetch.backoff.ms=50", .. properties]);
        Client = _broker.Connect();
    }

    internal void OnFetch(Action<FetchRequest, FetchResponse> change) => Source.Change = (request, answer) =>
    {
        if (request is FetchRequest fetch)
        {
            change(fetch, (FetchResponse)answer);
        }
    };

    internal Task UntilProblemAsync(string text) =>
        Client.UntilAsync(seen => seen.State == (sbyte)MirrorState.Waiting && seen.Problem?.Contains(text) == true);
}
