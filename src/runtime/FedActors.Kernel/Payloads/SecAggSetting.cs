using System.Buffers.Binary;

namespace FedActors.Core.SecureAggregation;

/// <summary>
/// The parameters shared by all parties in one attempt at a round. Every key, encrypted share and signature is bound to the
/// digest of these parameters, so the server cannot give clients different parameters or replay shares from another round.
/// </summary>
internal sealed record SecAggSetting
{
    /// <summary>
    /// The minimum cohort size. With two clients, each could subtract its own update from the sum and learn the other's.
    /// </summary>
    public const int CohortMin = 3;

    /// <summary>The minimum if masks hide the sites only from the seed node. One site has nobody to share masks with.</summary>
    internal const int PairSize = 2;

    /// <summary>Returns the fewest sites in a study's masked sum.</summary>
    /// <param name="coreSize">The number of sites that must be in every sum; null if the study has fixed sites.</param>
    internal static int CountSitesMin(int? coreSize) => coreSize == 0 ? PairSize : CohortMin;

    /// <summary>The maximum cohort size, which keeps slot lists within a message of a few megabytes.</summary>
    public const int CohortEnd = 1 << 16;

    public const int RunIdLengthMax = 200;

    /// <summary>The maximum cohort size with Paillier encryption.</summary>
    public const int KeyCohortMax = 128;

    /// <summary>
    /// The maximum size in bytes of a sum encrypted under one Paillier key. Encoded as text, such a sum fits into a 64 KiB
    /// message together with the cohort's signatures.
    /// </summary>
    public const int SumLengthMax = 1 << 15;

    public required string RunId { get; init; }

    public required RoundNumber Round { get; init; }

    public required int Attempt { get; init; }

    /// <summary>
    /// The digest of the model that the updates are based on. Each party uses the digest of the model that it received.
    /// </summary>
    public required Sha256Digest Model { get; init; }

    /// <summary>The number of values in the update, d, excluding the weight element.</summary>
    public required int Dimension { get; init; }

    public required RingEncoding Encoding { get; init; }

    /// <summary>The number of slots in the cohort. The number of clients that take part may be smaller.</summary>
    public required int CohortMax { get; init; }

    /// <summary>
    /// The number of neighbours per client, at most the cohort size minus one. With Paillier, the number of key holders.
    /// </summary>
    public required int Degree { get; init; }

    /// <summary>
    /// The number of shares needed to reconstruct a secret. With Paillier, the number of key holders needed to recover the sum.
    /// </summary>
    public required int Threshold { get; init; }

    public required int SurvivorsMin { get; init; }

    /// <summary>
    /// The maximum number of clients that may collude with the server. With at most this many colluders, the server cannot
    /// collect enough signatures for two different survivor lists.
    /// </summary>
    public int ColludersMax { get; init; }

    /// <summary>The length of the Paillier keys in bits; 0 if updates are masked instead of encrypted.</summary>
    public int KeyBits { get; init; }

    /// <summary>
    /// Whether the client's vector starts with a flag that is set if the update was within the clip bound. Only the noisy sum
    /// of these flags is ever visible.
    /// </summary>
    public bool CountsClip { get; init; }

    /// <summary>
    /// The maximum number of metric slots, which is enough for the named metrics of both evaluation and training.
    /// </summary>
    internal const int MetricSlotsMax = 2 * NamedMetrics.CountMax;

    /// <summary>
    /// The number of vector elements per named metric. The metric's total and count are each split into 12-bit digits, with one
    /// digit per element.
    /// </summary>
    internal const int MetricSlotLength = 20;

    /// <summary>
    /// The number of named metrics for which space is reserved before the update in a client's vector; 0 for none.
    /// </summary>
    public int MetricSlots { get; init; }

    internal int MetricElements => MetricSlots * MetricSlotLength;

    /// <summary>How the update is packed; null for one element of <see cref="Encoding"/> for each value.</summary>
    internal RingLayout? Layout { get; init; }

    /// <summary>The only sum that this attempt may unmask; null if it may unmask a new one.</summary>
    internal OpenedSum? Repeats { get; init; }

    /// <summary>Returns the slot that seeds a site's rounding. A site that repeats a sum must round as it did before.</summary>
    internal int GetRoundingSlot(int slot) => slot < Repeats?.Members.Count ? Repeats.Members[slot].Slot : slot;

    internal int UpdateElements => checked((int)(Layout?.Words ?? Dimension));

    public bool IsMasked => KeyBits == 0;

    /// <summary>The number of elements in a client's vector: clip flag, metrics, update and weight.</summary>
    public int Elements => checked(UpdateElements + 1 + (CountsClip ? 1 : 0) + MetricElements);

    /// <summary>The length of a client's vector in bytes, before it is encrypted.</summary>
    public int RingLength => checked(Elements * Encoding.ElementLength);

