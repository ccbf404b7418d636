namespace FedActors.Analyses.Results;

/// <summary>What the sites have found when they applied a new and an earlier model to the same rows.</summary>
/// <param name="Measure">The name of the loss.</param>
/// <param name="Fitting">The number of sites whose outcomes the earlier model still predicts.</param>
/// <param name="Changed">The number of sites whose rows it no longer fits, while the new model has adapted to them.</param>
/// <param name="Reversed">The number of those at which it predicts the opposite of the outcomes.</param>
/// <param name="ChangedSites">Those of the changed sites that disclose figures under their names.</param>
internal sealed record ModelComparison(
    string Measure, long Fitting, long Changed, long Reversed, IReadOnlyList<string> ChangedSites)
{
    /// <summary>Null if too few sites have rows for a sum.</summary>
    public PairedLosses? Losses { get; init; }
}
