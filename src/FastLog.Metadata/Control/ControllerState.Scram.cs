using FastLog.Metadata.Credentials;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security;
using FastLog.Security.Authentication.Scram;

namespace FastLog.Metadata.Control;

/// <content>AlterUserScramCredentials (KIP-554).</content>
public sealed partial class ControllerState
{
    /// <summary>Gives users passwords, and takes them away. Each user is answered for himself, and all that is asked
    /// for him is done or nothing. A user who loses his last password loses the delegation tokens that he owns or
    /// has requested too.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="request">What to change.</param>
    /// <param name="secret">Random bytes, kept if the cluster has no secret yet: see
    /// <see cref="CredentialImage.MakeUp"/>.</param>
    public static Decision<IReadOnlyList<ScramOutcome>> AlterScramCredentials(
        MetadataImage image, AlterUserScramCredentialsRequest request, byte[] secret)
    {
        ArgumentNullException.ThrowIfNull(image);
        ArgumentNullException.ThrowIfNull(request);
        var isSupported = image.Features.GetValueOrDefault(FeatureLevels.MetadataVersion)
            >= FeatureLevels.OldestMetadataVersionWithScram;
        List<(string Name, sbyte Mechanism, Refusal? Refusal, IMetadataRecord Record)> changes =
        [
            .. request.Deletions.Select(deletion => (
                deletion.Name, deletion.Mechanism, WhyNotDeleted(image, deletion), ToRecord(deletion))),
            .. request.Upsertions.Select(upsertion => (
                upsertion.Name, upsertion.Mechanism, WhyNotSet(upsertion), ToRecord(upsertion))),
        ];
        var records = new List<MetadataRecord>();
        var outcomes = new List<ScramOutcome>();
        HashSet<KafkaPrincipal> deleted = [];
        foreach (var ofUser in changes.GroupBy(change => change.Name))
        {
            var refusal = !isSupported
                ? new Refusal(
                    ErrorCode.UnsupportedVersion, "The cluster's metadata.version does not support SCRAM credentials.")
                : ofUser.Select(change => change.Refusal).FirstOrDefault(why => why is not null)
                ?? (ofUser.CountBy(change => change.Mechanism).Any(mechanism => mechanism.Value > 1)
                    ? new Refusal(ErrorCode.DuplicateResource, "A credential can be changed only once in a request.")
                    : null);
            outcomes.Add(new ScramOutcome(ofUser.Key, refusal?.Error ?? ErrorCode.None, refusal?.Message));
            if (refusal is null)
            {
                records.AddRange(ofUser.Select(change => RecordVersions.Versioned(change.Record)));
                if (ofUser.All(change => change.Record is RemoveUserScramCredentialRecord)
                    && ofUser.Count() == new CredentialImage(image.Kept).Of(ofUser.Key).Count())
                {
                    deleted.Add(KafkaPrincipal.User(ofUser.Key));
                }
            }
        }

        if (deleted.Count > 0)
        {
            // Who has requested a token for another owner knows its password too.
            records.AddRange(TokensIn(image)
                .Where(token => deleted.Contains(token.Owner) || deleted.Contains(token.Requester))
                .Select(token => Removal(token.Id)));
        }

        if (records.Count > 0 && CredentialImage.FindSecret(image) is null)
        {
            records.Add(RecordVersions.Versioned(CredentialImage.ToRecord(secret)));
        }

        return new(records, outcomes);
    }

    private static Refusal? WhyNotDeleted(
        MetadataImage image, AlterUserScramCredentialsRequest.ScramCredentialDeletion deletion)
    {
        if (WhyNoUser(deletion.Name, deletion.Mechanism) is { } refusal)
        {
            return refusal;
        }

        return image.Kept.FindUser(deletion.Mechanism, deletion.Name) is null
            ? new Refusal(ErrorCode.ResourceNotFound, "The user has no such credential.")
            : null;
    }

    private static Refusal? WhyNotSet(AlterUserScramCredentialsRequest.ScramCredentialUpsertion upsertion)
    {
        if (WhyNoUser(upsertion.Name, upsertion.Mechanism) is { } refusal)
        {
            return refusal;
        }

        if (upsertion.Iterations is < ScramMechanism.IterationsMin or > ScramMechanism.IterationsMax)
        {
            return new Refusal(
                ErrorCode.UnacceptableCredential,
                $"The SCRAM iteration count must be from {ScramMechanism.IterationsMin} to "
                + $"{ScramMechanism.IterationsMax}.");
        }

        var keyBytes = ScramMechanism.Of(upsertion.Mechanism)!.HashBytes;
        var hasVerifier = upsertion.StoredKey.Length == keyBytes && upsertion.ServerKey.Length == keyBytes;
        return upsertion.Salt.IsEmpty || (upsertion.SaltedPassword.IsEmpty && !hasVerifier)
            ? new Refusal(ErrorCode.UnacceptableCredential, "The salt and the salted password must not be empty.")
            : null;
    }

    private static Refusal? WhyNoUser(string name, sbyte mechanism)
    {
        if (name.Length == 0)
        {
            return new Refusal(ErrorCode.UnacceptableCredential, "The user's name must not be empty.");
        }

        return ScramMechanism.Of(mechanism) is null
            ? new Refusal(ErrorCode.UnsupportedSaslMechanism, "There is no such SCRAM mechanism.")
            : null;
    }

    private static RemoveUserScramCredentialRecord ToRecord(
        AlterUserScramCredentialsRequest.ScramCredentialDeletion deletion) =>
        new() { Name = deletion.Name, Mechanism = deletion.Mechanism };

    private static UserScramCredentialRecord ToRecord(
        AlterUserScramCredentialsRequest.ScramCredentialUpsertion upsertion) => ScramRecords.Of(
        upsertion.Name,
        ScramMechanism.Of(upsertion.Mechanism) ?? ScramMechanism.Sha256,
        upsertion.SaltedPassword.IsEmpty
            ? new ScramCredential(upsertion.Salt, upsertion.StoredKey, upsertion.ServerKey, upsertion.Iterations)
            : ScramCredential.FromSaltedPassword(
                ScramMechanism.Of(upsertion.Mechanism) ?? ScramMechanism.Sha256,
                upsertion.SaltedPassword.Span,
                upsertion.Salt.Span,
                upsertion.Iterations));
}

/// <summary>What became of a user in AlterUserScramCredentials.</summary>
/// <param name="Name">The user.</param>
/// <param name="Error">None if all was done.</param>
/// <param name="Message">What is wrong, in words; null when all is well.</param>
public sealed record ScramOutcome(string Name, ErrorCode Error, string? Message);
