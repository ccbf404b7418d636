using System.ComponentModel.DataAnnotations;

namespace FedActors.Network.Wire;

/// <summary>
/// The wire forms of the aggregator's secure aggregation requests. A list that the whole cohort receives is either inline or,
/// if it is long, in an attachment.
/// </summary>
internal static class SecureFrames
{
    public static object Of(ClientMessage.Secure message, AttachmentNote? letter) => message.Ask switch
    {
        SecAggAsk.Share share => new ShareSecretsFrame(message.Key, share.Cohort.Context, letter is null ? KeysEntry.Of(share) : null, letter),
        SecAggAsk.Mask { Inbox: var inbox } => new MaskUpdateFrame(message.Key, inbox.Context, SealedEntry.Of(inbox.Shares)),
        SecAggAsk.Sign { Survivors: var list } => new SignSurvivorsFrame(
            message.Key, list.Context, letter is null ? list.Survivors : null, letter,
            list.Tags?.Select(tag => new TagEntry(tag)).ToArray()),
        SecAggAsk.Reveal { Request: var request } => new RevealSharesFrame(
            message.Key, request.Context, request.Alive, request.Dropped, request.Sum, letter is null ? SignedEntry.Of(request.Signatures) : null, letter),
        _ => throw new InvariantBrokenException($"There is no wire format for {message.Ask.GetType().Name}."),
    };

    public static WireMessage Ask(IFrame frame, TaskKey task, SecAggAsk ask, bool hasList, AttachmentNote? letter) => hasList == letter is null
        ? new WireMessage.FromSeed(new ClientMessage.Secure(task, ask), Letter: letter)
        : throw new WireException(Reasons.Malformed, $"{Kinds.Of(frame.GetType())!.Name}: the message must have either an "
            + "inline list or a \"letter\" (an attachment), but not both.");
}

internal sealed record ShareSecretsFrame(
    TaskKey Task, Sha256Digest Context, [property: MaxLength(WireLimits.MaskedCohortMax)] IReadOnlyList<KeysEntry>? Keys, AttachmentNote? Letter) : IFrame
{
    public WireMessage ToMessage() => SecureFrames.Ask(this, Task, KeysEntry.Share(Keys, Context), Keys is not null, Letter);
}

internal sealed record MaskUpdateFrame(TaskKey Task, Sha256Digest Context, [property: MaxLength(WireLimits.NeighboursMax)] IReadOnlyList<SealedEntry> Shares) : IFrame
{
    public WireMessage ToMessage() => new WireMessage.FromSeed(new ClientMessage.Secure(Task, new SecAggAsk.Mask(new ShareInbox(Context, SealedEntry.Shares(Shares)))));
}

internal sealed record SignSurvivorsFrame(
    TaskKey Task, Sha256Digest Context, [property: MaxLength(WireLimits.MaskedCohortMax), Range(0, WireLimits.SlotMax)] IReadOnlyList<int>? Survivors, AttachmentNote? Letter,
    [property: MaxLength(OpenedSum.SitesMax)] IReadOnlyList<TagEntry>? Tags = null) : IFrame
{
    public WireMessage ToMessage()
    {
        var list = new SurvivorList(Context, Survivors ?? []) { Tags = Tags?.Select(entry => entry.Tag).ToArray() };
        return SecureFrames.Ask(this, Task, new SecAggAsk.Sign(list), Survivors is not null, Letter);
    }
}

/// <summary>One survivor's signed tag of its input.</summary>
internal sealed record TagEntry([property: MaxLength(OpenedSum.TagBytesMax)] byte[] Tag);

internal sealed record RevealSharesFrame(
    TaskKey Task, Sha256Digest Context, [property: MaxLength(WireLimits.NeighboursMax), Range(0, WireLimits.SlotMax)] IReadOnlyList<int> Alive,
    [property: MaxLength(WireLimits.NeighboursMax), Range(0, WireLimits.SlotMax)] IReadOnlyList<int> Dropped, [property: Length(1, SecAggSetting.SumLengthMax)] byte[]? Sum,
    [property: MaxLength(WireLimits.MaskedCohortMax)] IReadOnlyList<SignedEntry>? Signatures, AttachmentNote? Letter) : IFrame
{
    public WireMessage ToMessage() => SecureFrames.Ask(
        this, Task, new SecAggAsk.Reveal(new UnmaskRequest(Context, Alive, Dropped, SignedEntry.Signatures(Signatures, Context), Sum)), Signatures is not null, Letter);
}

