namespace FedActors.Core.Training;

/// <summary>
/// Chooses the encodings of automatic compression, and records them and the masks' ring. Both directions are chosen when a
/// round closes, so that a retry or a new leader asks for the same updates.
/// </summary>
internal sealed class EncodingPolicy(RunOptions options, Func<ClientId, Capabilities?> capabilitiesOf)
{
    private const int Whole = 32;

    // On a faster link, encoding and decoding take about as long as they save.
    private const double FastBytesPerSecond = 20e6;

    // The times for an uncompressed transfer from which 8 and 4 bits are worth their rounding error.
    private const double Int8Seconds = 0.2, Int4Seconds = 0.5;

    // The last round of each site whose update can still count.
    private readonly Dictionary<ClientId, int> _selectedIn = [];

    private bool HasBuffers => options.Shape?.Buffers.Count > 0;

    /// <summary>Returns the bits a value for a link's measured speed.</summary>
    public static int BitsFor(long modelBytes, double? bytesPerSecond) =>
        modelBytes < LinkSpeed.BytesMin || bytesPerSecond is not < FastBytesPerSecond ? Whole
        : (modelBytes / bytesPerSecond) switch { >= Int4Seconds => 4, >= Int8Seconds => 8, _ => Whole };

    /// <summary>Applies the last round's choice to the updates, or takes the buffers out of a stated quantisation.</summary>
    public RoundPlan Plan(RoundPlan plan, RoundEncoding? last)
    {
        UpdateCompression? wanted = last?.NextUploadBits is { } bits and < Whole ? Of(bits)
            : RoundsBuffers(plan.Local.Compression) ? plan.Local.Compression with { ExactBuffers = true } : null;
        return wanted is { } compression && options.Versions is null && CanKeepBuffersExact(plan) && !plan.HasRegion
            ? plan.With(local => local with { Compression = compression })
            : plan;
    }

    public RoundPlan BeforeClose(RoundPlan plan) => !CanKeepBuffersExact(plan) ? plan
        : options.CompressesAutomatically ? plan with { Download = Of(Choose(plan, node => node.DownloadBytesPerSecond)) }
        : RoundsBuffers(options.Download) ? plan with { Download = options.Download with { ExactBuffers = true } }
        : plan;

    /// <summary>Returns null for a run whose settings fix the encoding.</summary>
    public RoundEncoding? Describe(RoundPlan plan, CloseResult result, RoundEncoding? last)
    {
        RingLayout? layout = plan.Masked?.Setting.Layout;
        double bits = layout is null ? plan.Local.Compression.BitsPerValue : (double)Whole * layout.Words / result.Dimension;
        return !(options.CompressesAutomatically || options.AdaptsRing) ? null
            : new RoundEncoding(Math.Round(bits, 2), (int)(plan.Download ?? options.Download).BitsPerValue)
            {
                NextUploadBits = plan.Masked is null ? ChooseForUploads(plan) : null,
                Ring = plan.Masked is null ? null : layout is null ? RingKind.Fixed
                    : plan.IsRepetition ? RingKind.Repeated : layout.IsNarrow ? RingKind.Narrow : RingKind.Wide,
                Spreads = result.Spreads is [_, ..] now && MayNarrow(plan)
                    ? RingPlanner.Remember(now, last?.Spreads, plan.IsRepetition) : null,
            };
    }

    /// <summary>Says why a round could not use the encoding that the run asks for, or returns null.</summary>
    public string? Obstacle(RoundPlan plan)
    {
        if (options.AdaptsRing && plan.Masked!.Setting.Layout is null)
        {
            string cause = plan.HasRegion ? "a region takes part" : "the model has too many tensors";
            return $"masks take 32 bits, because {cause}. Updates are clipped to a norm of {options.UpdateValueMax}, and very "
                + "small changes are lost unless you set a smaller training.clip-norm";
        }

        if (options.CompressesAutomatically && !CanKeepBuffersExact(plan)
            && Choose(plan, node => node.DownloadBytesPerSecond) < Whole)
        {
            return $"a model with buffers is not compressed, because {ExplainRoundedBuffers(plan)}";
        }

        return RoundsBuffers(plan.Local.Compression) || RoundsBuffers(plan.Download ?? options.Download)
            ? "buffers, such as BatchNorm statistics, are quantised together with the weights, because "
                + $"{ExplainRoundedBuffers(plan)}. That can ruin the model; compression.values = float16 with whole downloads "
                + "avoids it"
            : null;
    }

    /// <summary>The default masks round an update only where automatic compression would round an unmasked one.</summary>
    private bool MayNarrow(RoundPlan plan) => options.Encryption is not { FollowsQuorum: true }
        || (options.CompressesAutomatically && ChooseForUploads(plan) < Whole);

    /// <remarks>The first upload's speed is reported only after its round.</remarks>
    private int ChooseForUploads(RoundPlan plan) =>
        Choose(plan, node => node.UploadBytesPerSecond ?? node.DownloadBytesPerSecond);

    private bool RoundsBuffers(UpdateCompression compression) =>
        HasBuffers && compression is { HasLevels: true, ExactBuffers: false };

    private string ExplainRoundedBuffers(RoundPlan plan)
    {
        if (options.Privacy is not null)
        {
            return "the run has client-level privacy";
        }

        return plan.HasRegion ? "a region takes part" : "the run is asynchronous";
    }

    /// <summary>A region would round a buffer together with the weights beside it, which may be far smaller.</summary>
    /// <remarks>A private run's sample can be secret, so its encoding must not depend on the selected nodes.</remarks>
    private bool CanKeepBuffersExact(RoundPlan plan) => !HasBuffers || (options.Privacy is null && !plan.HasRegion);

    /// <summary>The slowest link decides, also that of a straggler which this round could not select.</summary>
    private int Choose(RoundPlan plan, Func<Capabilities, double?> speedOf)
    {
        foreach (PlannedSlot slot in plan.Slots)
        {
            _selectedIn[slot.Client] = plan.Round.Value;
        }

        foreach (ClientId client in _selectedIn.Keys.Where(site => _selectedIn[site] < plan.Round.Value - options.LatenessMax))
        {
            _selectedIn.Remove(client);
        }

        int bits = BitsFor(
            options.Demand?.ModelBytes ?? 0, _selectedIn.Keys.Select(capabilitiesOf).OfType<Capabilities>().Min(speedOf));

        // Errors in a strategy's shared vectors, such as control variates, are not trained away.
        return options.Shape is { } shape && SharedLayout.PartsOf(shape).Vectors > 1 ? Math.Max(8, bits) : bits;
    }

    private UpdateCompression Of(int bits) =>
        bits == Whole ? UpdateCompression.None : (bits == 8 ? ModelStep.Int8 : ModelStep.Int4) with { ExactBuffers = HasBuffers };
}
