using System.Diagnostics;
using System.Runtime.ExceptionServices;
using System.Text;
using System.Text.Json;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Schemas;
using Microsoft.Extensions.Logging;

namespace FastLog.Server.Commands;

/// <summary>One run of <c>fastlog produce</c>: lines in, records out, progress and summary.</summary>
internal sealed class ProduceRun(ProducerOptions options) : IDeliveryHandler
{
    // A control character takes six bytes in JSON, and a download has a value both stored and decoded.
    private const int JsonBytesPerByteMax = 32;

    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private long _recordsStored;
    private long _recordsFailed;
    private long _bytesSent;
    private long _recordsCommitted;
    private int _linesLeft = int.MaxValue;
    private string? _failure;
    private bool? _takesRecords;
    private TopicRetention? _retention;

    public ReadOnlyMemory<byte> KeySeparator { get; init; }

    /// <summary>Stores keys in a schema, or null.</summary>
    public RecordEncoder? KeyEncoder { get; init; }

    /// <summary>Stores values in a schema, or null.</summary>
    public RecordEncoder? ValueEncoder { get; init; }

    public bool EmptyIsNull { get; init; }

    public RecordHeader[] Headers { get; init; } = [];

    public int Partition { get; init; } = TopicProducer.AnyPartition;

    /// <summary>Takes records as JSON where the input has them, and prints the summary as JSON.</summary>
    public bool Json { get; init; }

    /// <summary>Takes lines as they are.</summary>
    public bool Raw { get; init; }

    /// <summary>How many lines a transaction has, for a producer with a transactional id.</summary>
    public int TransactionLines { get; init; } = int.MaxValue;

    private bool IsTransactional => options.TransactionalId is not null;

    /// <summary>Stores all lines; exit code 1 when some could not be stored.</summary>
    public async Task<int> RunAsync(string topic, Stream input, CancellationToken cancellationToken)
    {
        ExceptionDispatchInfo? mistake = null;
        var isWhole = false;
        await using (var producer = new Producer(options))
        {
            var target = await producer.OpenTopicAsync(topic, this, cancellationToken).ConfigureAwait(false);
            using var notice = new RetryNotice(producer);
            using var progress = ProgressLine.Start(Progress, Position);
            try
            {
                await BeginAsync(producer, cancellationToken).ConfigureAwait(false);
                await SendAllAsync(producer, topic, target, input, cancellationToken).ConfigureAwait(false);
                await CommitAsync(producer).ConfigureAwait(false);
                isWhole = true;
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                // What was read so far is still stored.
            }
            catch (Exception e) when (e is InvalidDataException or KafkaException)
            {
                // What came before it is stored too, and the summary says how much that is.
                mistake = ExceptionDispatchInfo.Capture(e);
            }

            await producer.FlushAsync(CancellationToken.None).ConfigureAwait(false);
        }

        if (IsTransactional && !isWhole)
        {
            OnAborted();
        }

        Summarise(topic);
        mistake?.Throw();
        return _recordsFailed == 0 ? 0 : 1;
    }

    /// <inheritdoc/>
    public void OnDelivered(in DeliveryReport report)
    {
        if (report.ErrorCode == ErrorCode.None)
        {
            Interlocked.Add(ref _recordsStored, report.RecordsCount);
            Interlocked.Add(ref _bytesSent, report.SizeInBytes);
            return;
        }

        Interlocked.Add(ref _recordsFailed, report.RecordsCount);
        Interlocked.CompareExchange(ref _failure, FailureOf(report), null);
    }

    /// <summary>Names the error code once: the text of a request that failed as a whole has it already.</summary>
    internal static string FailureOf(in DeliveryReport report)
    {
        var (text, code) = (report.ErrorMessage ?? report.ErrorCode.Message(), $" ({report.ErrorCode.Name()})");
        var hasCode = text.Contains(code, StringComparison.Ordinal);
        return $"{report.Topic}-{report.Partition}: {text}{(hasCode ? "" : code)}";
    }

    private static ReadOnlySpan<byte> Encoded(
        RecordEncoder? encoder, ReadOnlySpan<byte> text, bool isNull, long line) =>
        encoder is null || isNull ? text : encoder.Encode(text, line);

    /// <summary>Readers prefer that header, and would take the id that the encoder writes for data.</summary>
    private static RecordHeader[] WithoutIdHeader(RecordEncoder? encoder, RecordHeader[] headers) =>
        encoder is null ? headers : Array.FindAll(headers, header => !Ascii.Equals(header.Key.Span, encoder.IdHeader));

    private async Task SendAllAsync(
        Producer producer, string topic, TopicProducer target, Stream input, CancellationToken cancellationToken)
    {
        var lines = new LineReader(input, options.MaxRequestSizeBytes * (Json ? JsonBytesPerByteMax : 1), Raw);
        // After a failure the rest would most likely fail too, and what the user sees must be the first one.
        while (Volatile.Read(ref _failure) is null && await lines.ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            _takesRecords ??= Raw ? false : HasRecords(lines);
            if (_takesRecords == true)
            {
                _retention ??= await TopicRetention.FetchAsync(options, topic, cancellationToken).ConfigureAwait(false);
            }

            while (_takesRecords is { } takesRecords && !TrySendRead(target, lines, takesRecords))
            {
                if (_linesLeft == 0)
                {
                    await CommitAsync(producer).ConfigureAwait(false);
                    await BeginAsync(producer, cancellationToken).ConfigureAwait(false);
                }
                else
                {
                    await producer.WaitForSpaceAsync(cancellationToken).ConfigureAwait(false);
                }
            }
        }
    }

