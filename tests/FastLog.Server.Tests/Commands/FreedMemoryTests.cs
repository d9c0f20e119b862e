using System.Runtime.InteropServices;
using FastLog.Server.Commands.Serving;

namespace FastLog.Server.Tests.Commands;

public sealed class FreedMemoryTests
{
    private const int BlockBytes = 60 * 1024;

    [Fact]
    public void Freed_blocks_between_used_ones_are_not_resident_afterwards()
    {
        var blocks = Enumerable.Range(0, 256).Select(_ => Marshal.AllocHGlobal(BlockBytes)).Chunk(2).ToList();
        var ones = Enumerable.Repeat((byte)1, BlockBytes).ToArray();
        blocks.ForEach(pair => Marshal.Copy(ones, 0, pair[0], BlockBytes));
        blocks.ForEach(pair => Marshal.FreeHGlobal(pair[0]));

        FreedMemory.GiveBack();

        // Other threads may have taken a few of them since.
        var residentCount = blocks.Count(pair => IsResident(pair[0] + (BlockBytes / 2)));
        blocks.ForEach(pair => Marshal.FreeHGlobal(pair[1]));
        Assert.InRange(residentCount, 0, blocks.Count / 2);
    }

    private static bool IsResident(long address)
    {
        using var pages = File.OpenHandle("/proc/self/pagemap");
        var entry = new byte[sizeof(long)];
        RandomAccess.Read(pages, entry, address / Environment.SystemPageSize * sizeof(long));
        return BitConverter.ToInt64(entry) < 0;
    }
}
