namespace FedActors.Reports.Views;

/// <summary>The sites and rows behind a run's exported model, or behind its estimates.</summary>
/// <param name="Sites">The number of sites, including those behind regions.</param>
/// <param name="Names">The sites or regions; empty if there are more than <see cref="CentresSummary.RowsMax"/>.</param>
/// <param name="Rows">A study's analysed rows, test rows included; null if they are withheld, and for a network.</param>
/// <param name="TrainingRows">The rows that the model was fitted to; null if they are unknown, and for estimates.</param>
internal sealed record ModelBasis(int Sites, IReadOnlyList<string> Names, long? Rows, long? TrainingRows)
{
    /// <summary>Returns null before the first round, and if privacy hides which sites were selected.</summary>
    public static ModelBasis? Find(ModelFacts model)
    {
        ModelEvidence evidence = model.Evidence;
        if (evidence is not { Last: not null, Run.Privacy: null } || model.ReadCounted() is not { } counted)
        {
            return null;
        }

        AcceptedUpdate[] updates = counted.ListUpTo(evidence.ExportedRound);
        return new ModelBasis(
            updates.Sum(update => update.Centres ?? 1),
            updates.Length > CentresSummary.RowsMax ? [] : [.. updates.Select(update => evidence.NameSite(update.Client.Value))],
            Rows: null,
            updates.All(update => update.Examples > 0) ? updates.Sum(update => update.Examples) : null);
    }
}
