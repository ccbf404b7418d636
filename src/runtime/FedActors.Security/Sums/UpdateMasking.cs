using System.Security.Cryptography;

namespace FedActors.Security.Sums;

/// <summary>
/// Encodes an update, adds the site's share of the noise, and masks or encrypts the result.
/// </summary>
internal sealed record UpdateMasking(
    LocalUpdate.Ready Update, long Weight, CohortClient Client, ShareInbox Inbox, MaskedTask Task, ISecretRandomness Secrets)
    : MaskingOrder(Update, Weight)
{
    /// <summary>The metrics that travel under the masks.</summary>
    public IReadOnlyList<NamedMetric>? Metrics => Task.Setting.MetricSlots > 0 ? Update.Note.Metrics : null;

    /// <inheritdoc cref="UpdateNote.InputTag"/>
    public byte[]? Tag { get; init; }

    /// <returns>
    /// The masked or encrypted update, with its bytes stored in a float array, or null if the client refuses to send it. The
    /// update's metadata omits metric values, which would otherwise leave the site unmasked.
    /// </returns>
    public override LocalUpdate.Ready? Run(out string? refusal)
    {
        SecAggSetting setting = Task.Setting;
        long length = Update.Note.Region is null ? setting.Dimension : RegionBody.LengthFor(setting.Dimension);
        if (Update.Values.Length != length)
        {
            throw new ArgumentException($"The update has {Update.Values.Length} values; the masked vector has room for {length} "
                + "values.");
        }

        float[] ring = LargeVectors.AllocateUninitialized(setting.RingValues), body = setting.IsMasked
            ? ring
            : new float[setting.BodyValues];
        Span<byte> digits = setting.Encoding.BytesOf(ring, setting.CountsClip ? 1 : 0, setting.MetricElements);
        setting.Encoding.Write(MetricDigits.Write(Metrics, setting.MetricSlots), digits);
        if (setting.Layout is null)
        {
            Encode(setting, ring);
        }

        if (Task.CountDeviation is { } ofCount)
        {
            Span<long> bit = [Update.Note.WithinClip == true ? NoiseShare.CountUnits / 2 : -NoiseShare.CountUnits / 2];
            NoiseShare.Draw(Task.Noise, ofCount, Secrets)(bit);
            setting.Encoding.Write(bit, setting.Encoding.BytesOf(ring, 0, 1));
        }

        refusal = null;
        Sha256Digest? digest = null;
        try
        {
            if (Client is SecAggClient masking)
            {
                digest = Mask(masking, ring);
            }
            else
            {
                Pack(ring, packed: null);
                Client.Hide(Inbox, MemoryMarshal.AsBytes(ring.AsSpan()), MemoryMarshal.AsBytes(body.AsSpan()));
            }
        }
        catch (SecAggException refused)
        {
            refusal = refused.Message;
            return null;
        }

        var note = new UpdateNote(digest ?? Sha256Digest.Of(body), Update.Note.Examples, Update.Note.Steps, null, null, null)
        {
            Region = Update.Note.Region, Metrics = MetricDigits.NamesOf(Metrics), HasMetricProblem = Update.Note.HasMetricProblem,
            InputTag = Tag, Limit = Update.Note.Limit, IsAdaptive = Update.Note.IsAdaptive,
            Check = Update.Note.Check is { IsFaulty: true } ? new UpdateCheck { IsFaulty = true } : null,
        };
        return new LocalUpdate.Ready(body, note) { IsHidden = true, HiddenMetrics = Metrics };
    }

    /// <summary>Masks and hashes each chunk as soon as it is packed, and then lets the upload read it.</summary>
    private Sha256Digest Mask(SecAggClient client, float[] ring)
    {
        using SiteMasks masks = client.OpenMasks(Inbox);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        int masked = 0;
        Growing?.Words = ring;
        Pack(ring, words => MaskUpTo(words / MaskStream.ChunkValues * MaskStream.ChunkValues));
        MaskUpTo(ring.Length);
        return new Sha256Digest(hash.GetHashAndReset());

        void MaskUpTo(int end)
        {
            while (masked < end)
            {
                Span<byte> chunk = masks.Apply(ring, masked);
                hash.AppendData(chunk);
                masked += chunk.Length / sizeof(float);
                Growing?.Masked.Raise(masked);
            }
        }
    }

    /// <summary>The rounding follows from the unmasked update's digest, which is reproducible but stays at the site.</summary>
    private void Pack(float[] ring, Action<int>? packed)
    {
        if (Task.Setting.Layout is null)
        {
            return;
        }

        int first = Task.Setting.MetricElements;
        Span<int> words = MemoryMarshal.Cast<float, int>(ring.AsSpan(first));
        words[^1] = (int)Math.Clamp(Weight, 1, Task.Setting.Encoding.WeightMax);
        int slot = Task.Setting.GetRoundingSlot(Client.Slot);
        byte[] secret = System.Text.Encoding.ASCII.GetBytes($"rounding {Update.Note.Body} {slot}");
        RingPacker.Pack(Task.Setting, Update.Values, words[^1], secret, words, count => packed?.Invoke(first + count));
    }

    /// <summary>Writes the update and its weight to the end of the vector, in pieces.</summary>
    private void Encode(SecAggSetting setting, float[] ring)
    {
        RingEncoding encoding = setting.Encoding;
        RingNoise? noise = Task.NoiseDeviation is { } deviation ? NoiseShare.Draw(Task.Noise, deviation, Secrets) : null;
        for (int at = 0, first = setting.Elements - setting.Dimension - 1; at < setting.Dimension; at += LargeVectors.PieceValues)
        {
            // Encoding appends the weight to each piece; the next piece overwrites that weight.
            int count = Math.Min(LargeVectors.PieceValues, setting.Dimension - at);
            Span<byte> piece = encoding.BytesOf(ring, first + at, count + 1);
            if (Update.Note.Region is { } share)
            {
                // A region's sum is already in ring units.
                encoding.Write(RegionBody.RingOf(Update.Values).Slice(at, count), piece);
                encoding.Write([share.Weight], piece[^encoding.ElementLength..]);
            }
            else
            {
                encoding.Encode(
                    Update.Values.AsSpan(at, count), Math.Clamp(Weight, 1, encoding.WeightMax), piece, rounding: null, noise);
            }
        }
    }
}
