namespace FedActors.Security.Masks;

/// <summary>
/// Adds masked updates, then removes the masks from the sum using secrets reconstructed from the survivors' shares.
/// </summary>
/// <remarks>Memory use: one masked sum, plus the keys, encrypted shares and revealed shares of each client.</remarks>
internal sealed class SecAggServer(SecAggSetting setting, ISiteVerifier verifier) : CohortServer(setting, verifier)
{
    // Sixteen chunks cover one megabyte of the sum, which stays in the cache while all masks are applied to it.
    private const int ChunksPerPartMax = 16;

    private const int PartsPerThread = 4;

    private CohortGraph? _graph;
    private float[] _sum = [];

    /// <summary>Whether the number of revealed shares reaches the threshold for every required secret.</summary>
    public override bool CanUnmask =>
        Stage == SecAggStage.Revealing && Needed().All(owner => owner.Revealed.Count >= Setting.Threshold);

    private protected override void Meet(int[] slots) => _graph = CohortGraph.Build(slots, Setting.Degree, Cohort.Cohort);

    private protected override IReadOnlyList<int> ReceiversOf(int slot) => _graph!.NeighboursOf(slot);

    private protected override void OpenSum() => _sum = LargeVectors.Allocate<float>(Setting.BodyValues);

    private protected override void ForgetSum()
    {
        Array.Clear(_sum);
        _sum = [];
    }

    private protected override void AddBody(IUpdateSource body)
    {
        if (body is UpdateVector { Length: <= LargeVectors.PieceValues } held)
        {
            MaskStream.AddModulo(
                MemoryMarshal.AsBytes(_sum.AsSpan()), MemoryMarshal.AsBytes(held.Values), Setting.Encoding.RingBits);
            return;
        }

        var chunk = new float[Math.Min(MaskStream.ChunkValues, _sum.Length)];
        int added = 0;
        try
        {
            for (; added < _sum.Length; added += Math.Min(chunk.Length, _sum.Length - added))
            {
                AddChunk(body, added, chunk, isSubtracted: false);
            }
        }
        catch
        {
            try
            {
                while (added > 0)
                {
                    added -= chunk.Length;
                    AddChunk(body, added, chunk, isSubtracted: true);
                }
            }
            catch
            {
                // The partial addition cannot be undone, so the sum is corrupt.
                Abort();
                throw;
            }

            throw;
        }
    }

    private protected override UnmaskRequest AskOf(int slot)
    {
        int[] sharers = [.. _graph!.NeighboursOf(slot).Where(neighbour => Participants[neighbour].Shares is not null)];
        return new UnmaskRequest(
            Context, [.. sharers.Where(IsSurvivor)], [.. sharers.Where(neighbour => !IsSurvivor(neighbour))], Signatures);
    }

    private protected override bool CanBeOpenedBySigners() =>
        Needed().All(owner => _graph!.NeighboursOf(owner.Keys.Slot).Count(HasSigned) >= Setting.Threshold);

    private protected override void TakeRevealed(RevealedShares shares)
    {
        UnmaskRequest request = RequestFor(shares.Slot)!;
        SecAggRule.UnknownSlot.Require(
            shares.Alive.Select(share => share.Owner).SequenceEqual(request.Alive)
                && shares.Dropped.Select(share => share.Owner).SequenceEqual(request.Dropped),
            $"Slot {shares.Slot} revealed shares that differ from the requested ones.");
        RevealedShare[] all = [.. shares.Alive, .. shares.Dropped];
        SecAggRule.WrongLength.Require(
            all.All(share => share.Bytes.Length == SecretShare.Length),
            $"Slot {shares.Slot} revealed a share that is not {SecretShare.Length} bytes long.");
        foreach (RevealedShare share in all)
        {
            Participants[share.Owner].Revealed.Add(SecretShare.Read(shares.Slot, share.Bytes)!.Value);
        }
    }

    private protected override float[] Open(IRangeRunner runner)
    {
        Participant[] needed = [.. Needed()];
        var masks = new MaskKey[needed.Length][];
        runner.Run(needed.Length, index => masks[index] = MasksOf(needed[index]));
        RemoveMasks([.. masks.SelectMany(keys => keys)], runner);
        float[] ring = _sum;
        _sum = [];
        return ring;
    }

    private void AddChunk(IUpdateSource body, int offset, Span<float> chunk, bool isSubtracted)
    {
        chunk = chunk[..Math.Min(chunk.Length, _sum.Length - offset)];
        body.Read(offset, chunk);
        Span<byte> stretch = MemoryMarshal.AsBytes(_sum.AsSpan(offset, chunk.Length));
        MaskStream.AddModulo(stretch, MemoryMarshal.AsBytes(chunk), Setting.Encoding.RingBits, isSubtracted);
    }

