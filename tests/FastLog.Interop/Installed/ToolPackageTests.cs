using FastLog.Interop.Harness;

namespace FastLog.Interop.Installed;

/// <summary><c>dotnet pack</c> makes a package, <c>dotnet tool install</c> a command of it, for a user who has nothing
/// yet.</summary>
public sealed class ToolPackageTests
{
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task The_installed_command_does_its_main_job_in_any_folder()
    {
        using var folder = new DataDirectory();
        var home = Directory.CreateDirectory(Path.Combine(folder.Path, "home")).FullName;
        var package = Path.Combine(folder.Path, "package");
        var fastlog = Path.Combine(folder.Path, "bin", "fastlog");
        string[] asNewUser =
        [
            "--unset=NUGET_PACKAGES", $"--chdir={home}",
            $"HOME={home}", $"DOTNET_CLI_HOME={home}",
        ];
        await ExternalProgram.SucceedAsync(
            "dotnet",
            [
                // Nothing is compiled, so a second MSBuild process would only add its start.
                "pack", TestRunPaths.ServerProject, "-c", TestRunPaths.Configuration, "--no-build", "-m:1",
                "-o", package,
            ]);
        await ExternalProgram.SucceedAsync(
            "env",
            [.. asNewUser, "dotnet", "tool", "install", "fastlog", "--source", package, "--tool-path",
                Path.GetDirectoryName(fastlog)!]);

        var address = $"127.0.0.1:{LoopbackPort.Free()}";
        await using var server = RunningProgram.Start(
            "env",
            [.. asNewUser, fastlog, "server", "--override", $"listeners=PLAINTEXT://{address}", "--override",
                "http.listeners="],
            _ => { });
        Assert.NotNull(
            await server.Output.FirstAsync(line => line.Contains(address, StringComparison.Ordinal))
                .WaitAsync(StartTimeMax));
        await RunAsync([], "topic", "create", "greetings");
        await RunAsync("hello\n"u8.ToArray(), "produce", "greetings");
        Assert.Equal("hello\n", (await RunAsync([], "consume", "greetings", "--from", "start")).Text);
        Assert.True(Directory.Exists(Path.Combine(home, "fastlog-data", "greetings-0")));
        Assert.Equal(0, await server.TerminateAsync());

        Task<ProgramResult> RunAsync(byte[] input, params string[] arguments) => ExternalProgram.SucceedAsync(
            "env", [.. asNewUser, fastlog, .. arguments, "--bootstrap-server", address], input);
    }
}
