using System.CommandLine;
using System.Globalization;
using FastLog.Client;
using FastLog.Cluster;
using FastLog.Protocol;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog cluster features</c>: shows the levels of the cluster's features, and changes them.</summary>
internal static class FeaturesCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var levels = new Option<string[]>("--set")
        {
            Description = "Set the level of a feature; may be repeated. All levels change together or not at all.",
            HelpName = "NAME=LEVEL",
            DefaultValueFactory = _ => [],
        };
        var release = new Option<string?>("--release-version")
        {
            Description = "Set all features to the levels of a Kafka release, such as 4.2. Nodes of older releases "
                + "cannot join afterwards.",
            HelpName = "VERSION",
        };
        var downgrade = new Option<bool>("--downgrade") { Description = "Allow a level below the current one." };
        var execute = Preview.Execute();
        var (address, json) = (new ClusterAddress(), ClientCommand.Json());
        var command = new Command("features", "Show the levels of the cluster's features, or change them.")
        {
            levels, release, downgrade, execute, json,
        };
        address.AddTo(command);
        command.Validators.Add(result =>
        {
            if ((result.GetValue(execute) || result.GetValue(downgrade))
                && result.GetValue(levels) is not { Length: > 0 }
                && result.GetValue(release) is null)
            {
                result.AddError("--execute and --downgrade need --set or --release-version");
            }
        });
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var wanted = parsed.GetValue(levels)!.Select(Parse).ToDictionary();
            if (parsed.GetValue(release) is { } name)
            {
                AddRelease(wanted, name, parsed.GetValue(downgrade));
            }

            await using var admin = address.Connect(parsed);
            var features = await admin.DescribeFeaturesAsync(cancellationToken).ConfigureAwait(false);
            var isExecuted = parsed.GetValue(execute);
            if (wanted.Count > 0)
            {
                await admin.UpdateFeaturesAsync(
                    [.. wanted.Select(level => Change(level, features, parsed.GetValue(downgrade)))],
                    validateOnly: !isExecuted,
                    cancellationToken).ConfigureAwait(false);
            }

            Write(features, wanted, isExecuted, parsed.GetValue(json));
        });
        return command;
    }

    /// <summary>Reads <c>NAME=LEVEL</c>.</summary>
    /// <exception cref="FormatException">It is something else.</exception>
    internal static KeyValuePair<string, short> Parse(string text)
    {
        var (name, level) = KeyValueText.Parse(text, "--set");
        return short.TryParse(level, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? KeyValuePair.Create(name, number)
            : throw new FormatException($"--set {text}: {level} is not a level (expected a number, 0 or more)");
    }

    /// <summary>Adds the levels of a release for the features that have none yet. As in Kafka's tool, only a downgrade
    /// switches off what the release lacks.</summary>
    /// <exception cref="FormatException">There is no such release.</exception>
    internal static void AddRelease(Dictionary<string, short> wanted, string release, bool isDowngrade)
    {
        foreach (var (name, level) in ReleaseVersion.DefaultFeatures(ReleaseVersion.Parse(release)))
        {
            if (level > 0 || isDowngrade)
            {
                wanted.TryAdd(name, level);
            }
        }
    }

    /// <summary>Prints the features: the levels that they had, and those that they are to have.</summary>
    internal static void Write(
        FeaturesDescription features,
        IReadOnlyDictionary<string, short> wanted,
        bool isExecuted,
        bool isJson,
        TextWriter? writer = null) => CommandOutput.Write(
            new FeaturesDocument(isExecuted, [.. features.Features.Select(feature => new FeatureDocument(
                feature.Name,
                feature.MinSupportedLevel,
                feature.MaxSupportedLevel,
                feature.FinalizedLevel,
                wanted.TryGetValue(feature.Name, out var level) ? level : null))]),
            isJson,
            (shown, to) =>
            {
                var table = new TextTable().Text("FEATURE").Text("SUPPORTED").Number("FINALIZED").Number("NEW");
                foreach (var feature in shown.Features)
                {
                    var range = feature.MinSupported is null ? null : $"{feature.MinSupported}-{feature.MaxSupported}";
                    table.Row(feature.Name, range, feature.Finalized, feature.New);
                }

                table.WriteTo(to);
                if (wanted.Count > 0)
                {
                    to.WriteLine(isExecuted ? $"changed the levels of {wanted.Count} features" : Preview.Ending);
                }
            },
            writer);

    // Only what is lower is told to be: brokers refuse a downgrade that goes up.
    private static FeatureChange Change(
        KeyValuePair<string, short> wanted, FeaturesDescription features, bool mayDowngrade)
    {
        var now = features.Features.FirstOrDefault(feature => feature.Name == wanted.Key)?.FinalizedLevel ?? 0;
        return wanted.Value < now && !mayDowngrade
            ? throw new KafkaException(
                ErrorCode.InvalidUpdateVersion,
                $"{wanted.Key} is at level {now}: add --downgrade to go down to {wanted.Value}")
            : new FeatureChange(wanted.Key, wanted.Value, IsDowngrade: wanted.Value < now);
    }

    internal sealed record FeaturesDocument(bool Executed, IReadOnlyList<FeatureDocument> Features);

    internal sealed record FeatureDocument(
        string Name, short? MinSupported, short? MaxSupported, short Finalized, short? New);
}