/// <summary>
/// The wire forms of a node's secure aggregation replies. The task's slot identifies the sender, so the replies have no sender
/// field.
/// </summary>
internal static class SecuredFrames
{
    public static object Of(AggregatorMessage.Secured message) => message.Reply switch
    {
        SecAggReply.Keys { Advertisement: var keys, Certificate: var certificate } =>
            new AdvertiseKeysFrame(
                message.Key, keys.Context, keys.ShareKey.Bytes.ToArray(), keys.MaskKey.Bytes.ToArray(), keys.Signature, certificate, keys.SumKey?.ToArray()),
        SecAggReply.Shares { Sealed: var shares } => new SealedSharesFrame(message.Key, shares.Context, shares.Cohort, shares.SelfMask, SealedEntry.Of(shares.Shares)),
        SecAggReply.Signature { Signed: var signed } => new SurvivorSignatureFrame(message.Key, signed.Context, signed.Signature),
        SecAggReply.Revealed { Opened: var opened } =>
            new RevealedSharesFrame(message.Key, opened.Context, RevealedEntry.Of(opened.Alive), RevealedEntry.Of(opened.Dropped), opened.Sum),
        _ => throw new InvariantBrokenException($"There is no wire format for {message.Reply.GetType().Name}."),
    };

    public static WireMessage Answer(TaskKey task, SecAggReply reply) => new WireMessage.FromNode(new AggregatorMessage.Secured(task, reply));
}

internal sealed record AdvertiseKeysFrame(
    TaskKey Task, Sha256Digest Context, [property: Length(AgreementPoint.Length, AgreementPoint.Length)] byte[] ShareKey,
    [property: Length(AgreementPoint.Length, AgreementPoint.Length)] byte[] MaskKey, [property: Length(1, WireLimits.SignatureBytesMax)] byte[] Signature,
    [property: Length(1, WireLimits.CertificateBytesMax)] byte[] Certificate, [property: Length(KeysEntry.SumKeyMin, KeysEntry.SumKeyMax)] byte[]? SumKey) : IFrame
{
    public WireMessage ToMessage() =>
        SecuredFrames.Answer(Task, new SecAggReply.Keys(KeysEntry.Advertisement(Context, Task.Slot, ShareKey, MaskKey, Signature, SumKey), Certificate));
}

internal sealed record SealedSharesFrame(
    TaskKey Task, Sha256Digest Context, Sha256Digest Cohort, Sha256Digest SelfMask, [property: MaxLength(WireLimits.NeighboursMax)] IReadOnlyList<SealedEntry> Shares) : IFrame
{
    public WireMessage ToMessage() =>
        SecuredFrames.Answer(Task, new SecAggReply.Shares(new SealedShares(Context, Cohort, Task.Slot, SelfMask, SealedEntry.Shares(Shares))));
}

internal sealed record SurvivorSignatureFrame(TaskKey Task, Sha256Digest Context, [property: Length(1, WireLimits.SignatureBytesMax)] byte[] Signature) : IFrame
{
    public WireMessage ToMessage() => SecuredFrames.Answer(Task, new SecAggReply.Signature(new SurvivorSignature(Context, Task.Slot, Signature)));
}

internal sealed record RevealedSharesFrame(
    TaskKey Task, Sha256Digest Context, [property: MaxLength(WireLimits.NeighboursMax)] IReadOnlyList<RevealedEntry> Alive,
    [property: MaxLength(WireLimits.NeighboursMax)] IReadOnlyList<RevealedEntry> Dropped, [property: Length(1, SecAggSetting.SumLengthMax)] byte[]? Sum) : IFrame
{
    public WireMessage ToMessage() =>
        SecuredFrames.Answer(Task, new SecAggReply.Revealed(new RevealedShares(Context, Task.Slot, RevealedEntry.Shares(Alive), RevealedEntry.Shares(Dropped), Sum)));
}

