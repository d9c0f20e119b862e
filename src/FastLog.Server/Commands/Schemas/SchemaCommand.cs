using System.CommandLine;
using FastLog.Schemas;
using FastLog.Schemas.Rest;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Schemas;

/// <summary><c>fastlog schema</c>: the subjects of a schema registry, FastLog's own or another.</summary>
internal static class SchemaCommand
{
    private const int SubjectSoftDeleted = 40404;
    private const int VersionSoftDeleted = 40406;

    private delegate Task<int> Run(
        ParseResult parsed, SchemaRegistryClient registry, bool isJson, CancellationToken cancellationToken);

    public static Command Create() => new(
        "schema", "List, show, register, check and delete schemas in a schema registry.")
    {
        List(),
        Show(),
        Register(),
        Check(),
        Delete(),
        Level(),
    };

    private static Argument<string?> Subject(string description, bool isRequired = true) => new("subject")
    {
        Description = description,
        HelpName = "SUBJECT",
        Arity = isRequired ? ArgumentArity.ExactlyOne : ArgumentArity.ZeroOrOne,
    };

    /// <summary>Not <c>--version</c>, which prints the version of fastlog.</summary>
    private static Option<int?> Version(string description) =>
        new("--schema-version", "-v") { Description = description, HelpName = "N" };

