using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Payloads;
using FedActors.Core.Privacy;
using FedActors.Core.Protocol;
using FedActors.Core.SecureAggregation;
using FedActors.Network.Wire;
using FedActors.Security.Keys;
using FedActors.Security.Noise;

namespace FedActors.Network.Tests.Wire;

/// <summary>One message of each stage of secure aggregation.</summary>
internal static class SecureSamples
{
    public static readonly TaskKey Key = new(new RoundNumber(12), 2, 3);

    public static readonly Sha256Digest Context = Sha256Digest.Of("setting"u8);

    public static readonly IReadOnlyDictionary<string, WireMessage> All = new Dictionary<string, WireMessage>
    {
        ["advertise-keys"] = FromNode(new SecAggReply.Keys(Advertisement(3), Filled(5, 1))),
        ["sealed-shares"] = FromNode(new SecAggReply.Shares(new SealedShares(Context, Sha256Digest.Of("cohort"u8), 3, Sha256Digest.Of("self"u8), [Sealed(1), Sealed(4)]))),
        ["survivor-signature"] = FromNode(new SecAggReply.Signature(new SurvivorSignature(Context, 3, Filled(64, 9)))),
        ["revealed-shares"] = FromNode(new SecAggReply.Revealed(new RevealedShares(Context, 3, [new RevealedShare(1, Filled(32, 2))], [new RevealedShare(4, Filled(32, 3))]))),
        ["share-secrets"] = FromSeed(Share(1, 3)),
        ["mask-update"] = FromSeed(new SecAggAsk.Mask(new ShareInbox(Context, [Sealed(1), Sealed(4)]))),
        ["sign-survivors"] = FromSeed(new SecAggAsk.Sign(new SurvivorList(Context, [1, 3, 4]))),
        ["reveal-shares"] = FromSeed(Reveal(1, 3)),
    };

    /// <summary>The same messages for rounds with encrypted updates.</summary>
    public static readonly IReadOnlyDictionary<string, WireMessage> Encrypted = new Dictionary<string, WireMessage>
    {
        ["advertise-keys.paillier"] = FromNode(new SecAggReply.Keys(Advertisement(3) with { SumKey = SumKey }, Filled(5, 1))),
        ["reveal-shares.paillier"] = FromSeed(new SecAggAsk.Reveal(Reveal(1, 3).Request with { Alive = [], Dropped = [], Sum = Filled(16, 7) })),
        ["revealed-shares.paillier"] = FromNode(new SecAggReply.Revealed(new RevealedShares(Context, 3, [], [], Filled(16, 8)))),
    };

    /// <summary>The task of a round with encrypted updates and a count of the updates within the clipping bound.</summary>
    public static MaskedTask EncryptedTask => new(
        Masked.Setting with { Encoding = new RingEncoding(64, 1, 1, 20, 4096), KeyBits = 2048, CountsClip = true, Dimension = 100 }, 512, NoiseKind.Skellam, 2048);

    /// <summary>The masking parameters of the sample task.</summary>
    public static MaskedTask Masked => new(new SecAggSetting
    {
        RunId = "mnist-1",
        Round = Key.Round,
        Attempt = Key.Attempt,
        Model = WireSamples.Model,
        Dimension = 100_000,
        Encoding = new RingEncoding(32, MathF.BitIncrement(1.5f), 1000, 17, 4096),
        CohortMax = 10,
        Degree = 9,
        Threshold = 6,
        SurvivorsMin = 8,
        ColludersMax = 1,
    }, 512);

    public static OpenedSum Opened =>
        new(Context, WireSamples.Model, Key.Round, new RingEncoding(32, 1, 1000, 17), null, [new(new ClientId(7), 1)]);

    public static SecAggAsk.Share Share(params int[] slots) =>
        new(new NeighbourKeys(Context, [.. slots.Select(Advertisement)]), [.. slots.Select(slot => Filled(5, slot))]);

    public static SecAggAsk.Reveal Reveal(params int[] slots) =>
        new(new UnmaskRequest(Context, [1, 2], [4], [.. slots.Select(slot => new SurvivorSignature(Context, slot, Filled(64, slot)))]));

    public static byte[] Filled(int length, int value) => [.. Enumerable.Repeat((byte)value, length)];

    public static WireMessage FromSeed(SecAggAsk ask, AttachmentNote? letter = null) =>
        new WireMessage.FromSeed(new ClientMessage.Secure(Key, ask), Letter: letter);

    public static WireMessage FromNode(SecAggReply reply) => new WireMessage.FromNode(new AggregatorMessage.Secured(Key, reply));

    /// <summary>
    /// Renders a message's contents as text for comparison, because records compare lists and keys by reference.
    /// </summary>
    public static string Words(object? part) => part switch
    {
        null => "none",
        AgreementPoint point => Convert.ToHexString(point.Bytes),
        PaillierPublicKey key => Convert.ToHexString(key.ToArray()),
        byte[] bytes => Convert.ToHexString(bytes),
        System.Collections.IEnumerable list and not string => $"[{string.Join(", ", list.Cast<object>().Select(Words))}]",
        _ when part.GetType().Namespace == typeof(SecAggAsk).Namespace && part is not Enum =>
            $"{part.GetType().Name}({string.Join(", ", part.GetType().GetProperties().Where(property => property.GetIndexParameters().Length == 0).Select(property => Words(property.GetValue(part))))})",
        _ => $"{part}",
    };

    /// <summary>A syntactically valid dummy key, whose modulus is a power of two plus one.</summary>
    private static PaillierPublicKey SumKey => PaillierPublicKey.Read([0x80, .. new byte[254], 1, .. new byte[511], 2])!;

    private static KeyAdvertisement Advertisement(int slot) => new(Context, slot, Point(slot + 1), Point(slot + 100), Filled(64, slot));

    private static SealedShare Sealed(int slot) => new(slot, Filled(SealedShare.Length, slot));

    private static AgreementPoint Point(int number)
    {
        var secret = new byte[AgreementKey.SecretLength];
        (secret[^2], secret[^1]) = ((byte)(number >> 8), (byte)number);
        return AgreementKey.FromSecret(secret)!.Point;
    }
}