    private async Task BeginAsync(Producer producer, CancellationToken cancellationToken)
    {
        if (IsTransactional)
        {
            await producer.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
            _linesLeft = TransactionLines;
        }
    }

    /// <summary>Commits what was sent. Once it has begun nothing keeps it from finding out how it ended.</summary>
    private async Task CommitAsync(Producer producer)
    {
        if (IsTransactional)
        {
            await producer.CommitTransactionAsync(CancellationToken.None).ConfigureAwait(false);
            _recordsCommitted = Volatile.Read(ref _recordsStored);
        }
    }

    /// <summary>Records of the last transaction were stored, and count no more.</summary>
    private void OnAborted()
    {
        _recordsFailed += _recordsStored - _recordsCommitted;
        _recordsStored = _recordsCommitted;
        _failure ??= "their transaction was aborted";
    }

    /// <summary>Appends the lines that were read; false when the buffer memory or the transaction is full.</summary>
    private bool TrySendRead(TopicProducer target, LineReader lines, bool takesRecords)
    {
        while (_linesLeft > 0 && lines.TryTake(out var text))
        {
            // A blank line is no JSON, but -Z makes a null of an empty line of text.
            var isJson = takesRecords || (ValueEncoder is not null && !(EmptyIsNull && text.IsEmpty));
            if (isJson && JsonRecord.Trim(text).IsEmpty)
            {
                continue;
            }

            var number = lines.LineNumber;
            if (!(takesRecords ? TrySendRecord(target, text, number) : TrySendText(target, text, number)))
            {
                lines.PutBack();
                return false;
            }

            _linesLeft -= IsTransactional ? 1 : 0;
        }

        return _linesLeft > 0;
    }

    private bool TrySendText(TopicProducer target, ReadOnlySpan<byte> text, long lineNumber)
    {
        if (Json && !Raw)
        {
            InputFormat.RequireText(text, lineNumber);
        }

        var line = RecordLine.Split(text, KeySeparator.Span, EmptyIsNull);
        var key = Encoded(KeyEncoder, line.Key, line.KeyIsNull, lineNumber);
        var value = Encoded(ValueEncoder, line.Value, line.ValueIsNull, lineNumber);
        return target.TryAppend(Partition, TopicProducer.Now, key, line.KeyIsNull, value, line.ValueIsNull, Headers);
    }

    private bool TrySendRecord(TopicProducer target, ReadOnlySpan<byte> text, long lineNumber)
    {
        JsonRecord record;
        try
        {
            record = JsonRecord.Parse(JsonRecord.Trim(text));
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"line {lineNumber}: {JsonRecord.Reason(e)}", e);
        }

        var nowMs = options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds();
        if (_retention!.WhyLost(record.TimestampMs, nowMs) is { } why)
        {
            throw new InvalidDataException($"line {lineNumber}: {why}");
        }

        var headers = WithoutIdHeader(KeyEncoder, WithoutIdHeader(ValueEncoder, record.Headers));
        return target.TryAppend(
            Partition == TopicProducer.AnyPartition ? record.Partition : Partition,
            record.TimestampMs,
            PartOf(KeyEncoder, record.Key, record.KeyJson, "key", lineNumber),
            record.Key is null,
            PartOf(ValueEncoder, record.Value, record.ValueJson, "value", lineNumber),
            record.Value is null,
            Headers.Length == 0 ? headers : [.. headers, .. Headers]);
    }

    private static ReadOnlySpan<byte> PartOf(
        RecordEncoder? encoder, byte[]? bytes, byte[]? json, string name, long lineNumber)
    {
        // Stored as text, decoded data would be unreadable to the deserializers of its topic.
        if (encoder is null && json is not null && ReferenceEquals(bytes, json))
        {
            throw new InvalidDataException(
                $"line {lineNumber}: {name}Json is decoded data; add --{name}-schema to encode it, "
                + "or copy the stored bytes by consuming without --decode");
        }

        return encoder is null || bytes is null ? bytes : encoder.Encode(json ?? bytes, lineNumber);
    }

    private bool? HasRecords(LineReader lines)
    {
        var format = InputFormat.Of(lines, Json, hasTextOptions: EmptyIsNull || !KeySeparator.IsEmpty);
        if (format?.Warning is { } warning)
        {
            options.Logger.LogWarning("{Warning}", warning);
        }

        return format?.HasRecords;
    }

    private string Progress(double recordsPerSecond) =>
        $"{Position():N0} records stored, {recordsPerSecond:N0}/s";

    private long Position() => Volatile.Read(ref _recordsStored);

    private void Summarise(string topic)
    {
        var seconds = Stopwatch.GetElapsedTime(_startedAt).TotalSeconds;
        if (Json)
        {
            using var writer = new Utf8JsonWriter(new StandardOutput());
            writer.WriteStartObject();
            writer.WriteString("topic", topic);
            writer.WriteNumber("recordsStored", _recordsStored);
            writer.WriteNumber("recordsFailed", _recordsFailed);
            writer.WriteNumber("bytesSent", _bytesSent);
            writer.WriteNumber("seconds", Math.Round(seconds, 3));
            writer.WriteEndObject();
            writer.Flush();
            Console.WriteLine();
        }

        Console.Error.WriteLine(
            $"stored {_recordsStored:N0} records, {_bytesSent / 1e6:N1} MB sent, in {seconds:N2} s "
            + $"({_recordsStored / seconds:N0} records/s)");
        if (_recordsFailed > 0)
        {
            Console.Error.WriteLine($"fastlog: {_recordsFailed:N0} records were not acknowledged: {_failure}");
        }
    }
}