    private static Command With(Command command, Run run)
    {
        var json = ClientCommand.Json();
        command.Add(RegistryOption.Create());
        command.Add(ClientCommand.BootstrapServer());
        command.Add(json);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            using var registry = RegistryOption.Connect(parsed);
            return await run(parsed, registry, parsed.GetValue(json), cancellationToken).ConfigureAwait(false);
        });
        return command;
    }

    private static Command List()
    {
        var subject = Subject("List all versions of this subject.", isRequired: false);
        var command = new Command("list", "List the subjects with their latest versions, or the versions of one.")
        {
            subject,
        };
        return With(command, async (parsed, registry, isJson, cancellation) =>
        {
            List<RegisteredSchema> found = [];
            if (parsed.GetValue(subject) is { } name)
            {
                var versions = await registry.ListVersionsAsync(name, false, cancellation).ConfigureAwait(false);
                foreach (var version in versions)
                {
                    found.Add(await registry.GetVersionAsync(name, version, false, cancellation).ConfigureAwait(false));
                }
            }
            else
            {
                found.AddRange(await registry.ListLatestAsync(null, cancellation).ConfigureAwait(false));
            }

            SchemaOutput.List(found, isJson);
            return 0;
        });
    }

    private static Command Show()
    {
        var subject = Subject("The subject, such as orders-value.", isRequired: false);
        var version = Version("The version. Default: the latest.");
        var id = new Option<int?>("--id") { Description = "The schema's id, in place of a subject.", HelpName = "ID" };
        var command = new Command("show", "Print a schema.") { subject, version, id };
        command.Aliases.Add("describe");
        return With(command, async (parsed, registry, isJson, cancellation) =>
        {
            switch (parsed.GetValue(subject), parsed.GetValue(version), parsed.GetValue(id))
            {
                case ({ } name, var number, null):
                    var found = await registry
                        .GetVersionAsync(name, number ?? SchemaRegistryClient.Latest, false, cancellation)
                        .ConfigureAwait(false);
                    SchemaOutput.Show(found.Subject, found.Version, found.Id, found.Source, isJson);
                    return 0;
                case (null, null, { } wanted):
                    var source = await registry.GetByIdAsync(wanted, cancellation).ConfigureAwait(false);
                    SchemaOutput.Show(null, null, wanted, source, isJson);
                    return 0;
                default:
                    throw new FormatException("name either a subject or an --id");
            }
        });
    }

    private static Command Register()
    {
        var (subject, file) = (Subject("The subject; a topic's values use TOPIC-value."), new SchemaFile());
        var normalize = new Option<bool>("--normalize")
        {
            Description = "Normalize the schema, so that equivalent schemas in another order get the same id.",
        };
        var command = new Command(
            "register", "Register a schema as the next version of a subject, unless the subject already has it.")
        {
            subject, normalize,
        };
        file.AddTo(command);
        return With(command, async (parsed, registry, isJson, cancellation) =>
        {
            var (name, sorts) = (parsed.GetRequiredValue(subject)!, parsed.GetValue(normalize));
            var source = await file.ReadAsync(parsed, registry, cancellation).ConfigureAwait(false);
            if (await file.FindBadDefaultAsync(parsed, registry, name, source, cancellation).ConfigureAwait(false)
                is { } fault)
            {
                throw new SchemaException(fault);
            }

            await registry.RegisterAsync(name, source, sorts, cancellation).ConfigureAwait(false);
            var found = await registry.LookUpAsync(name, source, sorts, cancellation).ConfigureAwait(false);
            CommandOutput.Write(
                new SchemaVersion(found.Subject, found.Version, found.Id),
                isJson,
                (_, writer) => writer.WriteLine($"{name} has the schema as version {found.Version}, id {found.Id}"));
            return 0;
        });
    }

    private static Command Check()
    {
        var (subject, file) = (Subject("The subject."), new SchemaFile());
        var version = Version(
            "Check against this version only. Default: the versions that the subject's compatibility level requires.");
        var command = new Command(
            "check", "Check that a schema is compatible with a subject, without registering it. Exits with 1 if not.")
        {
            subject, version,
        };
        file.AddTo(command);
        return With(command, async (parsed, registry, isJson, cancellation) =>
        {
            var source = await file.ReadAsync(parsed, registry, cancellation).ConfigureAwait(false);
            var name = parsed.GetRequiredValue(subject)!;
            var fault = await file.FindBadDefaultAsync(parsed, registry, name, source, cancellation)
                .ConfigureAwait(false);
            var result = fault is null
                ? await registry.CheckAsync(name, source, parsed.GetValue(version), cancellation).ConfigureAwait(false)
                : new(false, [fault]);
            SchemaOutput.Checked(result, isJson);
            return result.IsCompatible ? 0 : CommandLine.FailedExitCode;
        });
    }

    private static Command Delete()
    {
        var (subject, version) = (Subject("The subject."), Version("Delete only this version."));
        var permanent = new Option<bool>("--permanent")
        {
            Description =
                "Delete permanently, including the schemas' ids. Records that were written with them "
                + "cannot be read any more.",
        };
        var command = new Command("delete", "Delete a subject or a version. Its records stay readable.")
        {
            subject, version, permanent,
        };
        return With(command, async (parsed, registry, isJson, cancellation) =>
        {
            var (name, isPermanent) = (parsed.GetRequiredValue(subject)!, parsed.GetValue(permanent));
            var number = parsed.GetValue(version) is < 1
                ? throw new FormatException("the version must be 1 or more")
                : parsed.GetValue(version);
            async Task<IReadOnlyList<int>> DeleteAsync(bool forGood) => number is { } one
                ? [await registry.DeleteVersionAsync(name, one, forGood, cancellation).ConfigureAwait(false)]
                : await registry.DeleteSubjectAsync(name, forGood, cancellation).ConfigureAwait(false);

            IReadOnlyList<int> versions = [];
            try
            {
                versions = await DeleteAsync(forGood: false).ConfigureAwait(false);
            }
            catch (SchemaRegistryException e)
                when (isPermanent && e.ErrorCode is SubjectSoftDeleted or VersionSoftDeleted)
            {
                // A registry wants the soft deletion first, and it has happened.
            }

            versions = isPermanent ? await DeleteAsync(forGood: true).ConfigureAwait(false) : versions;
            CommandOutput.Write(
                new DeletedVersions(name, versions, isPermanent),
                isJson,
                (_, writer) => writer.WriteLine(
                    $"deleted version{(versions.Count == 1 ? "" : "s")} {string.Join(", ", versions)} of {name}"
                    + (isPermanent ? " permanently" : "")));
            return 0;
        });
    }

    private static Command Level()
    {
        var subject = Subject("The subject. Default: the global compatibility level.", isRequired: false);
        var set = new Option<string>("--set") { Description = "The new compatibility level." }.AcceptOnlyFromAmong(
            "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE", "NONE");
        var reset = new Option<bool>("--reset") { Description = "Go back to the default configuration." };
        var command = new Command(
            "compatibility", "Show or change the compatibility level that new schema versions must meet.")
        {
            subject, set, reset,
        };
        return With(command, async (parsed, registry, isJson, cancellation) =>
        {
            var name = parsed.GetValue(subject);
            await ((Compatibility.TryParse(parsed.GetValue(set), out var wanted), parsed.GetValue(reset)) switch
            {
                (true, true) => throw new FormatException("--set cannot be combined with --reset"),
                (true, _) => registry.SetCompatibilityAsync(name, wanted, cancellation),
                (_, true) => registry.ResetCompatibilityAsync(name, cancellation),
                _ => Task.CompletedTask,
            }).ConfigureAwait(false);
            var level = (await registry.GetCompatibilityAsync(name, cancellation).ConfigureAwait(false)).Name();
            CommandOutput.Write(new SubjectLevel(name, level), isJson, (_, writer) => writer.WriteLine(level));
            return 0;
        });
    }
}
