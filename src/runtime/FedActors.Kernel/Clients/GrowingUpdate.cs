namespace FedActors.Core.Clients;

/// <summary>A masked update whose beginning can be uploaded while a work thread still encodes and masks the rest.</summary>
internal sealed class GrowingUpdate
{
    /// <summary>A shorter update is masked too quickly to gain from that.</summary>
    public const int WordsMin = 1 << 15;

    public long Bytes { get; init; }

    /// <inheritdoc cref="LocalUpdate.Ready.HiddenMetrics"/>
    public IReadOnlyList<NamedMetric>? Metrics { get; init; }

    /// <summary>The ring's words, as the bits of floats. It is set before <see cref="Masked"/> first rises.</summary>
    public float[] Words { get; set; } = [];

    /// <summary>The number of leading words that are masked. Later ones may hold the plain update, and must not be read.</summary>
    public Watermark Masked { get; } = new();
}
