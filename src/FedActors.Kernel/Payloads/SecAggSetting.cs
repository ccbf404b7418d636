using System.Buffers.Binary;

namespace FedActors.Core.SecureAggregation;

/// <summary>
/// Everything the parties of one attempt at one round agree on. Its digest is part of every key, seal and signature, so that a server
/// cannot show different settings, or the shares of another round, to different clients.
/// </summary>
public sealed record SecAggSetting
{
    /// <summary>Of two clients each could subtract its own update from the sum.</summary>
    public const int CohortMin = 3;

    /// <summary>The greatest cohort: lists of slots stay within a message of a few megabytes.</summary>
    public const int CohortEnd = 1 << 16;

    public const int RunIdLengthMax = 200;

    /// <summary>The greatest cohort whose updates are encrypted and not masked.</summary>
    public const int KeyCohortMax = 128;

    /// <summary>The longest sum under one Paillier key in bytes: as text, and beside the signatures of a cohort, it fits a message of 64 KiB.</summary>
    public const int SumLengthMax = 1 << 15;

    public required string RunId { get; init; }

    public required RoundNumber Round { get; init; }

    public required int Attempt { get; init; }

    /// <summary>The model the updates belong to, as this party received it.</summary>
    public required Sha256Digest Model { get; init; }

    /// <summary>d: elements of the update, without the weight.</summary>
    public required int Dimension { get; init; }

    public required RingEncoding Encoding { get; init; }

    /// <summary>How many slots the cohort has; fewer may take part.</summary>
    public required int CohortMax { get; init; }

    /// <summary>Neighbours of each client, at most the cohort less one; with Paillier keys, how many clients hold one.</summary>
    public required int Degree { get; init; }

    /// <summary>How many shares give a secret back; with Paillier keys, how many holders give back the sum.</summary>
    public required int Threshold { get; init; }

    public required int SurvivorsMin { get; init; }

    /// <summary>How many clients may collude with the server without its getting two lists of survivors signed.</summary>
    public int ColludersMax { get; init; }

    /// <summary>The length of the Paillier keys under which updates are encrypted, in bits; 0 where they are masked.</summary>
    public int KeyBits { get; init; }

    /// <summary>Whether an element before the update says if it was within the clip bound: only the noisy count is ever seen.</summary>
    public bool CountsClip { get; init; }

    /// <summary>Slots for the named metrics of one evaluation and one training.</summary>
    internal const int MetricSlotsMax = 2 * NamedMetrics.CountMax;

    /// <summary>Elements of a slot: the digits of a metric's total, then those of its count.</summary>
    internal const int MetricSlotLength = 20;

    /// <summary>How many named metrics have room before the update; 0 for none.</summary>
    public int MetricSlots { get; init; }

    internal int MetricElements => MetricSlots * MetricSlotLength;

    public bool IsMasked => KeyBits == 0;

    /// <summary>How many elements a client's vector has: count, metrics, update and weight.</summary>
    public int Elements => checked(Dimension + 1 + (CountsClip ? 1 : 0) + MetricElements);

    /// <summary>The length of a client's vector in bytes, before it is encrypted.</summary>
    public int RingLength => checked(Elements * Encoding.ElementLength);

    /// <summary>The length of what a client sends in bytes: the masked vector, or one encrypted share of it for each holder of a key.</summary>
    public int BodyLength => IsMasked ? RingLength : checked(Degree * SumLength);

    /// <summary>The length of a client's vector in float32 places. Unlike its bytes, they can be counted for any model.</summary>
    internal int RingValues => checked(Elements * (Encoding.ElementLength / sizeof(float)));

    /// <summary>The same of what a client sends.</summary>
    internal int BodyValues => IsMasked ? RingValues : BodyLength / sizeof(float);

    // Count, metrics and weight come on top.
    private int DimensionMax => (ModelShape.DimensionMax / (Encoding.ElementLength / sizeof(float))) - 1_000_000;

