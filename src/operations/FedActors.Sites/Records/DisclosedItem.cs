namespace FedActors.Sites.Records;

/// <summary>One entry of the <see cref="DisclosureList"/>.</summary>
/// <param name="Text">A phrase without a semicolon, because requests separate their lines by one.</param>
internal sealed record DisclosedItem(SendingRuns Runs, MaskEffect Masks, string Text)
{
    /// <summary>Further sentences for the manual, in Markdown.</summary>
    public string? Remark { get; init; }

    public string Describe(bool isMasked) => (Masks, isMasked) switch
    {
        (MaskEffect.Hidden, true) => $"{Text}, masked",
        (MaskEffect.OwnSlot, true) => $"{Text}, not hidden by masks",
        _ => Text,
    };
}

/// <summary>What a run's masks do for a disclosed value.</summary>
internal enum MaskEffect
{
    /// <summary>The value is sent beside the sums.</summary>
    None,

    /// <summary>The value is added to those of the other sites.</summary>
    Hidden,

    /// <summary>The value is part of a masked sum, but no other site adds to it.</summary>
    OwnSlot,
}
