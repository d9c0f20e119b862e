using System.Text.RegularExpressions;
using FastLog.Security.Authentication;

namespace FastLog.Configs.Variables;

/// <summary>Lays variables over a broker's properties as the start scripts of the images apache/kafka,
/// confluentinc/cp-kafka and bitnami/kafka do.</summary>
internal sealed partial class ImageRules(PropertiesDraft draft, VariableSet variables, ImagePaths paths)
{
    // What apache/kafka formats with when it is told no id. The nodes of many compose files agree only by this.
    private const string ApacheClusterId = "5L6g3nShT-eMCtK--X86sw";

    private static readonly string[][] Synonyms = [["node.id", "broker.id"], ["log.dirs", "log.dir"]];

    /// <summary>Applies them, and the overrides above them.</summary>
    /// <returns>What empty log directories are to be formatted with.</returns>
    /// <exception cref="ConfigException">One cannot be honoured.</exception>
    public FirstStart Apply(ServerProperties overrides)
    {
        var mounted = paths.FindMounted("server.properties");
        var fileHasListeners = draft.Find("listeners") is not null;
        if (mounted is not null)
        {
            SetAll(ServerProperties.ReadFile(mounted), new($"file {mounted}"));
        }

        SetKeys(ofListeners: false);
        SetAll(overrides, NodeSettings.OverrideOrigin);
        DeriveListeners();
        DropOutdated(fileHasListeners);
        SetKeys(ofListeners: true);
        SetAll(overrides, NodeSettings.OverrideOrigin);
        ChooseDataDirectory();
        ChooseClusterId();
        FindJaasFile();
        new SecretsDirectory(draft, variables, paths).Apply();
        WarnOfJava();
        var bitnami = new BitnamiRules(draft, variables, paths, hasMountedFile: mounted is not null);
        return new FirstStart(
            variables.Find("FASTLOG_INITIAL_CONTROLLERS", "KAFKA_INITIAL_CONTROLLERS")?.Value,
            variables.IsBitnami ? bitnami.Apply() : []);
    }

    [GeneratedRegex(@"://(\[[^\]]*\]|[^:,]*):")]
    private static partial Regex Host();

    private static bool IsOfOtherCluster(string identity)
    {
        try
        {
            return !File.ReadLines(identity).Contains($"cluster.id={ApacheClusterId}");
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Said where the directory is opened.
            return true;
        }
    }

    private void SetAll(ServerProperties properties, ConfigOrigin origin)
    {
        foreach (var name in properties.Names)
        {
            draft.Set(name, properties.Values[name], origin);
        }
    }

    // The keys of single listeners come later, when the names of the listeners are known.
    private void SetKeys(bool ofListeners)
    {
        foreach (var (key, name) in variables.Keys.Where(one => ListenerPrefix.IsOn(one.Key) == ofListeners))
        {
            var variable = variables.Read(name);
            draft.Set(
                ofListeners ? VariableNames.WithListenerName(key, draft.Listeners.Named) : key,
                VariableSet.PropertyValueOf(variable),
                variable.Origin);
        }
    }

    private void DeriveListeners()
    {
        var isByScript = variables.Has("KAFKA_ADVERTISED_LISTENERS") && !variables.IsBitnami;
        var isGiven = draft.OriginOf("listeners") == NodeSettings.OverrideOrigin
            || variables.Keys.Any(one => one.Key == "listeners")
            || (!isByScript && draft.Find("listeners") is not null);
        if (!isGiven && variables.Keys.Any(one => one.Key == "advertised.listeners"))
        {
            draft.Set(
                "listeners",
                Host().Replace(draft.Find("advertised.listeners")!, "://0.0.0.0:"),
                draft.OriginOf("advertised.listeners")!);
        }
    }

    // The file of the command holds an image's defaults. What goes with a key that is replaced goes too.
    private void DropOutdated(bool fileHasListeners)
    {
        var outdated = Synonyms.Where(names => names.Any(IsReplaced)).SelectMany(names => names);
        if (fileHasListeners && IsReplaced("listeners") && draft.OriginOf("listeners") != NodeSettings.OverrideOrigin)
        {
            outdated = outdated.Append("advertised.listeners");
        }

        foreach (var name in outdated.Where(name => !IsReplaced(name)).ToList())
        {
            draft.Remove(name);
        }

        bool IsReplaced(string name) => draft.OriginOf(name) is not null;
    }

    // A volume that was mounted for another image would stay empty, and the data would end with the container.
    private void ChooseDataDirectory()
    {
        if (draft.OriginOf("log.dirs") is null && draft.Find("log.dirs") == ImagePaths.OwnData
            && paths.FindDataVolume() is { } volume)
        {
            draft.Set("log.dirs", volume, new("mounted volume"));
        }
    }

    private void ChooseClusterId()
    {
        var directory = draft.Find("metadata.log.dir") ?? draft.Find("log.dirs") ?? draft.Find("log.dir");
        var identity = Path.Combine(directory?.Split(',')[0].Trim() ?? "fastlog-data", "meta.properties");
        if (variables.Has("KAFKA_PROCESS_ROLES") && !variables.IsBitnami && !IsOfOtherCluster(identity))
        {
            draft.SetDefault("cluster.id", ApacheClusterId, new("default of apache/kafka"));
        }
    }

    private void FindJaasFile()
    {
        if (draft.OriginOf(JaasFile.Key) is null && FindOption(JaasFile.Key) is var (path, variable))
        {
            draft.Set(JaasFile.Key, path, new(variable));
        }
        else if (variables.IsBitnami && paths.FindMounted("kafka_jaas.conf") is { } mounted)
        {
            draft.SetDefault(JaasFile.Key, mounted, new("mounted file"));
        }
    }

    private void WarnOfJava()
    {
        var idle = variables.Names.Where(name => VariableNames.IsOfJava(name) && variables.Has(name))
            .Select(name => name == FindOption(JaasFile.Key)?.Variable ? $"{name} (but for its JAAS file)" : name);
        if (string.Join(", ", idle) is { Length: > 0 } names)
        {
            draft.Warn($"FastLog has no JVM, so these variables have no effect: {names}");
        }

        if (FindOption("java.security.krb5.conf") is var (path, variable))
        {
            draft.Warn($"{variable}: only Java reads java.security.krb5.conf (set KRB5_CONFIG={Quoted.Plain(path)})");
        }
    }

    private (string Value, string Variable)? FindOption(string name) =>
        JavaOptions.Find(name, variable => variables.Find(variable)?.Value);
}
