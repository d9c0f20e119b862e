namespace FastLog.Coordination.Streams;

/// <summary>Tells whether something has changed. Every process gets the same value for the same text.</summary>
internal static class Fingerprint
{
    /// <summary>FNV-1a of 64 bits, over the lines.</summary>
    public static long Of(IEnumerable<string> lines)
    {
        const ulong Prime = 1_099_511_628_211;
        var hash = 14_695_981_039_346_656_037;
        foreach (var line in lines)
        {
            foreach (var character in line)
            {
                hash = (hash ^ character) * Prime;
            }

            hash = (hash ^ '\n') * Prime;
        }

        return (long)hash;
    }
}
