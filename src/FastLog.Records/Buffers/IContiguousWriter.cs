using System.Buffers;

namespace FastLog.Records;

/// <summary>A writer that keeps all its bytes in one piece.</summary>
internal interface IContiguousWriter : IBufferWriter<byte>
{
    /// <summary>What was written. It is writable, so that a header can be patched after its body.</summary>
    Span<byte> WrittenSpan { get; }
}
