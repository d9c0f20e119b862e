using System.Runtime.CompilerServices;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Client.Share;

/// <summary>
/// A worker of a queue: a member of a share group (KIP-932).
/// <code>
/// await using var consumer = new ShareConsumer(new() { GroupId = "mailers" }, ["mails"]);
/// await foreach (var record in consumer.RecordsAsync(cancellationToken))
/// {
///     record.Acknowledge(await TrySendAsync(record.Value) ? AcknowledgeType.Accept : AcknowledgeType.Release);
/// }
/// </code>
/// </summary>
/// <remarks>
/// Nothing is accepted implicitly: a record without an acknowledgement is delivered again when its lock runs out or the
/// consumer closes. One poll may run at a time; any thread may acknowledge, commit and renew. Brokers that are away and
/// topics that do not exist yet are waited for. FastLog retries a record that this consumer releases for ten minutes,
/// unless the group has a delivery limit or a backoff of its own. It skips aborted records, unless the group has set
/// share.isolation.level.
/// </remarks>
public sealed class ShareConsumer : IAsyncDisposable
{
    /// <summary>Well below the shortest lock that a broker allows, which is a second.</summary>
    private const int CheckpointIntervalMs = 250;

    private readonly CancellationTokenSource _closing = new();
    private readonly ClusterClient _cluster;
    private readonly ShareMembership _membership;
    private readonly ShareFetcher _fetcher;
    private readonly HeldRecords _held;
    private readonly Task _heartbeats;
    private int _isPolling;
    private int _isClosed;

