using FastLog.Schemas;

namespace FastLog.Registry.State;

/// <summary>The registry's share of the heap that it has in common with its broker.</summary>
internal sealed record MemoryBudget(long HeapBytes)
{
    private const int BytesPerChar = 12;
    private const int BytesPerPart = 600;
    private const int DescriptorCharsPerPart = 24;

    public static MemoryBudget OfProcess { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>How many requests parse schemas at a time. Each takes a core too.</summary>
    public int ParsesMax => HeapBytes < 1L << 30 ? 1 : 2;

    /// <summary>Reading a request copies it about eight times.</summary>
    public long BodyBytesMax => Math.Min(8 << 20, HeapBytes / 128);

    /// <summary>Parsing gets a third of the heap, and each request holds two schemas at a time.</summary>
    private long ParsedBytesMax => HeapBytes / 3 / ParsesMax / 2;

    private long StoredBytesMax => HeapBytes / 6;

    /// <summary>An estimate of what a schema takes once it is parsed.</summary>
    public static long ParsedBytesOf(SchemaSource source)
    {
        var parts = source.Text.AsSpan().CountAny('{', ',', ';') is > 0 and var marks
            ? marks
            : source.Text.Length / DescriptorCharsPerPart;
        return ((long)source.Text.Length * BytesPerChar) + ((long)parts * BytesPerPart);
    }

    public void CheckParsed(long bytes)
    {
        if (bytes > ParsedBytesMax)
        {
            throw new SchemaTooLargeException(
                $"The schema and its references need about {bytes >> 10} KiB of memory, and this broker has "
                + $"{ParsedBytesMax >> 10} KiB for one schema. Give the broker more memory.");
        }
    }

    public void CheckStored(long bytes)
    {
        if (bytes > StoredBytesMax)
        {
            throw new SchemaTooLargeException(
                $"The registry is full: this broker has {StoredBytesMax >> 10} KiB of memory for schemas. Delete "
                + "unused versions permanently, or give the broker more memory.");
        }
    }
}
