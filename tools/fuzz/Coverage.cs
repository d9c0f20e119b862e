using System.Numerics;
using System.Runtime.InteropServices;
using SharpFuzz.Common;

namespace FastLog.Fuzz;

/// <summary>The branches that inputs have taken. SharpFuzz's instrumentation counts them in AFL's map.</summary>
internal sealed unsafe class Coverage
{
    private const int MapBytes = 1 << 16;

    // For each branch, one bit for each order of magnitude in which an input has taken it.
    private readonly byte[] _seen = new byte[MapBytes];

    public Coverage() => Trace.SharedMem = (byte*)NativeMemory.AllocZeroed(MapBytes);

    public int BranchesCount => MapBytes - _seen.AsSpan().Count((byte)0);

    /// <summary>Whether the last input did something new. Clears the map for the next one.</summary>
    public bool TakeNews()
    {
        var isNew = false;
        var map = new Span<byte>(Trace.SharedMem, MapBytes);
        for (var at = 0; map[at..].IndexOfAnyExcept((byte)0) is var skipped and >= 0;)
        {
            at += skipped;
            var magnitude = (byte)(1 << BitOperations.Log2(map[at]));
            isNew |= (_seen[at] & magnitude) == 0;
            _seen[at] |= magnitude;
            map[at] = 0;
        }

        Trace.PrevLocation = 0;
        return isNew;
    }
}
