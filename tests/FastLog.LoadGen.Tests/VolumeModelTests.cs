using FastLog.LoadGen.Volumes;

namespace FastLog.LoadGen.Tests;

public sealed class VolumeModelTests
{
    private const long Ms = 1_000_000;
    private const long LatencyNs = 700_000;

    private readonly VolumeModel _volume = new(bytesPerSecond: 100e6, requestsPerSecond: 1000, LatencyNs);

    [Fact]
    public void Requests_within_both_caps_take_only_the_latency() => Assert.All(
        Enumerable.Range(0, 100), ms => Assert.Equal((ms * Ms) + LatencyNs, _volume.Admit(ms * Ms, 100_000)));

    [Theory]
    [InlineData(4096, 1)]
    [InlineData(200_000, 2)]
    public void However_long_it_rested_a_queue_gets_one_burst_and_then_the_tighter_cap(int sizeInBytes, int stepMs)
    {
        foreach (var nowNs in new[] { 0, 60_000 * Ms })
        {
            Assert.All(Enumerable.Range(1, 100), count => Assert.Equal(
                nowNs + Math.Max(0, (count * stepMs * Ms) - VolumeModel.BurstNs) + LatencyNs,
                _volume.Admit(nowNs, sizeInBytes)));
        }
    }

    [Fact]
    public void Small_requests_wait_behind_a_large_one_and_save_up_only_one_burst_meanwhile()
    {
        var largeNs = _volume.Admit(0, 100_000_000);
        var small = Enumerable.Range(0, 100).Select(_ => _volume.Admit(0, 100)).ToList();

        Assert.Equal(largeNs + 1000, small[0]);
        Assert.Equal(largeNs + (100 * Ms) - VolumeModel.BurstNs, small[^1]);
    }

    [Theory]
    [InlineData(200_000, 1, 512)]
    [InlineData(200_000, 2, 256)]
    [InlineData(200_000, 4, 128)]
    [InlineData(200_000, 16, 128)]
    [InlineData(4096, 1, 256)]
    [InlineData(4096, 16, 64)]
    public void Channels_reward_a_deeper_queue_up_to_the_tighter_cap(int sizeInBytes, int depth, int totalMs)
    {
        var drive = new VolumeModel(100e6, 1000, latencyNs: 0, channelsCount: 4);
        var answeredAtNs = new long[depth];
        for (var request = 0; request < 64; request++)
        {
            answeredAtNs[request % depth] = drive.Admit(answeredAtNs[request % depth], sizeInBytes);
        }

        Assert.Equal(totalMs * Ms, answeredAtNs.Max());
    }

    [Fact]
    public void Small_requests_overtake_a_large_one_on_another_channel()
    {
        var drive = new VolumeModel(100e6, 1000, LatencyNs, channelsCount: 2);

        Assert.Equal(
            [20 * Ms, 2 * Ms, 4 * Ms], new[] { 1_000_000, 100, 100 }.Select(size => drive.Admit(0, size) - LatencyNs));
    }
}