    /// <summary>Joins the group in the background. No record is acquired before the first poll.</summary>
    /// <exception cref="ArgumentException">There is no topic, or an option makes no sense.</exception>
    /// <exception cref="FormatException">The bootstrap servers are not HOST:PORT.</exception>
    public ShareConsumer(ShareConsumerOptions options, IEnumerable<string> topics)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentException.ThrowIfNullOrWhiteSpace(options.GroupId);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.MaxPollRecords);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.BrokerTurnMs);
        ArgumentOutOfRangeException.ThrowIfNegative(options.FetchMaxWaitMs);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(options.FetchMaxWaitMs, options.RequestTimeoutMs);
        List<string> subscription = [.. topics.Distinct()];
        if (subscription.Count == 0 || subscription.Exists(string.IsNullOrEmpty))
        {
            throw new ArgumentException("a share consumer needs the names of one or more topics", nameof(topics));
        }

        Options = options;
        _cluster = new ClusterClient(options);
        _membership = new ShareMembership(subscription, _cluster, options);
        _fetcher = new ShareFetcher(_membership, _cluster, options);
        _held = new HeldRecords(options.TimeProvider);
        _heartbeats = Task.Run(() => _membership.RunAsync(_closing.Token));
    }

    /// <summary>Its settings.</summary>
    public ShareConsumerOptions Options { get; }

    /// <summary>The id by which the group knows it.</summary>
    public string MemberId => _membership.MemberId;

    /// <summary>The partitions that it fetches from. Other members may have the same ones.</summary>
    /// <exception cref="KafkaException">The group refused this member.</exception>
    public IReadOnlyList<TopicAndPartition> Assignment => [.. _membership.Routes
        .SelectMany(route => route.Partitions, (_, led) => new TopicAndPartition(led.Topic, led.Index))];

    /// <summary>Polls again and again, and yields each record. Between the records of a poll that takes long, it
    /// sends the acknowledgements so far and renews the locks of the records to come.</summary>
    /// <exception cref="KafkaException">The group or a topic refused this member.</exception>
    public async IAsyncEnumerable<ShareRecord> RecordsAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        while (true)
        {
            var records = await AcquireAsync(Options.MaxPollRecords, Timeout.InfiniteTimeSpan, cancellationToken)
                .ConfigureAwait(false);
            var checkpointAt = Options.TimeProvider.GetTimestamp();
            for (var index = 0; index < records.Count; index++)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (Options.TimeProvider.GetElapsedTime(checkpointAt).TotalMilliseconds >= CheckpointIntervalMs)
                {
                    if (!await TryCheckpointAsync([.. records.Skip(index)], cancellationToken).ConfigureAwait(false))
                    {
                        break;
                    }

                    checkpointAt = Options.TimeProvider.GetTimestamp();
                }

                _held.Add(records[index]);
                yield return records[index];
            }
        }
    }

    /// <summary>Sends the acknowledgements so far and acquires more records; none when the time is up.</summary>
    /// <exception cref="KafkaException">The group or a topic refused this member.</exception>
    public Task<IReadOnlyList<ShareRecord>> PollAsync(
        TimeSpan timeout, CancellationToken cancellationToken = default) =>
        PollAsync(Options.MaxPollRecords, timeout, cancellationToken);

    /// <summary>The same for a worker that has room for a certain number of records.</summary>
    /// <exception cref="KafkaException">The group or a topic refused this member.</exception>
    public async Task<IReadOnlyList<ShareRecord>> PollAsync(
        int recordsMax, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        var records = await AcquireAsync(recordsMax, timeout, cancellationToken).ConfigureAwait(false);
        foreach (var record in records)
        {
            _held.Add(record);
        }

        return records;
    }

    /// <summary>Sends the acknowledgements so far and waits until the brokers have stored them.</summary>
    /// <exception cref="KafkaException">An acknowledgement since the last commit failed: its lock had run out
    /// (InvalidRecordState), or its broker went away. Records without <see cref="ShareRecord.IsConfirmed"/> may be
    /// delivered again. The consumer can go on.</exception>
    public async Task CommitAsync(CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_isClosed != 0, this);
        await FlushAsync(cancellationToken).ConfigureAwait(false);
        ThrowFirst([.. _fetcher.Sessions.Select(session => session.TakeFailure())]);
    }

    /// <summary>Starts the locks of records again, for work that takes longer than
    /// <see cref="ShareRecord.LockDuration"/>. Records that are acknowledged already are skipped.</summary>
    /// <exception cref="KafkaException">A lock is lost, so another member may have its record now. The broker may
    /// not say so for a record that is finished or deleted.</exception>
    public async Task RenewAsync(IReadOnlyList<ShareRecord> records, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(records);
        ObjectDisposedException.ThrowIf(_isClosed != 0, this);
        ThrowFirst(await Task.WhenAll(_fetcher.Sessions.Select(session => session.RenewAsync(records)))
            .WaitAsync(cancellationToken).ConfigureAwait(false));
        _held.OnLocked(records);
    }

    /// <summary>Sends the acknowledgements so far, releases all other records and leaves the group. The try
    /// counts for those that the application was handed, so a record that makes it throw runs out of tries. Failures
    /// are only logged: call <see cref="CommitAsync"/> first to learn of them.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isClosed, 1) != 0)
        {
            return;
        }

        await _closing.CancelAsync().ConfigureAwait(false);
        await _heartbeats.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        using var limit =
            new CancellationTokenSource(TimeSpan.FromMilliseconds(Options.CloseTimeoutMs), Options.TimeProvider);
        var tried = _held.Unsettled();
        await Task.WhenAll(_fetcher.Sessions.Select(session => session.CloseAsync(tried))).WaitAsync(limit.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _membership.LeaveAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _cluster.DisposeAsync().ConfigureAwait(false);
        foreach (var session in _fetcher.Sessions)
        {
            await session.DisposeAsync().ConfigureAwait(false);
        }

        _closing.Dispose();
    }

    private async Task<IReadOnlyList<ShareRecord>> AcquireAsync(
        int recordsMax, TimeSpan timeout, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(recordsMax);
        ObjectDisposedException.ThrowIf(_isClosed != 0, this);
        if (Interlocked.Exchange(ref _isPolling, 1) != 0)
        {
            throw new InvalidOperationException("another poll of this consumer is running");
        }

        try
        {
            using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closing.Token);
            var timeoutMs = timeout == Timeout.InfiniteTimeSpan ? double.PositiveInfinity : timeout.TotalMilliseconds;
            var records = await _fetcher.PollAsync(recordsMax, timeoutMs, ending.Token).ConfigureAwait(false);
            _held.OnLocked(records);
            return records;
        }
        finally
        {
            Volatile.Write(ref _isPolling, 0);
        }
    }

    private Task FlushAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(_fetcher.Sessions.Select(session => session.FlushAsync())).WaitAsync(cancellationToken);

    /// <returns>False when locks are lost, so that other members may have those records.</returns>
    private async Task<bool> TryCheckpointAsync(List<ShareRecord> coming, CancellationToken cancellationToken)
    {
        try
        {
            await FlushAsync(cancellationToken).ConfigureAwait(false);
            await RenewAsync(coming, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.UnsupportedVersion)
        {
            return true;
        }
        catch (KafkaException e)
        {
            Options.Logger.LogWarning(
                "skipping {Count} fetched records, which the broker will deliver again: {Reason}",
                coming.Count,
                e.Message);
            return false;
        }
    }

    private static void ThrowFirst(KafkaException?[] failures)
    {
        if (Array.Find(failures, failure => failure is not null) is { } first)
        {
            throw first;
        }
    }
}