/// <summary>A share that is encrypted for one neighbour.</summary>
internal sealed record SealedEntry([property: Range(0, WireLimits.SlotMax)] int Slot, [property: Length(SealedShare.Length, SealedShare.Length)] byte[] Sealed)
{
    public static IReadOnlyList<SealedEntry> Of(IReadOnlyList<SealedShare> shares) => [.. shares.Select(share => new SealedEntry(share.Slot, share.Bytes))];

    public static IReadOnlyList<SealedShare> Shares(IReadOnlyList<SealedEntry> entries) => [.. entries.Select(entry => new SealedShare(entry.Slot, entry.Sealed))];
}

/// <summary>A decrypted share of one client's secret.</summary>
internal sealed record RevealedEntry([property: Range(0, WireLimits.SlotMax)] int Owner, [property: Length(RevealedShare.Length, RevealedShare.Length)] byte[] Share)
{
    public static IReadOnlyList<RevealedEntry> Of(IReadOnlyList<RevealedShare> shares) => [.. shares.Select(share => new RevealedEntry(share.Owner, share.Bytes))];

    public static IReadOnlyList<RevealedShare> Shares(IReadOnlyList<RevealedEntry> entries) => [.. entries.Select(entry => new RevealedShare(entry.Owner, entry.Share))];
}

/// <summary>One survivor's signature.</summary>
internal sealed record SignedEntry([property: Range(0, WireLimits.SlotMax)] int Slot, [property: Length(1, WireLimits.SignatureBytesMax)] byte[] Signature)
{
    public static IReadOnlyList<SignedEntry> Of(IReadOnlyList<SurvivorSignature> signatures) => [.. signatures.Select(signed => new SignedEntry(signed.Slot, signed.Signature))];

    public static IReadOnlyList<SurvivorSignature> Signatures(IReadOnlyList<SignedEntry>? entries, Sha256Digest context) =>
        [.. (entries ?? []).Select(entry => new SurvivorSignature(context, entry.Slot, entry.Signature))];
}

/// <summary>One site's keys with its certificate.</summary>
internal sealed record KeysEntry(
    [property: Range(0, WireLimits.SlotMax)] int Slot, [property: Length(AgreementPoint.Length, AgreementPoint.Length)] byte[] ShareKey,
    [property: Length(AgreementPoint.Length, AgreementPoint.Length)] byte[] MaskKey, [property: Length(1, WireLimits.SignatureBytesMax)] byte[] Signature,
    [property: Length(1, WireLimits.CertificateBytesMax)] byte[] Certificate, [property: Length(KeysEntry.SumKeyMin, KeysEntry.SumKeyMax)] byte[]? SumKey)
{
    // These lengths must match PaillierPublicKey.LengthOf.
    public const int SumKeyMin = PaillierPublicKey.BitsMin / 8 * 3, SumKeyMax = PaillierPublicKey.BitsMax / 8 * 3;

    public static IReadOnlyList<KeysEntry> Of(SecAggAsk.Share ask) => [.. ask.Cohort.Advertised.Zip(ask.Certificates, (keys, certificate) =>
        new KeysEntry(keys.Slot, keys.ShareKey.Bytes.ToArray(), keys.MaskKey.Bytes.ToArray(), keys.Signature, certificate, keys.SumKey?.ToArray()))];

    /// <summary>Converts wire keys to a key advertisement, rejecting points that are not on the curve.</summary>
    public static KeyAdvertisement Advertisement(Sha256Digest context, int slot, byte[] shareKey, byte[] maskKey, byte[] signature, byte[]? sumKey) => new(
        context, slot, AgreementPoint.Read(shareKey) ?? throw Refused("\"shareKey\" is not a point on the P-256 curve"),
        AgreementPoint.Read(maskKey) ?? throw Refused("\"maskKey\" is not a point on the P-256 curve"), signature,
        sumKey is null ? null : PaillierPublicKey.Read(sumKey) ?? throw Refused("\"sumKey\" is not a Paillier key"));

    public static SecAggAsk.Share Share(IReadOnlyList<KeysEntry>? entries, Sha256Digest context) => new(
        new NeighbourKeys(context, [.. (entries ?? []).Select(keys => Advertisement(context, keys.Slot, keys.ShareKey, keys.MaskKey, keys.Signature, keys.SumKey))]),
        [.. (entries ?? []).Select(keys => keys.Certificate)]);

    private static WireException Refused(string flaw) => new(Reasons.Malformed, $"{flaw}.");
}
