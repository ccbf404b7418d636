namespace FedActors.Security.Sums;

/// <summary>
/// Encodes an update, adds the site's share of the noise, and masks or encrypts the result. Masking takes one pass over the
/// update for each neighbour.
/// </summary>
internal sealed record UpdateMasking(
    LocalUpdate.Ready Update, long Weight, CohortClient Client, ShareInbox Inbox, MaskedTask Task, ISecretRandomness Secrets)
    : MaskingOrder(Update, Weight)
{
    /// <returns>
    /// The masked or encrypted update, with its bytes stored in a float array, or null if the client refuses to send it. The
    /// update's metadata omits metric values, which would otherwise leave the site unmasked.
    /// </returns>
    public override LocalUpdate.Ready? Run(out string? refusal)
    {
        SecAggSetting setting = Task.Setting;
        float[] ring = LargeVectors.AllocateUninitialized(setting.RingValues), body = setting.IsMasked
            ? ring
            : new float[setting.BodyValues];
        IReadOnlyList<NamedMetric>? metrics = setting.MetricSlots > 0 ? Update.Note.Metrics : null;
        Span<byte> digits = setting.Encoding.BytesOf(ring, setting.CountsClip ? 1 : 0, setting.MetricElements);
        setting.Encoding.Write(MetricDigits.Write(metrics, setting.MetricSlots), digits);
        Encode(setting, ring);
        if (Task.CountDeviation is { } ofCount)
        {
            Span<long> bit = [Update.Note.WithinClip == true ? NoiseShare.CountUnits / 2 : -NoiseShare.CountUnits / 2];
            NoiseShare.Draw(Task.Noise, ofCount, Secrets)(bit);
            setting.Encoding.Write(bit, setting.Encoding.BytesOf(ring, 0, 1));
        }

        refusal = null;
        try
        {
            if (Client is SecAggClient masking)
            {
                masking.Hide(Inbox, ring);
            }
            else
            {
                Client.Hide(Inbox, MemoryMarshal.AsBytes(ring.AsSpan()), MemoryMarshal.AsBytes(body.AsSpan()));
            }
        }
        catch (SecAggException refused)
        {
            refusal = refused.Message;
            return null;
        }

        var note = new UpdateNote(Sha256Digest.Of(body), Update.Note.Examples, Update.Note.Steps, null, null, null)
        {
            Region = Update.Note.Region, Metrics = MetricDigits.NamesOf(metrics), HasMetricProblem = Update.Note.HasMetricProblem,
        };
        return new LocalUpdate.Ready(body, note) { IsHidden = true, HiddenMetrics = metrics };
    }

    /// <summary>The rounding follows from the unmasked update's digest, which is reproducible but stays at the site.</summary>
    private void Pack(SecAggSetting setting, Span<int> words)
    {
        words[^1] = (int)Math.Clamp(Weight, 1, setting.Encoding.WeightMax);
        byte[] secret = System.Text.Encoding.ASCII.GetBytes($"rounding {Update.Note.Body} {Client.Slot}");
        RingPacker.Pack(setting, Update.Values, words[^1], secret, words);
    }

    /// <summary>Writes the update and its weight to the end of the vector, in pieces.</summary>
    private void Encode(SecAggSetting setting, float[] ring)
    {
        RingEncoding encoding = setting.Encoding;
        long length = Update.Note.Region is null ? setting.Dimension : RegionBody.LengthFor(setting.Dimension);
        if (Update.Values.Length != length)
        {
            throw new ArgumentException($"The update has {Update.Values.Length} values; the masked vector has room for {length} "
                + "values.");
        }

        if (setting.Layout is not null)
        {
            Pack(setting, MemoryMarshal.Cast<float, int>(ring.AsSpan(setting.MetricElements)));
            return;
        }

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
