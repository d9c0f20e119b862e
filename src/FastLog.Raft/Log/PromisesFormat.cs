using System.Buffers.Binary;
using FastLog.Raft.Quorum;
using FastLog.Records;

namespace FastLog.Raft.Log;

/// <summary>Bytes of <see cref="Promises"/>: the same sector twice, as the file is written in place and a write that
/// stops half-way spoils only one. In each a CRC-32C of the rest comes first, and zeros last.</summary>
internal static class PromisesFormat
{
    public const int SizeInBytes = 2 * SectorBytes;

    private const int SectorBytes = 512;
    private const int IdBytes = 16;
    private const int VotersMax = 100;

    public static byte[] Write(Promises promises)
    {
        var bytes = new byte[SizeInBytes];
        using var writer = new BinaryWriter(new MemoryStream(bytes, sizeof(uint), SectorBytes - sizeof(uint)));
        writer.Write((byte)promises.Standing);
        writer.Write(promises.State.LeaderEpoch);
        writer.Write(promises.State.LeaderId);
        writer.Write(promises.State.VotedId);
        writer.Write(promises.State.VotedDirectoryId.ToByteArray());
        writer.Write(promises.LogEnd.Offset);
        writer.Write(promises.LogEnd.Epoch);
        writer.Write(promises.Committed.Offset);
        writer.Write(promises.Committed.Epoch);
        var voters = promises.Voters.Length <= VotersMax ? promises.Voters : [];
        writer.Write((byte)voters.Length);
        foreach (var voter in voters)
        {
            writer.Write(voter);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Crc32C.Compute(bytes.AsSpan(sizeof(uint)..SectorBytes)));
        bytes.AsSpan(..SectorBytes).CopyTo(bytes.AsSpan(SectorBytes));
        return bytes;
    }

    /// <summary>Null when both sectors are damaged.</summary>
    public static Promises? Read(byte[] bytes) => ReadSector(bytes[..SectorBytes]) ?? ReadSector(bytes[SectorBytes..]);

    private static Promises? ReadSector(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        if (reader.ReadUInt32() != Crc32C.Compute(bytes.AsSpan(sizeof(uint))))
        {
            return null;
        }

        return new Promises
        {
            Standing = (Standing)reader.ReadByte(),
            State = new QuorumState
            {
                LeaderEpoch = reader.ReadInt32(),
                LeaderId = reader.ReadInt32(),
                VotedId = reader.ReadInt32(),
                VotedDirectoryId = new Guid(reader.ReadBytes(IdBytes)),
            },
            LogEnd = new OffsetAndEpoch(reader.ReadInt64(), reader.ReadInt32()),
            Committed = new OffsetAndEpoch(reader.ReadInt64(), reader.ReadInt32()),
            Voters = [.. Enumerable.Range(0, reader.ReadByte()).Select(_ => reader.ReadInt32())],
        };
    }
}
