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

    /// <summary>Applies the last round's choice to the updates.</summary>
    public RoundPlan Plan(RoundPlan plan, RoundEncoding? last) =>
        last?.NextUploadBits is { } bits and < Whole && IsUnderstood(plan) && plan.Slots.All(slot => slot.Region is null)
            ? plan.With(local => local with { Compression = Of(bits) })
            : plan;

    public RoundPlan BeforeClose(RoundPlan plan) => options.CompressesAutomatically && IsUnderstood(plan)
        ? plan with { Download = Of(Choose(plan, node => node.DownloadBytesPerSecond)) }
        : plan;

    /// <summary>Returns null for a run whose settings fix the encoding.</summary>
    public RoundEncoding? Describe(RoundPlan plan, CloseResult result, RoundEncoding? last)
    {
        RingLayout? layout = plan.Masked?.Setting.Layout;
        double bits = layout is null ? plan.Local.Compression.BitsPerValue : (double)Whole * layout.Words / result.Dimension;
        return !(options.CompressesAutomatically || options.AdaptsRing) ? null
            : new RoundEncoding(Math.Round(bits, 2), (int)(plan.Download ?? options.Download).BitsPerValue)
            {
                // The first upload's speed is reported only after its round.
                NextUploadBits = plan.Masked is not null ? null
                    : Choose(plan, node => node.UploadBytesPerSecond ?? node.DownloadBytesPerSecond),
                Ring = plan.Masked is null ? null : layout is null ? RingKind.Fixed
                    : plan.IsRepetition ? RingKind.Repeated : layout.IsNarrow ? RingKind.Narrow : RingKind.Wide,
                Spreads = result.Spreads is [_, ..] now ? RingPlanner.Remember(now, last?.Spreads, plan.IsRepetition) : null,
            };
    }

    /// <summary>Says why a round could not use the encoding that the run asks for, or returns null.</summary>
    public string? Obstacle(RoundPlan plan) => options.AdaptsRing && plan.Masked!.Setting.Layout is null
        ? $"masks take 32 bits, because {WhyFixed(plan)}. Updates are clipped to a norm of {options.UpdateValueMax}, and very "
            + "small changes are lost unless you set a smaller training.clip-norm"
        : options.CompressesAutomatically && !IsUnderstood(plan) && Choose(plan, node => node.DownloadBytesPerSecond) < Whole
            ? $"a model with buffers is not compressed, because {OlderNodes(plan)}"
            : null;

    private string WhyFixed(RoundPlan plan) => plan.Slots.Any(slot => slot.Region is not null) ? "a region takes part"
        : OlderNodes(plan) ?? "the model has too many tensors";

    private string? OlderNodes(RoundPlan plan) =>
        plan.Slots.Select(slot => slot.Client).Where(site => capabilitiesOf(site) is { AdaptsEncoding: false })
            .OrderBy(site => site.Value).ToArray() is [var first, .. var more]
            ? $"the node of {first} needs an upgrade{(more is [] ? "" : $", like {more.Length} more")}" : null;

    /// <summary>An older node would round a buffer together with the weights beside it, which may be far smaller.</summary>
    private bool IsUnderstood(RoundPlan plan) =>
        !HasBuffers || plan.Slots.All(slot => capabilitiesOf(slot.Client) is not { AdaptsEncoding: false });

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