    /// <summary>
    /// The size of a client's upload in bytes: the masked vector, or one encrypted share of the vector for each key holder.
    /// </summary>
    public int BodyLength => IsMasked ? RingLength : checked(Degree * SumLength);

    /// <summary>
    /// The length of a client's vector in float32 slots. Unlike the length in bytes, this value fits into an int for any model.
    /// </summary>
    internal int RingValues => checked(Elements * (Encoding.ElementLength / sizeof(float)));

    /// <summary>The length of a client's upload in float32 slots.</summary>
    internal int BodyValues => IsMasked ? RingValues : BodyLength / sizeof(float);

    // The maximum number of values in an update. The limit leaves room in the vector for the clip flag, the metrics and the
    // weight.
    internal int DimensionMax => (ModelShape.DimensionMax / (Encoding.ElementLength / sizeof(float))) - 1_000_000;

    public int SumLength => checked(Packing.CiphersFor(Elements) * PaillierPublicKey.CipherLengthOf(KeyBits));

    /// <summary>
    /// The stage in which a client authorises unmasking: by revealing shares or, with Paillier, by signing the survivor list.
    /// </summary>
    public SecAggStage ReleasingStage => IsMasked ? SecAggStage.Revealing : SecAggStage.Signing;

    /// <summary>The layout of values within a ciphertext.</summary>
    public PaillierPacking Packing => new(KeyBits, CohortMax);

    /// <summary>
    /// The slots of the Paillier key holders; empty if updates are masked. The key holders change each round to spread the
    /// work.
    /// </summary>
    public IReadOnlyList<int> Holders => IsMasked ? []
        : [.. Enumerable.Range(0, Degree).Select(place => (int)((((long)Round.Value * Degree) + Attempt + place) % CohortMax))];

    /// <summary>Returns the number of survivors that must sign the same list before any client reveals shares.</summary>
    /// <remarks>
    /// Any two sets of this many signers have more than ColludersMax clients in common. They therefore share an honest client,
    /// and an honest client signs only one list. Signatures from neighbours alone would not suffice, because the server could
    /// partition a sparse neighbour graph.
    /// </remarks>
    public int SignersMin(int advertised) => Math.Max(Threshold, ((advertised + ColludersMax) / 2) + 1);

    /// <summary>The fewest sites that must report a metric before its total is published.</summary>
    internal int MetricSitesMin => Math.Min(CohortMin, SurvivorsMin);

    /// <summary>
    /// Whether two sites may unmask a sum. Each has only the other to hold its secrets, which is safe only without colluders.
    /// </summary>
    private bool AllowsPair => IsMasked && ColludersMax == 0 && CohortMax is PairSize or CohortMin;

    public int ParticipantsMin => Math.Max(SurvivorsMin, Threshold + 1);

    /// <summary>
    /// Returns an error if the parameters are invalid, or null if they are valid. Parameters received from a server must be
    /// validated before use.
    /// </summary>
    public SecAggException? Validate() =>
        RunId.Length is 0 or > RunIdLengthMax || Round.Value < 1 || Attempt < 1
            ? Refused($"The task's identity is invalid: the run name has {RunId.Length} characters (allowed: 1 to "
                + $"{RunIdLengthMax}), and round {Round} and attempt {Attempt} must be 1 or more.")
        : CohortMax is < CohortMin or > CohortEnd && !AllowsPair
            ? Refused($"The cohort has {CohortMax} slots; {CohortMin} to {CohortEnd} are allowed.")
        : MetricSlots is < 0 or > MetricSlotsMax ? Refused($"The setting has {MetricSlots} metric slots; 0 to {MetricSlotsMax} "
            + "are allowed.")
        : Encoding.Validate(CohortMax) is { } ring ? ring
        : Dimension < 1 || Dimension > DimensionMax
            ? Refused($"The update has {Dimension} elements; 1 to {DimensionMax} are allowed.")
        : ValidateLayout() ?? (IsMasked ? null : ValidateKeys()) ?? ValidateThreshold();

    /// <exception cref="ArgumentException">The secure aggregation parameters are invalid.</exception>
    internal void ThrowIfInvalid()
    {
        if (Validate() is { } flaw)
        {
            throw new ArgumentException(flaw.Found);
        }
    }

    /// <summary>Checks that a client advertises a Paillier key if and only if it is a key holder.</summary>
    internal void RequireSumKey(KeyAdvertisement keys)
    {
        int wanted = Holders.Contains(keys.Slot) ? KeyBits : 0, found = keys.SumKey?.Bits ?? 0;
        SecAggRule.Setting.Require(found == wanted, $"Slot {keys.Slot} advertised a Paillier key of {found} bits; expected "
            + $"{wanted}.");
    }

    /// <summary>
    /// Checks that enough key holders have advertised Paillier keys, and that no other client has advertised one.
    /// </summary>
    internal void RequireSumKeys(IReadOnlyList<KeyAdvertisement> advertised)
    {
        foreach (KeyAdvertisement keys in advertised)
        {
            RequireSumKey(keys);
        }

        int held = advertised.Count(one => one.SumKey is not null);
        SecAggRule.TooFew.Require(
            IsMasked || held >= Threshold, $"Only {held} of {Degree} key holders are present; at least {Threshold} are needed "
                + $"to decrypt the sum.");
    }

