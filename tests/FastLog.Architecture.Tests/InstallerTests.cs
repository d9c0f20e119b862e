using System.Diagnostics;

namespace FastLog.Architecture.Tests;

/// <summary>tools/test-programs/install.sh in an empty folder, where every package manager on PATH is a stub.</summary>
public sealed class InstallerTests : IDisposable
{
    // Stubs log their calls to descriptor 3, which the installer does not redirect.
    private const string Setup = """
        set -uo pipefail
        exec 2>&1 3>&1
        mkdir -p bin src/FastLog.Console/Page
        touch src/FastLog.Console/Page/package-lock.json
        ln -s $(type -P chmod cmp cp env grep mkdir nice rm true) bin
        PATH=$PWD/bin
        unset FASTLOG_TEST_PYTHON FASTLOG_TEST_MINIO
        say() { echo "$*"; }
        give_up() { echo "gives up: $*"; exit; }
        stub() { printf '#!/bin/sh\necho "called %s $*" >&3\n%s\n' "$1" "$2" >"bin/$1"; chmod +x "bin/$1"; }
        stub id 'echo 1000'
        stub npm 'mkdir node_modules'
        eval "$2"
        source "$1"
        install_page_tools && install_programs || exit
        has_node && echo "with the page"
        echo "missing: $FASTLOG_TEST_MISSING"
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("fastlog-installer-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Without_a_package_manager_it_names_what_is_missing()
    {
        var output = Install("");

        Assert.Matches("(?m)^missing:.* node .* kcat .* promtool ", output);
        Assert.DoesNotContain("command not found", output);
    }

    [Fact]
    public void It_names_the_packages_before_sudo_and_asks_for_no_password_without_a_terminal()
    {
        var output = Install("stub apt-get ''; stub sudo 'exit 1'");

        var parts = output.Split("called sudo");
        Assert.Equal(2, parts.Length);
        Assert.Matches("sudo apt-get to install .*kcat", parts[0]);
        Assert.StartsWith(" -n ", parts[1]);
        Assert.DoesNotContain("called apt-get", output);
    }

    [Fact]
    public void An_unavailable_package_does_not_keep_the_others_out()
    {
        var output = Install("stub sudo 'shift; $*'; stub apt-get 'case $* in *kcat*|update*) exit 100; esac'");

        Assert.Matches("(?m)^called apt-get install( -[^ ]+)+ strace$", output);
        Assert.Matches("(?m)^missing:.* kcat ", output);
        Assert.DoesNotMatch("(?m)^missing:.* strace ", output);
    }

    [Theory]
    [InlineData("18.20.4", false)]
    [InlineData("24.30.0", false)]
    [InlineData("26.0.0", true)]
    [InlineData("27.1.0", true)]
    public void The_page_is_built_only_with_a_Node_that_is_new_enough(string version, bool isUsable)
    {
        var output = Install($"stub node 'echo v{version}'");

        Assert.Equal(isUsable, output.Contains("with the page"));
        Assert.Equal(!isUsable, output.Contains($"found: v{version}"));
    }

    [Fact]
    public void Micromamba_replaces_an_old_Node()
    {
        var output = Install(
            "stub node 'echo v18.20.4'; stub new 'echo v26.10.0'; "
            + "stub micromamba 'mkdir -p artifacts/node/bin; cp bin/new artifacts/node/bin/node'");

        Assert.Contains("with the page", output);
    }

    [Fact]
    public void Failed_downloads_do_not_end_the_run()
    {
        var output = Install("stub node 'echo v26.0.0'; stub npm 'exit 1'; stub micromamba 'exit 1'");

        Assert.DoesNotContain("with the page", output);
        Assert.Contains("not tested against S3", output);
    }

    [Fact]
    public void A_broken_lock_file_ends_the_run() =>
        Assert.Contains("gives up", Install("stub node 'echo v26.0.0'; stub npm 'echo code EUSAGE >&2; exit 1'"));

    private string Install(string stubs)
    {
        var installer = Path.Combine(Repository.Root, "tools", "test-programs", "install.sh");
        using var process = Process.Start(new ProcessStartInfo("bash", ["-c", Setup, "bash", installer, stubs])
        {
            WorkingDirectory = _folder.FullName,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        process.StandardInput.Close();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, output);
        return output;
    }
}
