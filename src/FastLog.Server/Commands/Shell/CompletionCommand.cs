using System.CommandLine;
using System.CommandLine.Parsing;
using FastLog.Client;
using FastLog.Schemas.Rest;
using FastLog.Security;
using FastLog.Server.Commands.Profiles;
using FastLog.Server.Commands.Schemas;
using FastLog.Server.Commands.Tables;

namespace FastLog.Server.Commands.Shell;

/// <summary>
/// <c>fastlog completion</c>. The scripts know no commands: they hand the line to <c>fastlog completion words</c>, so
/// they never get out of date.
/// </summary>
internal static class CompletionCommand
{
    // Names come from whoever may connect to the broker, so they are quoted and never evaluated.
    private const string Bash = """
        _fastlog() {
          local word line=${COMP_LINE:0:COMP_POINT}
          # Bash replaces only what follows the last : or = of a word.
          local typed=${line##* }
          local kept=${typed%"${typed##*[:=]}"}
          COMPREPLY=()
          while IFS=$'\t' read -r word _; do
            printf -v word %q "${word#"$kept"}"
            COMPREPLY+=("$word")
          done < <("${1/#\~/$HOME}" completion words -- "$line" 2>/dev/null)
          [[ ${COMPREPLY[0]-} != *= ]] || compopt -o nospace
        }
        complete -o default -F _fastlog fastlog
        """;

    private const string Zsh = """
        #compdef fastlog
        _fastlog() {
          local word description
          local -a whole keys
          ${~words[1]} completion words -- "${words[1,CURRENT-1]} $PREFIX" 2>/dev/null |
            while IFS=$'\t' read -r word description; do
              if [[ $word == *= ]]; then keys+=$word; else whole+=${word//:/\\:}${description:+:$description}; fi
            done
          _describe fastlog whole || compadd -S '' -a keys || _files
        }
        if [[ $funcstack[1] == _fastlog ]]; then _fastlog "$@"; else compdef _fastlog fastlog; fi
        """;

    private const string Fish = """
        function __fastlog_complete
            set -l line (commandline -cp | string join ' ')
            fastlog completion words -- "$line" 2>/dev/null | string match -r '.+'
            or __fish_complete_path (commandline -ct)
        end
        complete -c fastlog -f -a '(__fastlog_complete)'
        """;

    // A broker that does not answer must not hold the shell for long.
    private static readonly TimeSpan LookupTimeMax = TimeSpan.FromSeconds(3);

    /// <summary>The command.</summary>
    public static Command Create() => new("completion", "Print the script that completes commands, topics and groups.")
    {
        Script("bash", Bash, "source <(fastlog completion bash)"),
        Script("zsh", Zsh, "source <(fastlog completion zsh)"),
        Script("fish", Fish, "fastlog completion fish | source"),
        Words(),
    };

    private static Command Script(string shell, string script, string use)
    {
        var command = new Command(shell, $"Print the script for {shell}. To load it: {use}");
        command.SetAction(_ => Console.WriteLine(script));
        return command;
    }

    private static Command Words()
    {
        var line = new Argument<string>("line");
        var command = new Command(
            "words", "Print the possible completions of a command line, with descriptions.") { line };
        command.Hidden = true;
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var text = parsed.GetRequiredValue(line).Replace('\'', '"');
            string[] words = [.. CommandLineParser.SplitCommandLine(text).Skip(1).Select(ExpandHome)];
            var (before, typed) = text.EndsWith(' ') || words.Length == 0 ? (words, "") : (words[..^1], words[^1]);
            var begun = Completions.ParseBeginning(parsed.RootCommandResult.Command, before);
            var found = Completions.After(begun, typed);
            var names = await LookUpAsync(found.Names, begun, cancellationToken).ConfigureAwait(false);
            foreach (var (word, description) in found.Words.Concat(names.Select(name => (name, (string?)null))))
            {
                if (word.StartsWith(typed, StringComparison.Ordinal) && !word.Any(char.IsControl))
                {
                    Console.WriteLine(description is null ? word : $"{word}\t{description.Split(". ")[0]}");
                }
            }
        });
        return command;
    }

    private static string ExpandHome(string word) => word.StartsWith("~/", StringComparison.Ordinal)
        ? Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) + word[1..]
        : word;

    private static async Task<IEnumerable<string>> LookUpAsync(
        NameKind kind, ParseResult begun, CancellationToken cancellationToken)
    {
        if (kind is NameKind.None or NameKind.Profile)
        {
            return kind == NameKind.None ? [] : ProfileStore.OfUser().Names();
        }

        var (servers, file) = ProfileOption.Resolve(begun, Environment.GetEnvironmentVariable);
        await using var admin = new AdminClient(new ClientOptions
        {
            BootstrapServers = servers ?? ClientOptions.BootstrapServersOfEnvironment,
            Security = ClientSecurity.OfCommand(file),
        });
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(LookupTimeMax);
        try
        {
            if (kind == NameKind.Subject)
            {
                using var registry =
                    RegistryOption.Connect(begun, servers ?? ClientOptions.BootstrapServersOfEnvironment, file);
                return await registry.ListSubjectsAsync(cancellationToken: deadline.Token).ConfigureAwait(false);
            }

            if (kind == NameKind.Mirror)
            {
                var listing = await admin.ListMirrorsAsync(deadline.Token).ConfigureAwait(false);
                return listing.Mirrors.Select(mirror => mirror.Name);
            }

            if (kind == NameKind.Table)
            {
                return await TableCommand.ListNamesAsync(admin, deadline.Token).ConfigureAwait(false);
            }

            return kind == NameKind.Topic
                ? (await admin.ListTopicsAsync(deadline.Token).ConfigureAwait(false))
                    .Where(topic => !topic.IsInternal).Select(topic => topic.Name)
                : (await admin.ListGroupsAsync(cancellationToken: deadline.Token).ConfigureAwait(false))
                    .Select(group => group.GroupId);
        }
        catch (Exception e) when (e is KafkaException or SchemaRegistryException or OperationCanceledException)
        {
            return [];
        }
    }
}
