using System.Buffers;
using System.Text.Json;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Catalogs;

/// <summary>
/// Copies a catalog's answer piece by piece, without the arrays of a table's metadata that grow with every commit.
/// Of the snapshots it keeps the wanted ones and the current one. JSON has no order, so until it has seen which one is
/// current, it keeps the newest instead.
/// </summary>
/// <param name="isWanted">Is asked about every snapshot.</param>
public sealed class HistoryFilter(Func<SnapshotLink, bool>? isWanted)
{
    // That of the members of "metadata".
    private const int MemberDepth = 2;

    private readonly ArrayBufferWriter<byte> _output = new();
    private readonly ArrayBufferWriter<byte> _newest = new();
    private JsonReaderState _state = new(new JsonReaderOptions { MaxDepth = JsonMembers.DepthMax });
    private Member _member;
    private bool _isInMetadata;
    private bool _isInHistory;
    private long? _currentId;
    private long _newestNumber = long.MinValue;

    private enum Member
    {
        Other,
        CurrentId,
        Snapshots,
        Unused,
    }

    public ReadOnlySpan<byte> Output => _output.WrittenSpan;

    /// <returns>How many bytes it took. The next piece must begin with the others.</returns>
    /// <exception cref="JsonException">The answer is not JSON.</exception>
    public int Take(ReadOnlySpan<byte> piece, bool isLast)
    {
        var reader = new Utf8JsonReader(piece, isLast, _state);
        var copied = 0;
        for (var before = reader; reader.Read(); before = reader)
        {
            var start = (int)reader.TokenStartIndex;
            if (!_isInHistory)
            {
                Follow(ref reader);
                if (_isInHistory)
                {
                    _output.Write(piece[copied..(int)reader.BytesConsumed]);
                }
            }
            else if (reader.CurrentDepth == MemberDepth)
            {
                Keep(_newest.WrittenSpan);
                _newest.ResetWrittenCount();
                (_isInHistory, copied) = (false, start);
            }
            else if (!reader.TrySkip())
            {
                reader = before;
                break;
            }
            else if (_member == Member.Snapshots)
            {
                Choose(piece[start..(int)reader.BytesConsumed]);
            }
        }

        if (!_isInHistory)
        {
            _output.Write(piece[copied..(int)reader.BytesConsumed]);
        }

        _state = reader.CurrentState;
        return (int)reader.BytesConsumed;
    }

    private static Member MemberOf(ref Utf8JsonReader name) =>
        name.ValueTextEquals("current-snapshot-id"u8) ? Member.CurrentId
        : name.ValueTextEquals("snapshots"u8) ? Member.Snapshots
        : name.ValueTextEquals("snapshot-log"u8) || name.ValueTextEquals("metadata-log"u8)
            || name.ValueTextEquals("statistics"u8) || name.ValueTextEquals("partition-statistics"u8) ? Member.Unused
        : Member.Other;

    private void Follow(ref Utf8JsonReader reader)
    {
        switch (reader.CurrentDepth, reader.TokenType)
        {
            case (MemberDepth - 1, JsonTokenType.PropertyName):
                (_isInMetadata, _member) = (reader.ValueTextEquals("metadata"u8), Member.Other);
                break;
            case (MemberDepth, JsonTokenType.PropertyName) when _isInMetadata:
                _member = MemberOf(ref reader);
                break;
            case (MemberDepth, JsonTokenType.Number) when _member == Member.CurrentId && reader.TryGetInt64(out var id):
                _currentId = id;
                break;
            case (MemberDepth, JsonTokenType.StartArray):
                _isInHistory = _member is Member.Snapshots or Member.Unused;
                break;
        }
    }

    private void Choose(ReadOnlySpan<byte> snapshot)
    {
        var link = SnapshotLink.Read(snapshot);
        if (isWanted?.Invoke(link) == true || link.Id == _currentId)
        {
            Keep(snapshot);
        }
        else if (_currentId is null && link.SequenceNumber >= _newestNumber)
        {
            _newestNumber = link.SequenceNumber;
            _newest.ResetWrittenCount();
            _newest.Write(snapshot);
        }
    }

    private void Keep(ReadOnlySpan<byte> item)
    {
        _output.Write(item.IsEmpty || Output[^1] == '[' ? [] : ","u8);
        _output.Write(item);
    }
}
