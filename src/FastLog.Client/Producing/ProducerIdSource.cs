using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <summary>The producer id of an idempotent producer: asked for when first needed, and anew when its epochs are used up.
/// </summary>
/// <remarks>No failure lasts: whoever still waits asks again after a pause, until his records run out of time.</remarks>
/// <param name="cluster">Whom to ask.</param>
/// <param name="options">The pauses.</param>
/// <param name="onAnswer">Called after each attempt; with the refusal, if the records that wait are to be given up.</param>
internal sealed class ProducerIdSource(ClusterClient cluster, ProducerOptions options, Action<KafkaException?> onAnswer)
{
    private readonly Lock _gate = new();
    private long _producerId = SequenceAssignment.None.ProducerId;
    private short _epoch;
    private bool _isAsking;
    private int _failures;
    private KafkaException? _lastFailure;

    /// <summary>Why the last attempt brought no id; null when it did.</summary>
    public KafkaException? LastFailure => Volatile.Read(ref _lastFailure);

    /// <summary>The id and its first epoch; false when it has to be waited for.</summary>
    public bool TryGet(out long producerId, out short epoch)
    {
        lock (_gate)
        {
            producerId = _producerId;
            epoch = _epoch;
            if (producerId != SequenceAssignment.None.ProducerId)
            {
                return true;
            }

            if (!_isAsking)
            {
                _isAsking = true;
                _ = Task.Run(AskAsync);
            }

            return false;
        }
    }

    /// <summary>The epochs of an id are used up; a new one is asked for unless somebody did so already.</summary>
    public void Retire(long producerId)
    {
        lock (_gate)
        {
            if (_producerId == producerId)
            {
                _producerId = SequenceAssignment.None.ProducerId;
            }
        }
    }

    private async Task AskAsync()
    {
        try
        {
            Take(await AskOnceAsync().ConfigureAwait(false));
        }
        catch (ObjectDisposedException)
        {
            // The producer was closed.
            return;
        }
        catch (KafkaException e)
        {
            cluster.Retries.Add("getting a producer id", e);
            Volatile.Write(ref _lastFailure, e);
            if (ProducerErrors.InitProducerId(e.ErrorCode) is Reaction.Fail or Reaction.EndProducer)
            {
                onAnswer(e);
            }

            await Task.Delay(RetryBackoff.From(options).After(++_failures), options.TimeProvider).ConfigureAwait(false);
        }

        lock (_gate)
        {
            _isAsking = false;
        }

        onAnswer(null);
    }

    private async Task<InitProducerIdResponse> AskOnceAsync()
    {
        BrokerConnection connection = await cluster.AnyBrokerAsync(CancellationToken.None).ConfigureAwait(false);
        InitProducerIdRequest request = new() { TransactionalId = null, TransactionTimeoutMs = int.MaxValue };
        InitProducerIdResponse response =
            await connection.RequestAsync(request, CancellationToken.None).ConfigureAwait(false);
        return response.ErrorCode == ErrorCode.None
            ? response
            : throw KafkaException.For(
                response.ErrorCode,
                "no producer id",
                response.ErrorCode == ErrorCode.ClusterAuthorizationFailed ? "The user needs Write on a topic." : null);
    }

    private void Take(InitProducerIdResponse response)
    {
        lock (_gate)
        {
            _producerId = response.ProducerId;
            _epoch = response.ProducerEpoch;
            _failures = 0;
            Volatile.Write(ref _lastFailure, null);
        }
    }
}
