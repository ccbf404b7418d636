namespace FedActors.Core.Records;

/// <summary>How a round's values travelled, in a run that chooses this by itself. The next round is planned from it.</summary>
/// <param name="UploadBits">The mean bits for a value of an update.</param>
/// <param name="DownloadBits">The bits for a value of the change that leads to the next model; 32 if it travels whole.</param>
internal sealed record RoundEncoding(double UploadBits, int DownloadBits)
{
    /// <summary>The choice of automatic compression for the next round's updates, unless they are masked.</summary>
    public int? NextUploadBits { get; init; }

    public double ExpectedUploadBits => NextUploadBits ?? UploadBits;

    /// <summary>The kind of ring that the masks used.</summary>
    public RingKind? Ring { get; init; }

    /// <summary>The spread of the mean update in each part of the ring that can be narrow.</summary>
    public IReadOnlyList<SumSpread>? Spreads { get; init; }
}

internal enum RingKind
{
    /// <summary>32 bits and a clipping norm, as regions need.</summary>
    Fixed,

    /// <summary>No earlier sum gave a scale, or the model is small.</summary>
    Wide,
    Narrow,

    /// <summary>Wide, after the same sites' narrow sum had wrapped.</summary>
    Repeated,
}

/// <param name="Rms">The root mean square of the values.</param>
/// <param name="Peak">The same for the widest block. In a record, it also allows for earlier rounds and for a jump.</param>
internal sealed record SumSpread(float Rms, float Peak);
