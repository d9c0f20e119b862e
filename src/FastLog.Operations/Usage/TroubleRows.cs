using System.Diagnostics.CodeAnalysis;

namespace FastLog.Operations.Usage;

/// <summary>Whose trouble is asked for.</summary>
/// <param name="Minutes">Only what has happened within this time, at most 60. Counts may cover up to five more.</param>
/// <param name="Topic">Only this topic.</param>
/// <param name="User">Only this user.</param>
/// <remarks>ASP.NET Core's generator of routes cannot compile a parameter of the type <c>string?</c> here.</remarks>
public sealed record TroubleQuery(
    int Minutes = 60,
    [AllowNull][property: AllowNull, MaybeNull] string Topic = null,
    [AllowNull][property: AllowNull, MaybeNull] string User = null);

/// <summary>The errors of one kind that a client has got for one topic, on all brokers.</summary>
/// <param name="User">Such as User:alice; "(no login)" for failed logins.</param>
/// <param name="ClientId">Null for failed logins.</param>
/// <param name="Host">The client's address.</param>
/// <param name="Topic">Null if the error concerns no topic, or one that the asker may not describe.</param>
/// <param name="Request">Kafka's name of the API, such as Produce; or Login.</param>
/// <param name="Error">Such as MESSAGE_TOO_LARGE.</param>
/// <param name="LosesWrites">The producer will not send those records again.</param>
/// <param name="Count">One for each partition of each request.</param>
/// <param name="LastMs">When it last happened.</param>
/// <param name="Message">The last message.</param>
/// <param name="BrokerIds">The brokers that gave the error.</param>
public sealed record ErrorRow(
    string? User,
    string? ClientId,
    string? Host,
    string? Topic,
    string Request,
    string Error,
    bool LosesWrites,
    long Count,
    long LastMs,
    string Message,
    IReadOnlyList<int> BrokerIds);

/// <summary>The slow requests of one client, topic and cause on one broker, with the slowest of their last minutes.
/// </summary>
/// <param name="User">Such as User:alice.</param>
/// <param name="ClientId">The client id.</param>
/// <param name="Host">The client's address.</param>
/// <param name="Topic">The topic that a produce has waited for longest, or that a fetch has read most of. Null for
/// other requests, and for a topic that the asker may not describe.</param>
/// <param name="Request">Kafka's name of the API, such as Produce.</param>
/// <param name="BrokerId">The broker.</param>
/// <param name="Count">How many such requests were slow.</param>
/// <param name="LastMs">When the last of them ended.</param>
/// <param name="Phase">What took longest: memory, quota, handling, disk, replicas, coordinator or socket.</param>
/// <param name="FollowerId">The follower that is to blame, with the phase replicas.</param>
/// <param name="Cause">The same in words.</param>
/// <param name="Slowest">The slowest request.</param>
public sealed record SlowRow(
    string? User,
    string? ClientId,
    string? Host,
    string? Topic,
    string Request,
    int BrokerId,
    long Count,
    long LastMs,
    string Phase,
    int? FollowerId,
    string Cause,
    SlowRequest Slowest);

/// <summary>One slow request: when it ended, its sizes, and its time in all and in each phase.</summary>
public sealed record SlowRequest(
    long AtMs,
    long RequestBytes,
    long ResponseBytes,
    double TotalMs,
    double MemoryMs,
    double QuotaMs,
    double HandlingMs,
    double DiskMs,
    double ReplicasMs,
    double CoordinatorMs,
    double SocketMs);
