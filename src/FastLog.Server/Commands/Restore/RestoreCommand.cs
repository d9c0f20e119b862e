using System.CommandLine;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Configs.Variables;
using FastLog.Server.Commands.Health;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Serving;
using FastLog.Server.Commands.Topics;
using FastLog.Storage;
using FastLog.Tiering.Restore;
using FastLog.Tiering.Stores;

namespace FastLog.Server.Commands.Restore;

/// <summary><c>fastlog cluster restore</c>: brings a lost cluster back from its object store.</summary>
internal sealed class RestoreCommand
{
    private const int PlainProgressMs = 10_000;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(400);

    private readonly Option<string?> _file = new("--config", "-c")
    {
        Description = "A broker's properties file, which names the object store and its credentials. "
            + $"Default: {DoctorCommand.InstalledFile} if it exists.",
        HelpName = "FILE",
    };

    private readonly Option<string[]> _overrides = new("--override")
    {
        Description = $"A property that overrides the file, such as {TieringConfig.UrlKey}=URL; may be repeated.",
        HelpName = "key=value",
    };

    private readonly Option<bool> _list = new("--list")
    {
        Description = "Only list the clusters that have data in the object store. This needs no broker.",
    };

    private readonly Option<string?> _from = new("--from")
    {
        Description =
            "The cluster to restore, if the object store holds several: an ID or a CLUSTER-ID that --list shows.",
        HelpName = "ID",
    };

    private readonly Option<string[]> _topics = new("--topic")
    {
        Description = "Only the topics that match this regular expression, with their groups' positions; "
            + "may be repeated.",
        HelpName = "REGEX",
    };

    private readonly Option<short?> _replicationFactor = new("--replication-factor")
    {
        Description =
            "The maximum replication factor of restored topics. Default: each topic's original replication factor.",
        HelpName = "N",
    };

    private readonly Option<string[]> _topicConfigs = new("--topic-config")
    {
        Description = "Set this config on every restored topic, such as retention.ms=-1; may be repeated.",
        HelpName = "key=value",
    };

    private readonly Option<bool> _skipDamage = new("--skip-damage")
    {
        Description = "Restore what is there even if objects are missing or damaged. Readers skip the offsets that "
            + "the preview names.",
    };

    private readonly Option<bool> _isGone = new("--old-cluster-is-gone")
    {
        Description =
            "Make the new cluster the owner of the object store, so that the old cluster can never write to it again. "
            + "--execute needs this or --read-only.",
    };

    private readonly Option<bool> _readOnly = new("--read-only")
    {
        Description =
            "Test a restore while the original cluster still runs: the new cluster reads the object "
            + "store and never changes it.",
    };

    private readonly Option<bool?> _fromEnvironment = GivenConfig.FromEnvironment();
    private readonly Option<bool> _execute = Preview.Execute();
    private readonly Option<bool> _json = ClientCommand.Json();

    /// <summary>The command.</summary>
    public static Command Create() => new RestoreCommand().Build();

    private Command Build()
    {
        var command = new Command("restore", "Restore a lost cluster from its object store.")
        {
            _file, _overrides, _fromEnvironment, _list, _from, _topics, _replicationFactor, _topicConfigs, _skipDamage,
            _isGone, _readOnly, _execute, ClientCommand.BootstrapServer(), _json,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(_execute) && result.GetValue(_list))
            {
                result.AddError("--list restores nothing: leave out --list or --execute");
            }
            else if (result.GetValue(_isGone) && result.GetValue(_readOnly))
            {
                result.AddError(
                    "--read-only keeps the old cluster as the owner of the object store: "
                    + "leave out --old-cluster-is-gone");
            }
            else if (result.GetValue(_execute) && !result.GetValue(_isGone) && !result.GetValue(_readOnly))
            {
                result.AddError(
                    "a restore makes this cluster the owner of the object store and locks the old cluster out: add "
                    + "--old-cluster-is-gone to confirm, or --read-only for a test restore");
            }
            else if (result.GetValue(_replicationFactor) < 1)
            {
                result.AddError("--replication-factor must be 1 or more");
            }
        });
        command.SetRun(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var options = ReadOptions(parsed);
        var config = ReadConfig(parsed);
        var url = config.Url ?? throw new ConfigException(
            $"no object store is named: add --config FILE or --override {TieringConfig.UrlKey}=URL");
        using var store = ObjectStores.Open(config, new PosixFileSystem())!;
        var survey = new StoreSurvey(store, FirstPause);
        var contents = await StoreContents.ReadAsync(survey, cancellationToken).ConfigureAwait(false);
        if (parsed.GetValue(_list))
        {
            CommandOutput.Write(ClusterList.Of(contents), parsed.GetValue(_json), RestoreOutput.Write);
            return 0;
        }

        var source = contents.Choose(parsed.GetValue(_from), url);
        await using var admin =
            new AdminClient(ClientCommand.Options(parsed) with { ClientId = MemoryDefaults.RestoreClientId });
        var brokers = await NewBrokers.DescribeAsync(admin, config, cancellationToken).ConfigureAwait(false);
        var run = new RestoreRun(new(admin, ClientCommand.Options(parsed), survey, contents, source, options));
        RestoreReport report;
        using (ProgressLine.Start(_ => run.Progress, () => survey.ManifestsCount, plainPeriodMs: PlainProgressMs))
        {
            try
            {
                report = await run.RunAsync(brokers, cancellationToken).ConfigureAwait(false);
            }
            catch (OperationCanceledException stop) when (cancellationToken.IsCancellationRequested)
            {
                throw new IOException("interrupted: run the command again to continue", stop);
            }
        }

        CommandOutput.Write(report, parsed.GetValue(_json), RestoreOutput.Write);
        return report.HasFailures() ? CommandLine.FailedExitCode : 0;
    }

    private RestoreOptions ReadOptions(ParseResult parsed) => new()
    {
        Executes = parsed.GetValue(_execute),
        IsReadOnly = parsed.GetValue(_readOnly),
        Topics = parsed.GetValue(_topics) is [_, ..] patterns ? new TopicPattern(patterns) : null,
        ReplicationFactorMax = parsed.GetValue(_replicationFactor) ?? short.MaxValue,
        TopicConfigs =
            [.. parsed.GetValue(_topicConfigs)!.Select(text => KeyValueText.ParseConfig(text, _topicConfigs.Name))],
        SkipsDamage = parsed.GetValue(_skipDamage),
    };

    private TieringConfig ReadConfig(ParseResult parsed)
    {
        const string installed = DoctorCommand.InstalledFile;
        return NodeSettings.Read(new(parsed.GetValue(_file) ?? (File.Exists(installed) ? installed : null))
        {
            Overrides = parsed.GetValue(_overrides)!,
            IsFromEnvironment = parsed.GetValue(_fromEnvironment),
        }).Config.Tiering;
    }
}
