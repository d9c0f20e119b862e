using System.Buffers;
using FastLog.Configs;
using FastLog.Storage;

namespace FastLog.Broker.Schemas;

/// <summary>Knows which schema ids are registered under which subjects.</summary>
public interface ISchemaValidator
{
    /// <summary>Judges a batch by what is known now. Does not block, and allocates nothing for a good one.</summary>
    /// <returns>Null when all records are good, else those that are not.</returns>
    IReadOnlyList<AppendRecordError>? Check(string topic, SchemaValidation asked, in ReadOnlySequence<byte> batch);

    /// <summary>Learns all that was registered before this call, on any node.</summary>
    /// <returns>Null, or why that failed.</returns>
    Task<string?> CatchUpAsync();
}
