using System.CommandLine;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Users;

namespace FastLog.Server.Commands.Profiles;

/// <summary><c>fastlog profile</c>: keeps addresses, TLS and user of clusters under names.</summary>
internal static class ProfileCommand
{
    /// <summary>The command.</summary>
    public static Command Create() => new("profile", "Save a cluster's addresses, TLS settings and user under a name.")
    {
        Set(),
        Use(),
        List(),
        Describe(),
        Delete(),
    };

    private static Command Set()
    {
        var (name, settings) = (Name(), new ProfileSettings());
        var command = new Command("set", "Create a profile, or change the settings that are given.") { name };
        settings.AddTo(command);
        return Doing(command, (parsed, store) =>
        {
            var profile = store.ReadOrCreate(parsed.GetRequiredValue(name));
            settings.Apply(parsed, profile, PasswordInput.Read);
            store.Write(profile);
            Console.WriteLine($"saved profile {profile.Name} in {profile.Path}");
        });
    }

    private static Command Use()
    {
        var name = Name();
        name.Arity = ArgumentArity.ZeroOrOne;
        var none = new Option<bool>("--none") { Description = "Clear the default profile." };
        return Doing(new Command("use", "Make a profile the default one.") { name, none }, (parsed, store) =>
        {
            var chosen = parsed.GetValue(name);
            if (parsed.GetValue(none) == (chosen is not null))
            {
                throw new FormatException("give either the name of a profile or --none");
            }

            store.Use(chosen);
            Console.WriteLine(chosen is null ? "there is no default profile" : $"the default profile is {chosen}");
        });
    }

    private static Command List()
    {
        var json = ClientCommand.Json();
        return Doing(new Command("list", "List the profiles.") { json }, (parsed, store) => CommandOutput.Write(
            store.Names().Select(store.Read).Select(profile => new ListedProfile(
                profile.Name,
                Default: profile.Name == store.DefaultName,
                profile.Properties.GetValueOrDefault(Profile.ServersKey),
                profile.Properties.GetValueOrDefault(Profile.ProtocolKey, "PLAINTEXT"))).ToList(),
            parsed.GetValue(json),
            static (profiles, to) =>
            {
                var table = new TextTable().Text("PROFILE").Text("DEFAULT").Text("BROKERS").Text("PROTOCOL");
                profiles.ForEach(one => table.Row(one.Name, one.Default, one.BootstrapServers, one.SecurityProtocol));
                table.WriteTo(to);
            }));
    }

    private static Command Describe()
    {
        var (name, json) = (Name(), ClientCommand.Json());
        return Doing(new Command("describe", "Show a profile without its secrets.") { name, json }, (parsed, store) =>
        {
            var profile = store.Read(parsed.GetRequiredValue(name));
            CommandOutput.Write(
                new ShownProfile(profile.Name, profile.Path, profile.WithoutSecrets()),
                parsed.GetValue(json),
                static (shown, to) =>
                {
                    to.WriteLine($"Profile {shown.Name}   {shown.Path}");
                    foreach (var (key, value) in shown.Properties)
                    {
                        to.WriteLine(ShownText.Of($"  {key}={value ?? "(hidden)"}"));
                    }
                });
        });
    }

    private static Command Delete()
    {
        var names = SeveralNames.Argument("profile", "The profiles.");
        return Doing(new Command("delete", "Delete profiles.") { names }, (parsed, store) =>
        {
            foreach (var name in parsed.GetRequiredValue(names).Distinct())
            {
                store.Delete(name);
                Console.WriteLine($"deleted profile {name}");
            }
        });
    }

    private static Argument<string> Name() => new("profile") { Description = "The profile.", HelpName = "NAME" };

    private static Command Doing(Command command, Action<ParseResult, ProfileStore> run)
    {
        command.SetAction(parsed =>
        {
            try
            {
                run(parsed, ProfileStore.OfUser());
                return 0;
            }
            catch (Exception e) when (CommandLine.ExitCodeOf(e) is { } exitCode)
            {
                return CommandLine.Fail(e.Message, exitCode);
            }
        });
        return command;
    }
}

/// <summary>A line of <c>fastlog profile list</c>.</summary>
internal sealed record ListedProfile(string Name, bool Default, string? BootstrapServers, string SecurityProtocol);

/// <summary>A profile, with null in place of each secret.</summary>
internal sealed record ShownProfile(string Name, string Path, Dictionary<string, string?> Properties);