    public int SumLength => checked(Packing.CiphersFor(Elements) * PaillierPublicKey.CipherLengthOf(KeyBits));

    /// <summary>The stage in which a client gives its word that the sum may be opened: by shares of its own or, where others hold the keys, by its signature.</summary>
    public SecAggStage ReleasingStage => IsMasked ? SecAggStage.Revealing : SecAggStage.Signing;

    /// <summary>How numbers share a cipher text.</summary>
    public PaillierPacking Packing => new(KeyBits, CohortMax);

    /// <summary>The slots whose clients hold a Paillier key: they take turns, so that the work does. None where updates are masked.</summary>
    public IReadOnlyList<int> Holders => IsMasked ? []
        : [.. Enumerable.Range(0, Degree).Select(place => (int)((((long)Round.Value * Degree) + Attempt + place) % CohortMax))];

    /// <summary>How many survivors must sign the same list before anybody reveals shares.</summary>
    /// <remarks>
    /// Two such sets of signers have more than ColludersMax clients in common, hence an honest one, and that one signs once. Neighbours alone would not
    /// do: in a sparse graph a server could divide the cohort along its edges.
    /// </remarks>
    public int SignersMin(int advertised) => Math.Max(Threshold, ((advertised + ColludersMax) / 2) + 1);

    public int ParticipantsMin => Math.Max(SurvivorsMin, Threshold + 1);

    /// <summary>Why the setting cannot be kept; null where it can. What comes from a server is asked this before anything else.</summary>
    public SecAggException? Validate() =>
        RunId.Length is 0 or > RunIdLengthMax || Round.Value < 1 || Attempt < 1
            ? Refused($"The run's name has {RunId.Length} characters (1 to {RunIdLengthMax}), round {Round}, attempt {Attempt} (1 or more).")
        : CohortMax is < CohortMin or > CohortEnd ? Refused($"The cohort has {CohortMax} slots; {CohortMin} to {CohortEnd} are possible.")
        : MetricSlots is < 0 or > MetricSlotsMax ? Refused($"There is room for {MetricSlots} metrics; 0 to {MetricSlotsMax} are possible.")
        : Encoding.Validate(CohortMax) is { } ring ? ring
        : Dimension < 1 || Dimension > DimensionMax
            ? Refused($"The update has {Dimension} elements; 1 to {DimensionMax} are possible.")
        : (IsMasked ? null : ValidateKeys()) ?? ValidateThreshold();

    /// <exception cref="ArgumentException">The setting cannot be kept.</exception>
    internal void ThrowIfInvalid()
    {
        if (Validate() is { } flaw)
        {
            throw new ArgumentException(flaw.Found);
        }
    }

    /// <summary>A client that is to hold a Paillier key has one, and no other does.</summary>
    internal void RequireSumKey(KeyAdvertisement keys)
    {
        int wanted = Holders.Contains(keys.Slot) ? KeyBits : 0, found = keys.SumKey?.Bits ?? 0;
        SecAggRule.Setting.Require(found == wanted, $"Slot {keys.Slot} advertised a Paillier key of {found} bits; {wanted} are wanted.");
    }

    /// <summary>Enough holders of Paillier keys are there, and all others have none.</summary>
    internal void RequireSumKeys(IReadOnlyList<KeyAdvertisement> advertised)
    {
        foreach (KeyAdvertisement keys in advertised)
        {
            RequireSumKey(keys);
        }

        int held = advertised.Count(one => one.SumKey is not null);
        SecAggRule.TooFew.Require(
            IsMasked || held >= Threshold, $"{held} of {Degree} holders of keys are there; at least {Threshold} must be, or nobody opens the sum.");
    }

