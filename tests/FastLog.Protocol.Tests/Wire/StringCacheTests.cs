using System.Text;

namespace FastLog.Protocol.Tests.Wire;

public sealed class StringCacheTests
{
    [Fact]
    public void A_string_that_was_seen_is_the_same_object()
    {
        var cache = new StringCache();
        Assert.Same(cache.Get("topic"u8), cache.Get("topic"u8));
    }

    [Fact]
    public void A_crowded_cache_still_tells_strings_apart()
    {
        var cache = new StringCache(entriesMax: 2);
        for (int i = 0; i < 1000; i++)
        {
            string text = $"topic-{i % 10}";
            Assert.Equal(text, cache.Get(Encoding.UTF8.GetBytes(text)));
        }
    }

    [Fact]
    public void Strings_with_the_same_hash_do_not_push_each_other_out()
    {
        // Eight strings in eight slots share one under nearly every seed of the hash.
        var cache = new StringCache(entriesMax: 8);
        AssertRemembered(cache, "topic", 8);
    }

    [Fact]
    public void A_full_cache_comes_to_hold_the_strings_in_use()
    {
        var cache = new StringCache(entriesMax: 8);
        Read(cache, "old", 100);
        for (var round = 0; round < 1000; round++)
        {
            Read(cache, "topic", 6);
        }

        AssertRemembered(cache, "topic", 6);
    }

    [Fact]
    public void Long_strings_are_not_kept()
    {
        byte[] utf8 = new byte[StringCache.StringBytesMax + 1];
        utf8.AsSpan().Fill((byte)'x');
        var cache = new StringCache();
        Assert.NotSame(cache.Get(utf8), cache.Get(utf8));
        Assert.Same(cache.Get(utf8.AsSpan(1)), cache.Get(utf8.AsSpan(1)));
    }

    private static void AssertRemembered(StringCache cache, string prefix, int count)
    {
        var first = Read(cache, prefix, count);
        Assert.All(Read(cache, prefix, count), (text, i) => Assert.Same(first[i], text));
    }

    private static string[] Read(StringCache cache, string prefix, int count) =>
        [.. Enumerable.Range(0, count).Select(i => cache.Get(Encoding.UTF8.GetBytes($"{prefix}-{i}")))];
}
