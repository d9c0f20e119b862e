using static FastLog.LoadGen.Tests.Samples;

namespace FastLog.LoadGen.Tests;

public sealed class OptionTests
{
    [Theory]
    [InlineData("suite --versus --cluster", "--cluster cannot go with --versus")]
    [InlineData("suite --cluster --peer-nats", "--peer-nats does not apply")]
    [InlineData("suite --peer-cluster kafka=127.0.0.1:1", "--peer-cluster does not apply")]
    [InlineData("suite --versus --scenario usual --peer kafka=127.0.0.1:1", "--peer does not apply to usual.")]
    [InlineData("suite --earlier old queue-1w-single requests", "--earlier does not apply to queue-1w-single.")]
    [InlineData("suite --earlier old tls-handshakes start", "to tls-handshakes, start.")]
    [InlineData("suite --cluster --earlier old leader-kills", "to leader-kills.")]
    [InlineData("suite --seconds 5", "--seconds does not apply")]
    [InlineData("suite --peer-redis --peer-queue redis=127.0.0.1:1", "the same name")]
    [InlineData("suite --versus --earlier old --peer earlier=127.0.0.1:1", "the same name")]
    [InlineData("suite --versus --node-dir /b", "twice")]
    [InlineData("suite --publish plain", "--publish")]
    [InlineData("suite --versus --publish ../plain", "--publish")]
    [InlineData("suite --versus --publish plain --no-report", "--publish")]
    [InlineData("suite --versus --publish plain --warmup-seconds-max 0", "at least 1")]
    [InlineData("suite --versus --warmup-seconds-max 9", "needs --publish")]
    [InlineData("suite --applications --peer kafka=127.0.0.1:1", "--peer does not apply")]
    [InlineData("suite --applications --peer-cluster kafka=127.0.0.1:1,ca=/no/ca.pem", "there is no /no/ca.pem")]
    [InlineData("suite --versus --peer-cluster kafka=127.0.0.1:1,ca=ca.pem", "needs --applications")]
    [InlineData("suite --applications --producer-property linger.ms", "KEY=VALUE")]
    [InlineData("suite --applications --consumer-property fetch.min.bytes", "--consumer-property takes KEY=VALUE")]
    [InlineData("suite --versus --producer-property linger.ms=0", "--producer-property does not apply")]
    [InlineData("paced --cap 9 --percent 0", "--percent")]
    [InlineData("paced --cap 9 --percent half", "half")]
    [InlineData("paced --cap 9 --seconds 0", "--seconds")]
    [InlineData("paced --cap 9 --late-consumers 0", "--late-consumers must")]
    [InlineData("paced rebuild --cap 9 --late-consumers 2", "does not apply")]
    [InlineData("paced rates --cap 9 --no-bystanders", "does not apply")]
    [InlineData("paced --cap 0", "--cap")]
    [InlineData("paced --scenario other", "'other'")]
    [InlineData("effects --versus", "--versus does not apply")]
    [InlineData("tiered --scenario upload --move-gigabytes 1", "to upload.")]
    public void What_cannot_be_honoured_is_refused(string line, string message) =>
        Assert.Contains(message, Assert.Throws<FormatException>(() => Read(line)).Message);

    [Theory]
    [InlineData("suite --quick --earlier old --peer k=127.0.0.1:1 --peer-nats --rdkafka-performance p --no-report")]
    [InlineData("suite --versus --scenario usual-1n --node-dir /b --node-dir /c")]
    [InlineData("paced --cap 9 --runs 2 --lead-seconds 0 --behind-seconds 2 --warmup-seconds 0 --override a=b")]
    [InlineData("effects --scenario cores --memory-dir /m --records-scale 0.5 --data-dir /d --server s")]
    [InlineData("tiered --move-gigabytes 1 --minio m")]
    [InlineData("growth topics log --records-scale 0.1 --data-dir /d --server s")]
    public void Released_command_lines_are_taken(string line) => Assert.NotEmpty(Read(line).Scenarios);

    [Fact]
    public void Beside_a_cluster_a_peer_is_a_cluster() =>
        Assert.Single(Read("suite --cluster --peer kafka=127.0.0.1:1").PeerClusters);

    [Theory]
    [InlineData("suite --versus", 10)]
    [InlineData("suite --versus --publish plain", 60)]
    [InlineData("suite --versus --publish plain --records-scale 3", 60)]
    [InlineData("suite --headline", 60)]
    [InlineData("suite --headline --seconds 7", 7)]
    [InlineData("paced --cap 9", 60)]
    public void Published_runs_last_a_minute(string line, double seconds) =>
        Assert.Equal(seconds, Read(line).Extent.ReplayTime.TotalSeconds);
}
