using FastLog.Interop.Harness;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Installed;

/// <summary>The packages, made of the build under test and only unpacked; tools/release/package-check.sh installs
/// them.</summary>
public sealed class PackageTests
{
    [Fact]
    public async Task The_packages_hold_a_program_that_serves_with_the_sample_configuration()
    {
        Array.ForEach(["node", "dpkg", "dpkg-deb"], Needs.Program);

        // Other distributions offer dpkg too, but not the texts that the notices are made of.
        Needs.That(
            Directory.Exists("/usr/share/common-licenses"),
            "The licence texts in /usr/share/common-licenses are missing. Run this on Debian or Ubuntu.");
        using var folder = new DataDirectory();
        await ExternalProgram.SucceedAsync(
            "bash",
            [
                Path.Combine(TestRunPaths.Repository, "tools/packaging/assemble.sh"),
                Path.GetDirectoryName(TestRunPaths.Server)!, folder.Path,
            ],
            environment: new Dictionary<string, string> { ["FASTLOG_GZIP_LEVEL"] = "1" });
        await ExternalProgram.SucceedAsync(
            "env", ["-C", folder.Path, "sh", "-ec", "dpkg-deb -R *.deb deb; tar -xzf *.gz; diff -r fastlog deb/usr"]);
        var root = Path.Combine(folder.Path, "deb");
        Assert.All(
            [
                "DEBIAN/postinst", "lib/systemd/system/fastlog.service", "usr/share/fastlog/alerts.yml",
                "usr/share/man/man1/fastlog-topic-alter.1.gz", "usr/share/zsh/vendor-completions/_fastlog",
            ],
            (string file) => Assert.NotEqual(0, new FileInfo(Path.Combine(root, file)).Length));

        var build = File.ReadLines(Path.Combine(root, "DEBIAN/control"))
            .Single(line => line.StartsWith("FastLog-Build: ", StringComparison.Ordinal)).Split(' ')[1];
        Assert.True(File.Exists(Path.Combine(folder.Path, $"fastlog-{build.Split('+')[0]}.tgz")));
        var components = await File.ReadAllTextAsync(Path.Combine(folder.Path, "components.cdx.json"));
        Assert.All(
            [build, "pkg:nuget/Snappier@", "pkg:npm/preact@"],
            (string part) => Assert.Contains(part, components, StringComparison.Ordinal));

        var (fastlog, port) = (Path.Combine(root, "usr/bin/fastlog"), LoopbackPort.Free());
        await using var server = RunningProgram.Start(
            fastlog,
            ["server", $"{root}/etc/fastlog/server.properties", .. BrokerProcess.Arguments(port, $"{root}/data")],
            _ => { });
        Assert.NotNull(await server.Output
            .FirstAsync(line => line.Contains($"{build} ready on", StringComparison.Ordinal)).WaitAsync(Wait.Limit));
        string[] topic = ["greetings", "-b", $"127.0.0.1:{port}"];
        await ExternalProgram.SucceedAsync(fastlog, ["produce", .. topic], "hello\n"u8.ToArray());
        var read = await ExternalProgram.SucceedAsync(fastlog, ["consume", .. topic]);
        Assert.Equal("hello\n", read.Text);
    }
}
