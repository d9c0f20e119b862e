using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <summary>What a coordinator looks after.</summary>
internal enum CoordinatorType : sbyte
{
    /// <summary>Groups and their offsets.</summary>
    Group = 0,

    /// <summary>Transactional ids.</summary>
    Transaction = 1,
}

/// <summary>Finds the broker that coordinates one group or transactional id, and finds it again when it
/// moved.</summary>
internal class Coordinator(CoordinatorType type, string id, ClusterClient cluster, ClientOptions options)
{
    private const short FirstVersionWithManyKeys = 4;

    /// <summary>The pauses while the coordinator is busy with the end of the last transaction, which takes a moment
    /// only.
    /// </summary>
    private static readonly RetryBackoff WhileEnding = new(FirstMs: 1, LongestMs: 20);

    private BrokerEndpoint? _endpoint;

    protected string Id => id;

    private string Subject => type == CoordinatorType.Group ? $"group {id}" : $"transactional id {id}";

    /// <summary>The coordinator is not where it was.</summary>
    public void Forget() => _endpoint = null;

    /// <summary>A connection to the coordinator, after one question where it is.</summary>
    /// <exception cref="KafkaException">It is not known, or cannot be reached.</exception>
    public async Task<BrokerConnection> ConnectAsync(ConnectionUse use, CancellationToken cancellationToken)
    {
        var endpoint = _endpoint ?? await cluster.AskAnyAsync(FindAsync, cancellationToken).ConfigureAwait(false);
        try
        {
            var connection = await cluster.EndpointAsync(endpoint, use, cancellationToken).ConfigureAwait(false);
            _endpoint = endpoint;
            return connection;
        }
        catch (KafkaException)
        {
            Forget();
            throw;
        }
    }

    /// <summary>Asks the coordinator until there is an answer, it fails for good, or it has taken too long.</summary>
    /// <param name="attempt">Asks once; throws what the coordinator refused.</param>
    /// <param name="timeoutMs">How long to retry; 0 for one attempt.</param>
    /// <param name="reactionTo">The table of the API.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">There is no answer, or not one to be retried.</exception>
    public async Task<T> AskAsync<T>(
        Func<BrokerConnection, Task<T>> attempt,
        int timeoutMs,
        Func<ErrorCode, Reaction> reactionTo,
        CancellationToken cancellationToken)
    {
        var backoff = RetryBackoff.From(options);
        var startedAt = options.TimeProvider.GetTimestamp();
        for (var failures = 1; ; failures++)
        {
            TimeSpan pause;
            try
            {
                var connection =
                    await ConnectAsync(ConnectionUse.Requests, cancellationToken).ConfigureAwait(false);
                return await attempt(connection).ConfigureAwait(false);
            }
            catch (KafkaException e) when (IsToBeTriedAgain(e.ErrorCode))
            {
                if (e.ErrorCode != ErrorCode.ConcurrentTransactions)
                {
                    cluster.Retries.Add(Subject, e);
                }

                pause = e.ErrorCode == ErrorCode.ConcurrentTransactions
                    ? WhileEnding.After(failures)
                    : backoff.After(failures);
            }

            await Task.Delay(pause, options.TimeProvider, cancellationToken).ConfigureAwait(false);
        }

        bool IsToBeTriedAgain(ErrorCode error)
        {
            var reaction = reactionTo(error);
            if (reaction == Reaction.FindCoordinator)
            {
                Forget();
            }

            return reaction is Reaction.Retry or Reaction.FindCoordinator
                && options.TimeProvider.GetElapsedTime(startedAt).TotalMilliseconds < timeoutMs;
        }
    }

    private async Task<BrokerEndpoint> FindAsync(BrokerConnection connection, CancellationToken cancellationToken)
    {
        var asksForMany = connection.Supports(ApiKey.FindCoordinator, FirstVersionWithManyKeys);
        FindCoordinatorRequest request = new() { KeyType = (sbyte)type, Key = asksForMany ? "" : id };
        if (asksForMany)
        {
            request.CoordinatorKeys.Add(id);
        }

        var answer = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
        if (!asksForMany)
        {
            return answer.ErrorCode == ErrorCode.None
                ? new BrokerEndpoint(answer.Host, answer.Port)
                : throw KafkaException.For(answer.ErrorCode, Subject, answer.ErrorMessage);
        }

        var found = answer.Coordinators.FirstOrDefault(item => item.Key == id);
        return found switch
        {
            null => throw KafkaException.For(ErrorCode.CoordinatorNotAvailable, Subject),
            { ErrorCode: ErrorCode.None } => new BrokerEndpoint(found.Host, found.Port),
            _ => throw KafkaException.For(found.ErrorCode, Subject, found.ErrorMessage),
        };
    }
}
