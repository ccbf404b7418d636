using System.Numerics;

namespace FedActors.Security.Paillier;

/// <summary>
/// Adds encrypted updates without being able to read them, and reconstructs their sum from the shares that the key holders
/// decrypt.
/// </summary>
/// <remarks>Memory use: one sum of ciphertexts per key holder.</remarks>
internal sealed class PaillierServer(SecAggSetting setting, ISiteVerifier verifier) : CohortServer(setting, verifier)
{
    private readonly List<(int Holder, ulong[] Numbers)> _opened = [];
    private BigInteger[][] _sums = [];

    public override bool CanUnmask => Stage == SecAggStage.Revealing && _opened.Count >= Setting.Threshold;

    private protected override void Meet(int[] slots)
    {
        // Nothing to do: Paillier aggregation needs no neighbour graph.
    }

    private protected override IReadOnlyList<int> ReceiversOf(int slot) => [];

    private protected override void OpenSum()
    {
        int ciphers = Setting.Packing.CiphersFor(Setting.Elements);
        _sums = [.. Setting.Holders.Select(_ => Enumerable.Repeat(BigInteger.One, ciphers).ToArray())];
    }

    private protected override void ForgetSum()
    {
        _sums = [];
        _opened.Clear();
    }

    /// <summary>
    /// Adds an encrypted update without validating it. An invalid ciphertext corrupts the sum, which the key holders detect.
    /// </summary>
    private protected override void AddBody(IUpdateSource source)
    {
        // Encrypted updates are small, so read the whole update before adding any of it.
        Span<byte> body = new byte[Setting.BodyLength];
        source.Read(0, MemoryMarshal.Cast<byte, float>(body));
        IReadOnlyList<int> holders = Setting.Holders;
        for (int place = 0; place < holders.Count; place++)
        {
            if (KeyOf(holders[place]) is not { } key)
            {
                continue;
            }

            ReadOnlySpan<byte> section = body.Slice(place * Setting.SumLength, Setting.SumLength);
            for (int cipher = 0; cipher < _sums[place].Length; cipher++)
            {
                var one = new BigInteger(section.Slice(cipher * key.CipherLength, key.CipherLength), isUnsigned: true);
                _sums[place][cipher] = key.Add(_sums[place][cipher], one);
            }
        }
    }

    private protected override UnmaskRequest? AskOf(int slot)
    {
        int place = Setting.Holders.ToList().IndexOf(slot);
        if (place < 0)
        {
            return null;
        }

        var sum = new byte[Setting.SumLength];
        int length = sum.Length / _sums[place].Length;
        for (int cipher = 0; cipher < _sums[place].Length; cipher++)
        {
            Invariant.Require(_sums[place][cipher].TryWriteBytes(sum.AsSpan(cipher * length, length), out _, isUnsigned: true));
        }

        return new UnmaskRequest(Context, [], [], Signatures, sum);
    }

    private protected override bool CanBeOpenedBySigners() => Setting.Holders.Count(HasSigned) >= Setting.Threshold;

    private protected override void TakeRevealed(RevealedShares shares)
    {
        int place = Setting.Holders.ToList().IndexOf(shares.Slot);
        var numbers = new ulong[Setting.Elements];
        SecAggRule.UnknownSlot.Require(
            place >= 0 && shares.Alive.Count + shares.Dropped.Count == 0,
            $"Slot {shares.Slot} revealed shares that differ from the requested ones.");
        SecAggRule.WrongLength.Require(
            shares.Sum?.Length == numbers.Length * sizeof(ulong) && SumField.TryRead(shares.Sum, numbers),
            $"Slot {shares.Slot} sent {shares.Sum?.Length ?? 0} decrypted bytes; expected {numbers.Length} eight-byte numbers, "
            + $"each below 2^{SumField.Bits} - 1.");
        _opened.Add((place, numbers));
    }

    private protected override float[] Open(IRangeRunner runner)
    {
        SecAggRule.TooFew.Require(
            _opened.Count >= Setting.Threshold, $"Only {_opened.Count} key holders decrypted their share of the sum; "
                + $"{Setting.Threshold} are needed. The attempt was aborted.");
        var values = new long[Setting.Elements];
        SumSharing.Combine(_opened[..Setting.Threshold], values);
        return MemoryMarshal.Cast<long, float>(values.AsSpan()).ToArray();
    }

    private PaillierPublicKey? KeyOf(int holder) => Participants.GetValueOrDefault(holder)?.Keys.SumKey;
}
