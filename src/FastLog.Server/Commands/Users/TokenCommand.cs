using System.CommandLine;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Security;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Users;

/// <summary><c>fastlog token</c>: delegation tokens, with which others act as a user for some time.</summary>
internal static class TokenCommand
{
    /// <summary>The command.</summary>
    public static Command Create() => new(
        "token", "Create, list, renew and expire delegation tokens, which let others act as you for a limited time.")
    {
        CreateToken(),
        List(),
        Renew(),
        Expire(),
    };

    /// <summary>Prints tokens, and nothing to log in with.</summary>
    internal static void Write(
        IReadOnlyList<DelegationTokenDescription> tokens, DateTimeOffset now, bool isJson, TextWriter? writer = null) =>
        CommandOutput.Write(
            tokens.Select(token => new ListedToken(
                token.Id,
                token.Owner.ToString(),
                [.. token.Renewers.Select(renewer => renewer.ToString())],
                token.IssuedMs,
                token.ExpiresMs,
                token.EndsMs)).ToList(),
            isJson,
            (listed, to) =>
            {
                var table = new TextTable().Text("ID").Text("OWNER").Text("RENEWERS").Text("ENDS")
                    .Text("AT THE LATEST");
                foreach (var token in listed)
                {
                    table.Row(
                        token.Id,
                        token.Owner,
                        string.Join(", ", token.Renewers),
                        Until(token.ExpiresMs, now),
                        Until(token.EndsMs, now));
                }

                table.WriteTo(to);
            },
            writer);

    private static Command CreateToken()
    {
        var owner = new Option<string?>("--owner")
        {
            Description = "The user that the token's holder acts as. Default: you.",
            HelpName = "USER",
        };
        var renewers = new Option<string[]>("--renewer")
        {
            Description = "A user who may renew it besides its owner; may be repeated.",
            HelpName = "USER",
            DefaultValueFactory = _ => [],
        };
        var lifetime = new Option<long>("--lifetime-ms")
        {
            Description = "The token's maximum lifetime, renewals included. Default: the brokers' maximum.",
            HelpName = "MS",
            DefaultValueFactory = _ => -1,
        };
        var (server, json) = (ClientCommand.BootstrapServer(), ClientCommand.Json());
        var command = new Command(
            "create",
            "Create a token and print its id and password. Use them with SCRAM and the option tokenauth=true.")
        {
            owner, renewers, lifetime, server, json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var token = await admin.CreateDelegationTokenAsync(
                parsed.GetValue(owner) is { } name ? KafkaPrincipal.User(name) : null,
                [.. parsed.GetValue(renewers)!.Select(KafkaPrincipal.User)],
                parsed.GetValue(lifetime),
                cancellationToken).ConfigureAwait(false);
            CommandOutput.Write(
                new CreatedToken(token.Id, token.Hmac.Value, token.Owner.ToString(), token.ExpiresMs, token.EndsMs),
                parsed.GetValue(json),
                static (created, to) =>
                {
                    to.WriteLine($"id        {created.Id}");
                    to.WriteLine($"password  {created.Password}");
                });
        });
        return command;
    }

    private static Command List()
    {
        var (server, json) = (ClientCommand.BootstrapServer(), ClientCommand.Json());
        var command = new Command("list", "List the tokens that you may renew, without their passwords.") { server,
            json };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            Write(
                await admin.DescribeDelegationTokensAsync(cancellationToken).ConfigureAwait(false),
                TimeProvider.System.GetUtcNow(),
                parsed.GetValue(json));
        });
        return command;
    }

    private static Command Renew() => Change(
        "renew",
        "Renew a token.",
        "How long to renew it for. Default: the longest renewal that the brokers allow.",
        static (admin, token, periodMs, cancellationToken) =>
            admin.RenewDelegationTokenAsync(token, periodMs, cancellationToken));

    private static Command Expire() => Change(
        "expire",
        "Expire a token.",
        "How long until it expires. Default: immediately.",
        static (admin, token, periodMs, cancellationToken) =>
            admin.ExpireDelegationTokenAsync(token, periodMs, cancellationToken));

    private static Command Change(
        string name,
        string description,
        string ofPeriod,
        Func<AdminClient, DelegationTokenDescription, long, CancellationToken, Task<long>> change)
    {
        var id = new Argument<string>("id") { Description = "The token's id.", HelpName = "ID" };
        var period = new Option<long>("--period-ms")
        {
            Description = ofPeriod,
            HelpName = "MS",
            DefaultValueFactory = _ => -1,
        };
        var server = ClientCommand.BootstrapServer();
        var command = new Command(name, description) { id, period, server };
        command.Validators.Add(result =>
        {
            // Brokers read every negative period as the default, which ends a token at once.
            if (result.GetResult(period) is { Implicit: false, Tokens: [var given] }
                && given.Value.StartsWith('-') && given.Value != "-1")
            {
                result.AddError("--period-ms cannot be negative: give the time from now, or leave it out");
            }
        });
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var tokens = await admin.DescribeDelegationTokensAsync(cancellationToken).ConfigureAwait(false);
            var token = tokens.FirstOrDefault(known => known.Id == parsed.GetRequiredValue(id))
                ?? throw new KafkaException(
                    ErrorCode.DelegationTokenNotFound,
                    $"you have no token {ShownText.Of(parsed.GetRequiredValue(id))}");
            var endsMs = await change(admin, token, parsed.GetValue(period), cancellationToken).ConfigureAwait(false);
            Console.WriteLine($"token {token.Id} expires {Until(endsMs, TimeProvider.System.GetUtcNow())}");
        });
        return command;
    }

    private static string Until(long timeMs, DateTimeOffset now) =>
        timeMs - now.ToUnixTimeMilliseconds() is > 0 and var leftMs ? $"in {Age.Show(leftMs)}" : "now";

    internal sealed record CreatedToken(string Id, string Password, string Owner, long ExpiresMs, long EndsMs);

    internal sealed record ListedToken(
        string Id, string Owner, IReadOnlyList<string> Renewers, long IssuedMs, long ExpiresMs, long EndsMs);
}
