using FastLog.Broker.Coordinators;
using FastLog.Coordination.Runtime;
using FastLog.Coordination.Share;
using FastLog.Metadata.Images;
using FastLog.Protocol;

namespace FastLog.Broker.Shares;

/// <summary>
/// The way to the share coordinators: the shard here if this broker has it, else the broker that does. A request is
/// repeated while its coordinator moves or loads, and ends with REQUEST_TIMED_OUT if that takes too long.
/// </summary>
/// <param name="context">The broker.</param>
/// <param name="shards">The shards that are led here.</param>
/// <param name="timeoutMs"><c>share.coordinator.write.timeout.ms</c>.</param>
public sealed class ShareStateStore(CoordinatorContext context, ShardTable<ShareStateShard> shards, int timeoutMs)
{
    private static readonly Backoff Pauses = new(FirstMs: 50, PauseMsMax: 50);

    public Task<ShareStateAnswer> InitializeAsync(SharePartitionKey key, int stateEpoch, long startOffset) => AskAsync(
        key,
        (shard, turn) => shard.Initialize(turn, key, stateEpoch, startOffset),
        () => ShareStateMessages.Initialize(key, stateEpoch, startOffset),
        response => new() { Error = response.Results[0].Partitions[0].ErrorCode });

    public Task<ShareStateAnswer> ReadAsync(SharePartitionKey key, int leaderEpoch) => AskAsync(
        key,
        (shard, turn) => shard.Read(turn, key, leaderEpoch),
        () => ShareStateMessages.Read(key, leaderEpoch),
        response => ShareStateMessages.AnswerOf(response.Results[0].Partitions[0], leaderEpoch));

    public Task<ShareStateAnswer> WriteAsync(SharePartitionKey key, ShareState change) => AskAsync(
        key,
        (shard, turn) => shard.Write(turn, key, change),
        () => ShareStateMessages.Write(key, ForOthers(change)),
        response => new() { Error = response.Results[0].Partitions[0].ErrorCode });

    public Task<ShareStateAnswer> SummarizeAsync(SharePartitionKey key) => AskAsync(
        key,
        (shard, _) => shard.Summarize(key),
        () => ShareStateMessages.Summarize(key),
        response => ShareStateMessages.AnswerOf(response.Results[0].Partitions[0]));

    public Task<ShareStateAnswer> DeleteAsync(SharePartitionKey key) => AskAsync(
        key,
        (shard, turn) => shard.Delete(turn, key),
        () => ShareStateMessages.Delete(key),
        response => new() { Error = response.Results[0].Partitions[0].ErrorCode });

    /// <summary>A state as another broker is sent it, which may be one of Kafka.</summary>
    public ShareState ForOthers(ShareState state) =>
        FeatureLevels.UsesKafkaShareRecords(context.Node.Image) && !FeatureLevels.KnowsDeadLetters(context.Node.Image)
            ? state.ForKafka()
            : state;

    /// <summary>One turn of a shard of this broker. Turns run in the order of the calls.</summary>
    public async Task<ShareStateAnswer> AskHereAsync(
        SharePartitionKey key, Func<ShareStateShard, Turn, ShareStateAnswer> decide)
    {
        var answer = shards.AskAsync<ShareStateAnswer>(
            key.ToString(), (shard, turn, reply) => turn.Answer(reply, decide(shard, turn)), Fail);
        return await context.WaitAsync(answer, timeoutMs).ConfigureAwait(false)
            ? await answer.ConfigureAwait(false)
            : Fail(ErrorCode.CoordinatorNotAvailable);
    }

    private async Task<ShareStateAnswer> AskAsync<TResponse>(
        SharePartitionKey key,
        Func<ShareStateShard, Turn, ShareStateAnswer> decide,
        Func<IRequest<TResponse>> request,
        Func<TResponse, ShareStateAnswer> read)
        where TResponse : class, IResponse, new()
    {
        var endMs = context.Clock.NowMs + timeoutMs;
        var question = new Question<TResponse, ShareStateAnswer>(
            () => AskHereAsync(key, decide), request, read, Fail, timeoutMs);
        var last = await context
            .RepeatAsync(
                Pauses,
                () => context.AskCoordinatorAsync(InternalTopics.ShareGroupState, key.ToString(), question),
                answer => !IsPassing(answer.Error) || context.Clock.NowMs >= endMs)
            .ConfigureAwait(false);
        return IsPassing(last.Error) ? Fail(ErrorCode.RequestTimedOut) : last;
    }

    private static ShareStateAnswer Fail(ErrorCode error) => new() { Error = error };

    private static bool IsPassing(ErrorCode error) => error is ErrorCode.NotCoordinator
        or ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NetworkException;
}
