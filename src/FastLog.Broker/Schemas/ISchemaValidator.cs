using System.Buffers;
using FastLog.Configs;
using FastLog.Storage;

namespace FastLog.Broker.Schemas;

/// <summary>Knows which schema ids are registered under which subjects.</summary>
public interface ISchemaValidator
{
    /// <summary>Judges a batch by what is known now. Does not wait, and allocates nothing for a good one.</summary>
    /// <param name="topic">Where it goes.</param>
    /// <param name="asked">What the topic asks for.</param>
    /// <param name="batch">The batch.</param>
    /// <param name="mayParse">
    /// Whether there is time to parse a schema for its name. If not, its records count as bad until that is done.
    /// </param>
    /// <returns>Null when all records are good, else those that are not.</returns>
    IReadOnlyList<AppendRecordError>? Check(
        string topic, SchemaValidation asked, in ReadOnlySequence<byte> batch, bool mayParse = false);

    /// <summary>Learns all that was registered before this call, on any node.</summary>
    /// <returns>Null, or why that failed.</returns>
    Task<string?> CatchUpAsync();
}