    /// <summary>SHA-256 of all fields in a fixed form.</summary>
    public Sha256Digest Digest()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        byte[] run = System.Text.Encoding.UTF8.GetBytes(RunId);
        hash.AppendData("fedactors/secagg/1/setting"u8);
        Span<byte> bytes = stackalloc byte[SHA256.HashSizeInBytes];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, run.Length);
        hash.AppendData(bytes[..sizeof(int)]);
        hash.AppendData(run);
        Model.CopyTo(bytes);
        hash.AppendData(bytes);

        // What masks of an update alone have no use for is not part of their digest, which is that of releases before there was such a thing.
        long[] more = MetricSlots > 0 ? [KeyBits, CountsClip ? 1 : 0, MetricSlots] : IsMasked && !CountsClip ? [] : [KeyBits, CountsClip ? 1 : 0];
        foreach (long number in (long[])[Round.Value, Attempt, Dimension, Encoding.RingBits, BitConverter.SingleToInt32Bits(Encoding.ValueMax),
            Encoding.WeightMax, Encoding.Exponent, Encoding.NoiseMax, CohortMax, Degree, Threshold, SurvivorsMin, ColludersMax, .. more])
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
            hash.AppendData(bytes[..sizeof(long)]);
        }

        return new Sha256Digest(hash.GetHashAndReset());
    }

    /// <summary>Why sums cannot be encrypted: the field has no room for them, or what a holder of a key gets does not fit a message.</summary>
    private SecAggException? ValidateKeys()
    {
        if (!PaillierPublicKey.IsLength(KeyBits) || Encoding.RingBits != 64 || CohortMax > KeyCohortMax)
        {
            return Refused($"Paillier keys have {KeyBits} bits ({PaillierPublicKey.BitsMin} to {PaillierPublicKey.BitsMax}, a multiple of {PaillierPublicKey.BitsStep}), "
                + $"a ring of {Encoding.RingBits} bits (64), a cohort of {CohortMax} (at most {KeyCohortMax}).");
        }

        long ciphers = Packing.CiphersFor(Elements), length = PaillierPublicKey.CipherLengthOf(KeyBits), possible = SumLengthMax / length;
        return Encoding.ValidateField(CohortMax) ?? (ciphers <= possible ? null : Refused(
            $"A model of {Dimension} parameters takes {ciphers} cipher texts under the key of each of {Degree} holders: {ciphers * Degree * length / 1000} kB and as many encryptions "
            + $"of some milliseconds for every client and round. At most {possible} under each key are possible, {(possible * Packing.PerCipher) - Elements + Dimension} parameters; "
            + "take secagg-plus for larger models."));
    }

    private SecAggException? ValidateThreshold()
    {
        int least = Math.Max(SignersMin(CohortMax), ColludersMax + 2);
        return Degree < 2 || Degree > CohortMax - 1
                ? new(SecAggRule.Threshold, $"{Degree} neighbours in a cohort of {CohortMax}; 2 to {CohortMax - 1} are possible.")
            : Threshold < 2 || Threshold > Degree
                ? new(SecAggRule.Threshold, $"The threshold is {Threshold} of {Degree} neighbours; it must be from 2, because one share must never be a secret, to {Degree}.")
            : ColludersMax < 0 || ((Degree == CohortMax - 1 || !IsMasked) && Threshold <= ColludersMax)
                ? new(SecAggRule.Threshold, $"The threshold is {Threshold} and {ColludersMax} may collude: they would hold enough shares. Raise the threshold above their number.")
            : ParticipantsMin > CohortMax || least > CohortMax || SurvivorsMin < ColludersMax + 2
                ? new(SecAggRule.TooFew, $"At least {SurvivorsMin} survivors, threshold {Threshold}, {ColludersMax} colluders in a cohort of {CohortMax}: the sum needs two honest "
                    + $"survivors ({ColludersMax + 2}), and {least} signers; neither those nor the survivors can be more than the cohort.")
            : null;
    }

    private static SecAggException Refused(string found) => new(SecAggRule.Setting, found);
}