    /// <summary>Returns the SHA-256 digest of all fields in a canonical encoding.</summary>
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

        // Unused optional fields are omitted, so that runs without the optional features have the same digest as in older
        // releases.
        long[] more = MetricSlots > 0 || Layout is not null ? [KeyBits, CountsClip ? 1 : 0, MetricSlots]
            : IsMasked && !CountsClip ? [] : [KeyBits, CountsClip ? 1 : 0];
        foreach (long number in (long[])[Round.Value, Attempt, Dimension, Encoding.RingBits, BitConverter.SingleToInt32Bits(Encoding.ValueMax),
            Encoding.WeightMax, Encoding.Exponent, Encoding.NoiseMax, CohortMax, Degree, Threshold, SurvivorsMin, ColludersMax, .. more])
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
            hash.AppendData(bytes[..sizeof(long)]);
        }

        hash.AppendData(Layout?.ToBytes() ?? []);
        if (Repeats is not null)
        {
            hash.AppendData([.. "fedactors/secagg/1/repeats"u8, .. hash.GetHashAndReset(), .. Repeats.ToBytes()]);
        }

        return new Sha256Digest(hash.GetHashAndReset());
    }

    /// <summary>
    /// Returns an error if the Paillier parameters are invalid, the sum could overflow the field, or the encrypted sum does not
    /// fit into a message.
    /// </summary>
    private SecAggException? ValidateKeys()
    {
        if (!PaillierPublicKey.IsLength(KeyBits) || Encoding.RingBits != 64 || CohortMax > KeyCohortMax)
        {
            return Refused($"Paillier encryption needs keys of {PaillierPublicKey.BitsMin} to {PaillierPublicKey.BitsMax} bits "
                + $"(a multiple of {PaillierPublicKey.BitsStep}), a ring of 64 bits and a cohort of at most {KeyCohortMax}; "
                + $"found keys of {KeyBits} bits, a ring of {Encoding.RingBits} bits and a cohort of {CohortMax}.");
        }

        long ciphers = Packing.CiphersFor(Elements), length = PaillierPublicKey.CipherLengthOf(KeyBits), possible = SumLengthMax / length;
        return Encoding.ValidateField(CohortMax) ?? (ciphers <= possible ? null : Refused(
            $"A model of {Dimension} parameters needs {ciphers} ciphertexts for each of {Degree} key holders. That is "
            + $"{ciphers * Degree * length / 1000} kB per site and round, at several milliseconds per encryption. The limit "
            + $"is {possible} ciphertexts per key, or {(possible * Packing.PerCipher) - Elements + Dimension} parameters; use "
            + "secagg-plus for larger models."));
    }

    private SecAggException? ValidateLayout() => Layout is null ? null
        : Layout.Validate(Dimension) is { } error ? Refused(error)
        : Layout.Words > DimensionMax || Encoding.RingBits != SecAggOptions.RingBits || CountsClip
            ? Refused($"A ring with parts must have at most {DimensionMax} words of 32 bits, and no count of clipped updates.")
        : null;

    private SecAggException? ValidateThreshold()
    {
        int least = Math.Max(SignersMin(CohortMax), ColludersMax + 2), sharesMin = AllowsPair ? 1 : 2;
        return Degree < sharesMin || Degree > CohortMax - 1
                ? new(SecAggRule.Threshold, $"Each site has {Degree} neighbours in a cohort of {CohortMax}; 2 to "
                    + $"{CohortMax - 1} are allowed.")
            : Threshold < sharesMin || Threshold > Degree
                ? new(SecAggRule.Threshold, $"The threshold is {Threshold} of {Degree} neighbours; it must be from 2 to "
                    + $"{Degree}, because a single share must not reveal a secret.")
            : ColludersMax < 0 || ((Degree == CohortMax - 1 || !IsMasked) && Threshold <= ColludersMax)
                ? new(SecAggRule.Threshold, $"The threshold is {Threshold}, but {ColludersMax} sites may collude, so they "
                    + "could reconstruct a secret. Raise the threshold above the number of colluders.")
            : ParticipantsMin > CohortMax || least > CohortMax || SurvivorsMin < ColludersMax + 2
                ? new(SecAggRule.TooFew, $"A minimum of {SurvivorsMin} survivors (sites that finish the round) is not valid "
                    + $"with threshold {Threshold}, {ColludersMax} colluders and a cohort of {CohortMax}. At least "
                    + $"{ColludersMax + 2} sites must finish, so that two are honest, and {least} must sign; neither number may "
                    + "exceed the cohort size.")
            : null;
    }

    private static SecAggException Refused(string found) => new(SecAggRule.Setting, found);
}
