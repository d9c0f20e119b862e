using System.Text;
using FastLog.Records;
using FastLog.Server.Commands.Schemas;

namespace FastLog.Server.Commands;

/// <summary>Prints records as a command line asked for, and counts them.</summary>
internal sealed class RecordPrinter : IDisposable
{
    private readonly OutputBuffer _buffer;
    private readonly RecordFormat _format;
    private readonly RecordJson? _json;
    private string _topic = "";
    private byte[] _topicBytes = [];
    private long _count;

    /// <summary>Prints to a stream.</summary>
    /// <param name="output">Where to.</param>
    /// <param name="format">How, unless as JSON.</param>
    /// <param name="isJson">Whether as JSON.</param>
    public RecordPrinter(Stream output, RecordFormat format, bool isJson)
    {
        _buffer = new OutputBuffer(output);
        _format = format;
        _json = isJson ? new RecordJson(_buffer) : null;
    }

    /// <summary>How many records were printed; may be asked for by any thread.</summary>
    public long Count => Volatile.Read(ref _count);

    /// <summary>Turns keys and values that name a schema into JSON, or null.</summary>
    public RecordDecoder? Decoder { get; init; }

    public void Dispose() => _json?.Dispose();

    /// <summary>Prints one record, at the latest with the next <see cref="Flush"/>.</summary>
    public void Print(string topic, int partition, in RecordView record)
    {
        var (key, value) = Decoder is null ? default : Decode(topic, partition, record);
        var shown = record with { Key = key is null ? record.Key : key, Value = value is null ? record.Value : value };
        if (_json is not null)
        {
            _json.Write(topic, partition, shown, keyIsJson: key is not null, valueIsJson: value is not null);
        }
        else
        {
            _format.Write(_buffer, BytesOf(topic), partition, shown);
        }

        Volatile.Write(ref _count, _count + 1);
        _buffer.FlushIfFull();
    }

    /// <summary>Writes out what was printed.</summary>
    public void Flush() => _buffer.Flush();

    private (byte[]? Key, byte[]? Value) Decode(string topic, int partition, in RecordView record)
    {
        try
        {
            var key = Decoder!.Decode(topic, partition, record, isKey: true);
            return (key, Decoder.Decode(topic, partition, record, isKey: false));
        }
        catch
        {
            // The records before this one count as printed, and a group commits them.
            Flush();
            throw;
        }
    }

    private byte[] BytesOf(string topic)
    {
        if (topic != _topic)
        {
            (_topic, _topicBytes) = (topic, Encoding.UTF8.GetBytes(topic));
        }

        return _topicBytes;
    }
}