    private bool IsSurvivor(int slot) => Array.BinarySearch(Survivors, slot) >= 0;

    /// <summary>
    /// Returns the clients whose secrets must be reconstructed: the survivors, and the dropped-out clients whose pairwise masks
    /// remain in the sum.
    /// </summary>
    private IEnumerable<Participant> Needed() => Participants.Values.Where(one => one.Shares is not null
        && (IsSurvivor(one.Keys.Slot) || _graph!.NeighboursOf(one.Keys.Slot).Any(IsSurvivor)));

    /// <summary>Reconstructs one client's secret and returns the keys of the masks derived from it.</summary>
    private MaskKey[] MasksOf(Participant owner)
    {
        int slot = owner.Keys.Slot;
        AgreementKey? key = null;
        byte[] secret = Reconstruct(owner, candidate => IsSurvivor(slot)
            ? Cohort.SelfMaskDigest(candidate, slot) == owner.Shares!.SelfMask
            : (key = MatchingKey(candidate, owner)) is not null);
        if (key is null)
        {
            byte[] own = Cohort.Key(secret, KeyPurpose.SelfMask, slot, slot);
            CryptographicOperations.ZeroMemory(secret);
            return [new MaskKey(own, IsAdded: true)];
        }

        using (key)
        {
            CryptographicOperations.ZeroMemory(secret);
            int[] masked = [.. _graph!.NeighboursOf(slot).Where(IsSurvivor)];
            byte[][] agreements = key.Agree([.. masked.Select(neighbour => Participants[neighbour].Keys.MaskKey)]);
            return [.. masked.Zip(agreements, (neighbour, agreement) => new MaskKey(Cohort.PairKey(agreement, slot, neighbour), IsAdded: neighbour < slot))];
        }
    }

    /// <summary>
    /// Reconstructs a secret and verifies it against its owner's commitment. On a mismatch it tries other subsets of the
    /// shares, at most one per share, so that a single invalid share does not fail the round.
    /// </summary>
    private byte[] Reconstruct(Participant owner, Func<byte[], bool> isRight)
    {
        List<SecretShare> shares = owner.Revealed;
        int threshold = Setting.Threshold;
        SecAggRule.TooFew.Require(
            shares.Count >= threshold, $"Only {shares.Count} shares of the secret of slot {owner.Keys.Slot} were revealed; "
                + $"{threshold} are needed. The attempt was aborted.");
        var secret = new byte[SecretSharing.SecretLength];
        for (int shift = 0; shift < shares.Count; shift++)
        {
            SecretSharing.Combine(
                [.. Enumerable.Range(shift, threshold).Select(index => shares[index % shares.Count])], threshold, secret);
            if (isRight(secret))
            {
                return secret;
            }
        }

        throw new SecAggException(
            SecAggRule.BadShare, $"The revealed shares of slot {owner.Keys.Slot} do not reconstruct the committed secret, so "
                + "some shares are invalid. The attempt was aborted.");
    }

    private static AgreementKey? MatchingKey(ReadOnlySpan<byte> secret, Participant owner)
    {
        AgreementKey? key = AgreementKey.FromSecret(secret);
        if (key is not null && !key.Point.Bytes.SequenceEqual(owner.Keys.MaskKey.Bytes))
        {
            key.Dispose();
            return null;
        }

        return key;
    }

    /// <summary>
    /// Removes all masks in parallel. Each task owns one range of the sum, so threads need no copy of the model.
    /// </summary>
    private void RemoveMasks(MaskKey[] masks, IRangeRunner runner)
    {
        int chunks = (_sum.Length + MaskStream.ChunkValues - 1) / MaskStream.ChunkValues;
        int perPart = Math.Clamp(chunks / (runner.Width * PartsPerThread), 1, ChunksPerPartMax);
        runner.Run((chunks + perPart - 1) / perPart, part =>
        {
            int begin = part * perPart * MaskStream.ChunkValues;
            Span<byte> stretch =
                MemoryMarshal.AsBytes(_sum.AsSpan(begin, Math.Min(perPart * MaskStream.ChunkValues, _sum.Length - begin)));
            using var scratch = new MaskScratch(stretch.Length);
            foreach (MaskKey mask in masks)
            {
                using var stream = new MaskStream(mask.Key, scratch);
                stream.Apply(stretch, (long)part * perPart, Setting.Encoding.RingBits, isSubtracted: mask.IsAdded);
            }
        });
    }

    /// <summary>A mask that must be removed from the sum.</summary>
    private readonly record struct MaskKey(byte[] Key, bool IsAdded);
}
