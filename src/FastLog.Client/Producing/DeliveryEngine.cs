using System.Collections.Concurrent;
using FastLog.Client.Telemetry;
using FastLog.Client.Transactions;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Client;

/// <summary>
/// Brings batches to the leaders of their partitions and reports what became of them; keeps leaders up to date, wakes
/// what lingers, and gives up what took too long.
/// </summary>
internal sealed class DeliveryEngine : IAsyncDisposable
{
    private const int CheckPeriodMs = 200;

    private readonly ProducerResources _resources;
    private readonly ConcurrentDictionary<int, BrokerSender> _senders = new();
    private readonly Lock _gate = new();
    private readonly List<PartitionQueue> _homeless = [];
    private readonly CancellationTokenSource _closing = new();
    private readonly ITimer _wake;
    private readonly ITimer _check;
    private readonly LeaderRefresh _refresh;
    private PartitionQueue[] _partitions = [];
    private BrokerSender[] _allSenders = [];
    private long _wakeAt = long.MaxValue;

    public DeliveryEngine(ClusterClient cluster, ProducerResources resources)
    {
        Cluster = cluster;
        _resources = resources;
        Closing = _closing.Token;
        _refresh = new LeaderRefresh(cluster, resources.Options, OnMetadata, Closing);
        _wake = Time.CreateTimer(_ => OnWake(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        TimeSpan period = TimeSpan.FromMilliseconds(CheckPeriodMs);
        _check = Time.CreateTimer(_ => Check(), null, period, period);
    }

    public ClusterClient Cluster { get; }

    /// <summary>Cancelled when the producer closes.</summary>
    public CancellationToken Closing { get; }

    private TimeProvider Time => _resources.Options.TimeProvider;

    /// <summary>Adds a partition whose batches are to be delivered.</summary>
    public void Add(PartitionQueue partition)
    {
        partition.LeaderId = Cluster.Metadata.LeaderOf(partition.Topic, partition.Index);
        lock (_gate)
        {
            Volatile.Write(ref _partitions, [.. _partitions, partition]);
        }

        _refresh.AddTopic(partition.Topic);
    }

    /// <summary>Something was appended.</summary>
    public void OnAppended(PartitionQueue partition, AppendOutcome outcome)
    {
        if ((outcome & AppendOutcome.Activated) != 0)
        {
            Route(partition);
        }
        else if ((outcome & AppendOutcome.Ready) != 0 && partition.LeaderId >= 0)
        {
            SenderOf(partition.LeaderId).Poke();
        }
    }

    /// <summary>Hands a partition with something to send to the sender of its leader.</summary>
    public void Route(PartitionQueue partition)
    {
        int leaderId = partition.LeaderId;
        if (leaderId >= 0)
        {
            BrokerSender sender = SenderOf(leaderId);
            sender.Activate(partition);
            sender.Poke();
            return;
        }

        lock (_gate)
        {
            _homeless.Add(partition);
        }

        RequestRefresh();
    }

    public void RequestRefresh() => _refresh.Request();

    /// <summary>Makes all senders look whether there is something to send.</summary>
    public void PokeAll()
    {
        foreach (BrokerSender sender in Volatile.Read(ref _allSenders))
        {
            sender.Poke();
        }
    }

    /// <summary>Makes all senders look at a time, given as a timestamp of the clock; long.MaxValue for never.</summary>
    public void WakeAt(long timestamp)
    {
        if (timestamp >= Volatile.Read(ref _wakeAt))
        {
            return;
        }

        lock (_gate)
        {
            if (timestamp < _wakeAt)
            {
                _wakeAt = timestamp;
                TimeSpan due = Time.GetElapsedTime(Time.GetTimestamp(), timestamp);
                _wake.Change(due > TimeSpan.Zero ? due : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
            }
        }
    }

    /// <summary>A batch came back from a broker, or was not taken by one.</summary>
    public void OnReturned(ProducerBatch batch, ErrorCode error, string? text, long baseOffset, long logAppendTimeMs)
    {
        PartitionQueue partition = batch.Partition!;
        if (error != ErrorCode.None && error.RefreshesMetadata())
        {
            RequestRefresh();
        }

        Verdict verdict = partition.OnReturned(batch, error, Time.GetTimestamp(), out bool isActivated);
        switch (verdict)
        {
            case Verdict.Retry or Verdict.RetryWithNewSequence:
                long firstAt = partition.LastRefusal?.FirstAt ?? Time.GetTimestamp();
                partition.LastRefusal = new Refusal(error, text ?? error.Message(), firstAt);
                Cluster.Retries.Add($"{partition.Topic}-{partition.Index}", error, text);
                break;
            case Verdict.Split:
                Cluster.Retries.Add(
                    $"{partition.Topic}-{partition.Index}",
                    error,
                    "a batch is larger than the topic allows, so the producer splits it");
                break;
            case Verdict.Delivered:
                if (partition.LastRefusal is not null)
                {
                    partition.LastRefusal = null;
                }

                Report(batch, ErrorCode.None, null, baseOffset, logAppendTimeMs);
                break;
            case Verdict.Fail:
                Report(batch, error, text, -1, -1);
                if (_resources.Transactions is not null)
                {
                    // The others of the transaction need not be stored any more.
                    GiveUp();
                }

                break;
        }

        if (isActivated)
        {
            Route(partition);
        }

        GiveUpIfClosed();
    }

    /// <summary>What is refused for longest; null when nothing is.</summary>
    public ProducerRetry? LongestRetry() =>
        Volatile.Read(ref _partitions).Select(RetryOf).MaxBy(retry => retry?.Elapsed);

    /// <summary>Reports as failed what has waited too long, or everything that waits when nothing can be stored any
    /// more.</summary>
    public void GiveUp()
    {
        KafkaException? failure = _resources.Failure;
        string cause = _resources.ProducerIds.LastFailure is { } noId ? $"; {noId.Message}" : "";
        GiveUp(all: failure is not null, failure ?? new KafkaException(
            ErrorCode.RequestTimedOut, $"not acknowledged within {_resources.Options.DeliveryTimeoutMs} ms{cause}"));
    }

    /// <summary>The records that wait for a producer id try again, or fail with the refusal.</summary>
    public void OnProducerIdAnswer(KafkaException? refusal)
    {
        if (refusal is not null)
        {
            GiveUp(all: true, refusal);
        }

        PokeAll();
    }

    /// <summary>Closes the connections and reports every batch that is left as failed.</summary>
    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync().ConfigureAwait(false);
        await _wake.DisposeAsync().ConfigureAwait(false);
        await _check.DisposeAsync().ConfigureAwait(false);
        await Cluster.DisposeAsync().ConfigureAwait(false);
        GiveUpIfClosed();
    }

    /// <summary>To be called after a batch was queued: once the producer is closed, no timer will find it.</summary>
    public void GiveUpIfClosed()
    {
        if (Closing.IsCancellationRequested)
        {
            GiveUp(all: true, new KafkaException(ErrorCode.NetworkException, "the producer was closed"));
        }
    }

    private BrokerSender SenderOf(int nodeId) =>
        _senders.TryGetValue(nodeId, out BrokerSender? known) ? known : AddSender(nodeId);

    private BrokerSender AddSender(int nodeId)
    {
        lock (_gate)
        {
            if (!_senders.TryGetValue(nodeId, out BrokerSender? sender))
            {
                sender = new BrokerSender(nodeId, this, _resources);
                _senders[nodeId] = sender;
                Volatile.Write(ref _allSenders, [.. _allSenders, sender]);
            }

            return sender;
        }
    }

    private void Report(ProducerBatch batch, ErrorCode error, string? text, long baseOffset, long logAppendTimeMs)
    {
        PartitionQueue partition = batch.Partition!;
        if (error != ErrorCode.None && _resources.Transactions is { } transactions)
        {
            // Before anybody hears of it, who might commit.
            transactions.OnLost(
                TransactionErrors.InTransaction(error, $"{partition.Topic}-{partition.Index}: {text ?? error.Message()}"),
                batch.Assignment.IsAssigned);
        }

        try
        {
            ClientTelemetry.CountSent(partition.Topic, partition.Index, batch.Tokens.Length, error);
            batch.Handler!.OnDelivered(new DeliveryReport
            {
                Topic = partition.Topic,
                Partition = partition.Index,
                ErrorCode = error,
                ErrorMessage = text,
                BaseOffset = baseOffset,
                LogAppendTimeMs = logAppendTimeMs,
                Tokens = batch.Tokens,
                SizeInBytes = batch.SizeInBytes,
            });
        }
#pragma warning disable CA1031 // Somebody else's code; the records of others must go on.
        catch (Exception e)
#pragma warning restore CA1031
        {
            _resources.Options.Logger.LogError(e, "a delivery handler threw an exception");
        }

        _resources.Memory.Release(batch.ReservedBytes);
        batch.ReservedBytes = 0;
        partition.OnReported(batch);
        _resources.Batches.Return(batch);
    }

    private ProducerRetry? RetryOf(PartitionQueue partition) => partition.LastRefusal is not { } refusal ? null : new ProducerRetry
    {
        Topic = partition.Topic,
        Partition = partition.Index,
        ErrorCode = refusal.ErrorCode,
        Message = refusal.Message,
        Elapsed = Time.GetElapsedTime(refusal.FirstAt),
    };

    private void OnWake()
    {
        // A timer set for less than a millisecond rings at once, again and again, and takes a whole core. Rounded up,
        // it would ring at the kernel's next tick, up to 4 ms late.
        var leftTicks = Volatile.Read(ref _wakeAt) - Time.GetTimestamp();
        if (leftTicks > 0 && leftTicks < Time.TimestampFrequency / 1000)
        {
            Thread.Sleep(1);
        }

        Volatile.Write(ref _wakeAt, long.MaxValue);
        PokeAll();
    }

    private void OnMetadata(ClusterMetadata metadata)
    {
        foreach (PartitionQueue partition in Volatile.Read(ref _partitions))
        {
            partition.LeaderId = metadata.LeaderOf(partition.Topic, partition.Index);
        }

        PartitionQueue[] homeless;
        lock (_gate)
        {
            homeless = [.. _homeless];
            _homeless.Clear();
        }

        foreach (PartitionQueue partition in homeless)
        {
            Route(partition);
        }

        PokeAll();
    }

    private void Check()
    {
        GiveUp();
        _refresh.RequestIfOld();
        PokeAll();
    }

    private void GiveUp(bool all, KafkaException why)
    {
        long now = Time.GetTimestamp();

        // All are taken before the first is reported, or a record that is sent in response would fail along with them.
        List<(ProducerBatch Batch, string Text)>? givenUp = null;
        foreach (PartitionQueue partition in Volatile.Read(ref _partitions))
        {
            while (partition.TakeExpired(now, all) is { } batch)
            {
                string text = partition.LastRefusal is { } refusal
                    ? $"{why.Message}; the last answer was {refusal.ErrorCode.Name()}: {refusal.Message}"
                    : why.Message;
                (givenUp ??= []).Add((batch, text));
            }
        }

        foreach ((ProducerBatch batch, string text) in givenUp ?? [])
        {
            Report(batch, why.ErrorCode, text, -1, -1);
        }
    }
}
