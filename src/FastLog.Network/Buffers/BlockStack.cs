using System.Diagnostics.CodeAnalysis;

namespace FastLog.Network;

/// <summary>
/// Free blocks of one size, in a pile for each core. A core rents first what it released last, while that is still in
/// its caches, and takes from other piles only when its own is empty.
/// </summary>
internal sealed class BlockStack
{
    private readonly Pile[] _piles = [.. Enumerable.Range(0, Environment.ProcessorCount).Select(_ => new Pile())];

    public void Push(PooledBlock block) => _piles[Thread.GetCurrentProcessorId() % _piles.Length].Push(block);

    public bool TryPop([NotNullWhen(true)] out PooledBlock? block)
    {
        var core = Thread.GetCurrentProcessorId();
        block = null;
        for (var i = 0; i < _piles.Length && block is null; i++)
        {
            block = _piles[(core + i) % _piles.Length].Pop();
        }

        return block is not null;
    }

    /// <summary>Forgets the blocks that have been here since the call before, and returns their size.</summary>
    public long DropUnused() => _piles.Sum(pile => pile.DropUnused());

    private sealed class Pile
    {
        private readonly Lock _gate = new();
        private volatile PooledBlock? _top;

        public void Push(PooledBlock block)
        {
            lock (_gate)
            {
                (block.NextFree, _top) = (_top, block);
            }
        }

        public long DropUnused()
        {
            PooledBlock? block;
            lock (_gate)
            {
                // The unused ones are at the bottom.
                PooledBlock? last = null;
                for (block = _top; block is { IsUnused: false }; block = block.NextFree)
                {
                    (last, block.IsUnused) = (block, true);
                }

                if (last is null)
                {
                    _top = null;
                }
                else
                {
                    last.NextFree = null;
                }
            }

            var bytes = 0L;
            for (; block is not null; block = block.NextFree)
            {
                bytes += block.Capacity;
            }

            return bytes;
        }

        public PooledBlock? Pop()
        {
            if (_top is null)
            {
                return null;
            }

            lock (_gate)
            {
                var block = _top;
                if (block is not null)
                {
                    (_top, block.NextFree) = (block.NextFree, null);
                }

                return block;
            }
        }
    }
}
