using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Microsoft.Extensions.Logging;
using Acknowledgements = System.Collections.Generic.Dictionary<
    FastLog.Client.Share.SharePartition, FastLog.Client.Share.PartitionAcknowledgements>;

namespace FastLog.Client.Share;

/// <summary>A member's share session with one broker. Its requests are numbered, so they go one at a time and are
/// never abandoned. After a failed request the next fetch opens a new session.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ShareSession(int nodeId, string memberId, ClusterClient cluster, ShareConsumerOptions options)
    : IAsyncDisposable
{
    private const int OpeningEpoch = 0;
    private const int ClosingEpoch = -1;
    private const short FirstVersionWithRecordLimit = 2;
    private const short FirstVersionWithRenewals = 2;
    private const sbyte RecordLimitMode = 1;

    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly AcquiredRecordReader _reader = new(options);
    private IReadOnlyList<SharePartition> _partitions = [];
    private BrokerConnection? _connection;
    private KafkaException? _failure;
    private int _epoch;
    private int _generation;
    private volatile bool _isAcknowledging;

    public PendingAcknowledgements Pending { get; } = new();

    private string Subject => $"group {options.GroupId} at broker {nodeId}";

    /// <summary>Why acknowledgements failed since the last call; the first reason of several.</summary>
    public KafkaException? TakeFailure() => Interlocked.Exchange(ref _failure, null);

    /// <summary>Acquires records, and sends the pending acknowledgements along.</summary>
    public async Task<ShareFetchResult> FetchAsync(IReadOnlyList<SharePartition> partitions, int recordsMax, int waitMs)
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        var sent = TakePending();
        try
        {
            if (!sent.Keys.All(partitions.Contains))
            {
                // To name a partition in a fetch is to ask for its records too.
                Report(await AcknowledgeAsync(sent, _epoch).ConfigureAwait(false));
                sent = [];
            }

            _connection ??= await cluster.BrokerAsync(nodeId, ConnectionUse.Share, CancellationToken.None)
                .ConfigureAwait(false);
            var request = new ShareFetchRequest
            {
                GroupId = options.GroupId,
                MemberId = memberId,
                ShareSessionEpoch = _epoch,
                MaxWaitMs = waitMs,
                MinBytes = 1,
                MaxBytes = options.FetchMaxBytes,
                MaxRecords = recordsMax,
                BatchSize = recordsMax,
                ShareAcquireMode =
                    _connection.Supports(ApiKey.ShareFetch, FirstVersionWithRecordLimit) ? RecordLimitMode : default,
                IsPatient = true,
                PrefersCommitted = true,
            };
            request.AddPartitions(partitions, sent);
            if (_partitions != partitions)
            {
                request.Forget(_partitions.Except(partitions));
                _partitions = partitions;
            }

            return await _connection
                .RequestAsync(request, (ShareFetchResponse response) => Read(response, sent), CancellationToken.None)
                .ConfigureAwait(false);
        }
        catch (KafkaException e)
        {
            End();
            Report(sent.Count > 0 ? e : null);
            return new ShareFetchResult([], e);
        }
        finally
        {
            EndTurn();
        }
    }

    /// <summary>Ends when all acknowledgements so far are answered; see <see cref="TakeFailure"/>.</summary>
    public Task FlushAsync() =>
        Pending.IsEmpty && !_isAcknowledging ? Task.CompletedTask : SendPendingAsync(closes: false);

    /// <summary>The same, and the broker takes back all that is not acknowledged.</summary>
    /// <param name="tried">Records that are released first, so that their try counts.</param>
    public async Task CloseAsync(IReadOnlyList<ShareRecord> tried)
    {
        Pending.IsClosed = true;
        // The broker refuses a partition's acknowledgements together, and a lock may just have run out. So the
        // application's go first, and then the releases of each poll by themselves.
        foreach (var lockedTogether in HeldOf(tried).GroupBy(record => record.LockedAt))
        {
            await FlushAsync().ConfigureAwait(false);
            foreach (var record in lockedTogether)
            {
                Pending.Add(new(record.Acquisition, record.Offset, record.Offset, (sbyte)AcknowledgeType.Release));
            }
        }

        await SendPendingAsync(closes: true).ConfigureAwait(false);
    }

    /// <summary>Renews the locks of those records that this session acquired and that are not acknowledged.</summary>
    /// <returns>Why not all were renewed, or null.</returns>
    public async Task<KafkaException?> RenewAsync(IReadOnlyList<ShareRecord> records)
    {
        var held = HeldOf(records);
        if (!held.Any())
        {
            return null;
        }

        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            if (_connection?.Supports(ApiKey.ShareAcknowledge, FirstVersionWithRenewals) == false)
            {
                return KafkaException.For(
                    ErrorCode.UnsupportedVersion,
                    Subject,
                    "the broker does not support renewing the acquisition locks of records");
            }

            var renewals = new PendingAcknowledgements();
            var lostCount = 0;
            foreach (var record in held)
            {
                renewals.Add(new(record.Acquisition, record.Offset, record.Offset, Acknowledgement.Renew));
                lostCount += record.Acquisition.Generation == _generation ? 0 : 1;
            }

            return await AcknowledgeAsync(renewals.Take(_generation, out _), _epoch).ConfigureAwait(false)
                ?? Lost(lostCount);
        }
        finally
        {
            EndTurn();
        }
    }

    /// <summary>Waits for the request on its way, so close the connections first.</summary>
    public async ValueTask DisposeAsync()
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        _reader.Dispose();
        _turn.Release();
    }

    private IEnumerable<ShareRecord> HeldOf(IReadOnlyList<ShareRecord> records) =>
        records.Where(record => record.Acquisition.Pending == Pending && !record.IsAcknowledged);

    private async Task SendPendingAsync(bool closes)
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            var sent = TakePending();
            var isAnySent = sent.Count > 0;
            var failure = await AcknowledgeAsync(sent, closes ? ClosingEpoch : _epoch).ConfigureAwait(false);
            Report(isAnySent ? failure : null);
        }
        finally
        {
            EndTurn();
        }
    }

    private Acknowledgements TakePending()
    {
        if (_connection is { IsOpen: false })
        {
            End();
        }

        // Set first, so that a flush sees them either pending or on their way.
        _isAcknowledging = true;
        var taken = Pending.Take(_generation, out var lostCount);
        Report(Lost(lostCount));
        _isAcknowledging = taken.Count > 0;
        return taken;
    }

    /// <summary>Sends acknowledgements, and again those that a leader refuses for now.</summary>
    /// <returns>The first refusal that is final, or null.</returns>
    private async Task<KafkaException?> AcknowledgeAsync(Acknowledgements sent, int epoch)
    {
        if (_connection is null || (sent.Count == 0 && epoch != ClosingEpoch))
        {
            return null;
        }

        var startedAt = options.TimeProvider.GetTimestamp();
        KafkaException? failure = null;
        for (var failures = 1; ; failures++)
        {
            var mayRetry = epoch != ClosingEpoch
                && options.TimeProvider.GetElapsedTime(startedAt).TotalMilliseconds < options.ApiTimeoutMs;
            Acknowledgements again = [];
            var refusal = await AcknowledgeOnceAsync(_connection, sent, epoch, mayRetry ? again : null)
                .ConfigureAwait(false);
            failure ??= refusal;
            if (again.Count == 0)
            {
                return failure;
            }

            await Task.Delay(RetryBackoff.From(options).After(failures), options.TimeProvider).ConfigureAwait(false);
            (sent, epoch) = (again, _epoch);
        }
    }

    private async Task<KafkaException?> AcknowledgeOnceAsync(
        BrokerConnection connection, Acknowledgements sent, int epoch, Acknowledgements? again)
    {
        var request = new ShareAcknowledgeRequest
        {
            GroupId = options.GroupId,
            MemberId = memberId,
            ShareSessionEpoch = epoch,
        };
        request.AddPartitions(sent);
        try
        {
            var response = await connection.RequestAsync(request, CancellationToken.None).ConfigureAwait(false);
            Advance(response.ErrorCode, response.ErrorMessage);
            return Settle(sent, again, partition => response.Responses
                .Where(topic => topic.TopicId == partition.TopicId).SelectMany(topic => topic.Partitions)
                .Where(data => data.PartitionIndex == partition.Index)
                .Select(data => (data.ErrorCode, data.ErrorMessage)));
        }
        catch (KafkaException e)
        {
            End();
            return e;
        }
    }

    private ShareFetchResult Read(ShareFetchResponse response, Acknowledgements sent)
    {
        Advance(response.ErrorCode, response.ErrorMessage);
        var answers = response.Responses
            .SelectMany(topic => topic.Partitions, (topic, data) => (topic.TopicId, Data: data))
            .ToLookup(answer => (answer.TopicId, answer.Data.PartitionIndex), answer => answer.Data);
        Report(Settle(sent, again: null, partition => answers[(partition.TopicId, partition.Index)]
            .Select(data => (data.AcknowledgeErrorCode, data.AcknowledgeErrorMessage))));
        List<ShareRecord> records = [];
        KafkaException? failure = null;
        foreach (var partition in _partitions)
        {
            foreach (var data in answers[(partition.TopicId, partition.Index)])
            {
                if (data.ErrorCode != ErrorCode.None)
                {
                    failure ??= KafkaException.For(data.ErrorCode, partition.ToString(), data.ErrorMessage);
                }
                else if (data.AcquiredRecords.Count > 0)
                {
                    var lockDurationMs = response.AcquisitionLockTimeoutMs;
                    _reader.Read(new Acquisition(Pending, _generation, partition, lockDurationMs), data, records);
                }
            }
        }

        return new ShareFetchResult(records, failure);
    }

    /// <summary>Confirms what the broker took, and returns the first refusal. Those that may pass go into
    /// <paramref name="again"/> instead, if there is one.</summary>
    private KafkaException? Settle(
        Acknowledgements sent,
        Acknowledgements? again,
        Func<SharePartition, IEnumerable<(ErrorCode, string?)>> answersOf)
    {
        KafkaException? failure = null;
        foreach (var (partition, acknowledgements) in sent)
        {
            var (error, text) = answersOf(partition)
                .FirstOrDefault((
                    ErrorCode.UnknownServerError, "the broker's response has no result for the partition"));
            var reaction = ConsumerErrors.ShareAcknowledge(error);
            if (reaction == Reaction.Accept)
            {
                acknowledgements.Confirm();
            }
            else if (reaction == Reaction.Retry && again is not null)
            {
                cluster.Retries.Add($"acknowledging {partition}", error, text);
                again.Add(partition, acknowledgements);
            }
            else
            {
                failure ??= KafkaException.For(error, partition.ToString(), text);
            }
        }

        return failure;
    }

    private void Advance(ErrorCode error, string? text) => _epoch = error != ErrorCode.None
        ? throw KafkaException.For(error, Subject, text)
        : _epoch == int.MaxValue ? 1 : _epoch + 1;

    private void End()
    {
        _connection = null;
        _partitions = [];
        _epoch = OpeningEpoch;
        _generation++;
    }

    private void EndTurn()
    {
        _isAcknowledging = false;
        _turn.Release();
    }

    private KafkaException? Lost(int count) => count == 0
        ? null
        : KafkaException.For(
            ErrorCode.ShareSessionNotFound, Subject, "the share session that acquired the records has ended");

    private void Report(KafkaException? failure)
    {
        if (failure is not null)
        {
            options.Logger.LogWarning(
                "acknowledgements failed, so their records may be delivered again: {Reason}", failure.Message);
            Interlocked.CompareExchange(ref _failure, failure, null);
        }
    }
}
