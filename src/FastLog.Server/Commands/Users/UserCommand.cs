using System.CommandLine;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Security.Authentication;
using FastLog.Security.Authentication.Scram;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Users;

/// <summary><c>fastlog user</c>: who can log in with a password that the cluster keeps.</summary>
internal static class UserCommand
{
    private static readonly string[] Mechanisms = [SaslMechanism.ScramSha256, SaslMechanism.ScramSha512];

    /// <summary>The command.</summary>
    public static Command Create() => new("user", "List, add and delete SCRAM users.")
    {
        List(),
        Add(),
        Delete(),
    };

    /// <summary>Prints users.</summary>
    internal static void Write(IReadOnlyList<UserDescription> users, bool isJson, TextWriter? writer = null) =>
        CommandOutput.Write(
            users,
            isJson,
            static (listed, to) =>
            {
                var table = new TextTable().Text("USER").Text("MECHANISM").Number("ITERATIONS");
                foreach (var user in listed)
                {
                    foreach (var credential in user.Credentials)
                    {
                        table.Row(user.Name, credential.Mechanism, credential.Iterations);
                    }
                }

                table.WriteTo(to);
            },
            writer);

    private static Command List()
    {
        var (server, json) = (ClientCommand.BootstrapServer(), ClientCommand.Json());
        var command = new Command("list", "List users, and the mechanisms that they have a password for.")
        {
            server, json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            Write(await admin.DescribeUsersAsync(cancellationToken).ConfigureAwait(false), parsed.GetValue(json));
        });
        return command;
    }

    private static Command Add()
    {
        var name = Name();
        var mechanisms = Mechanism("The mechanism that the password is for; may be repeated. Default: both.");
        var iterations = new Option<int>("--iterations")
        {
            Description = $"How many times the password is hashed, {ScramMechanism.IterationsMin} to "
                + $"{ScramMechanism.IterationsMax}. More iterations slow down password guessing.",
            HelpName = "N",
            DefaultValueFactory = _ => ScramMechanism.IterationsMin,
        };
        var server = ClientCommand.BootstrapServer();
        var command = new Command(
            "add",
            "Add a user, or change a user's password. The password is one line on standard input, and is hidden as you "
            + "type it.")
        {
            name, mechanisms, iterations, server,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(iterations) is { Implicit: false }
                && result.GetValue(iterations) is < ScramMechanism.IterationsMin or > ScramMechanism.IterationsMax)
            {
                result.AddError(
                    $"--iterations must be between {ScramMechanism.IterationsMin} and {ScramMechanism.IterationsMax}");
            }
        });
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var user = parsed.GetRequiredValue(name);
            var password = PasswordInput.Read($"Password for {ShownText.Of(user)}: ");
            await using var admin = ClientCommand.Connect(parsed);
            var users = await admin.DescribeUsersAsync(cancellationToken).ConfigureAwait(false);
            var exists = users.Any(known => known.Name == user);
            if (!exists && user != user.Trim())
            {
                throw new FormatException($"The name '{ShownText.Of(user)}' begins or ends with a space. Remove it.");
            }

            await admin.SetPasswordAsync(
                user, password, ChosenOf(parsed.GetValue(mechanisms)!), parsed.GetValue(iterations), cancellationToken)
                .ConfigureAwait(false);
            Console.WriteLine(exists
                ? $"user {ShownText.Of(user)} has a new password"
                : $"added user {ShownText.Of(user)}");
        });
        return command;
    }

    private static Command Delete()
    {
        var names = SeveralNames.Argument("name", "The users.");
        var mechanisms = Mechanism("Delete only the password for this mechanism; may be repeated.");
        var server = ClientCommand.BootstrapServer();
        var command = new Command(
            "delete", "Delete users with their delegation tokens, or one of their passwords. Their connections close.")
        {
            names, mechanisms, server,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            return await SeveralNames.ForEachAsync(parsed, names, DeleteAsync, cancellationToken).ConfigureAwait(false);

            async Task DeleteAsync(string user)
            {
                var chosen = parsed.GetValue(mechanisms)!;
                if (chosen.Length == 0)
                {
                    var users = await admin.DescribeUsersAsync(cancellationToken).ConfigureAwait(false);
                    var found = users.FirstOrDefault(known => known.Name == user)
                        ?? throw new KafkaException(
                            ErrorCode.ResourceNotFound, $"user {ShownText.Of(user)} does not exist");
                    chosen = [.. found.Credentials.Select(credential => credential.Mechanism)];
                }

                await admin.DeletePasswordAsync(user, chosen, cancellationToken).ConfigureAwait(false);
                Console.WriteLine(
                    $"user {ShownText.Of(user)} no longer has a password for {string.Join(", ", chosen)}");
            }
        });
        return command;
    }

    private static string[] ChosenOf(string[] given) => given.Length == 0 ? Mechanisms : [.. given.Distinct()];

    private static Argument<string> Name() => new("name") { Description = "The user's name.", HelpName = "NAME" };

    private static Option<string[]> Mechanism(string description)
    {
        var option = new Option<string[]>("--mechanism")
        {
            Description = description,
            HelpName = "MECHANISM",
            DefaultValueFactory = _ => [],
        };
        option.AcceptOnlyFromAmong(Mechanisms);
        return option;
    }
}
