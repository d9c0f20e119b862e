using FastLog.Records;

namespace FastLog.Client;

/// <summary>A record batch as a partition holds it. Its checksum has not been checked.</summary>
/// <param name="Header">Its header.</param>
/// <param name="Bytes">All its bytes, with the header.</param>
/// <param name="IsAborted">Whether it holds records of an aborted transaction.</param>
public sealed record StoredBatch(RecordBatchHeader Header, ReadOnlyMemory<byte> Bytes, bool IsAborted);
