namespace FedActors.Reports.Views;

/// <summary>The sites and rows behind a run's exported model, or behind its estimates.</summary>
/// <param name="Sites">The number of sites, including those behind regions.</param>
/// <param name="Names">The sites or regions; empty if there are more than <see cref="CentresSummary.RowsMax"/>.</param>
/// <param name="Rows">A study's analysed rows, test rows included; null if they are withheld, and for a network.</param>
/// <param name="TrainingRows">The rows that the model was fitted to; null if they are unknown, and for estimates.</param>
internal sealed record ModelBasis(int Sites, IReadOnlyList<string> Names, long? Rows, long? TrainingRows)
{
    /// <summary>The sites that took part in every round of the training; null if the rounds do not ask every site.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelBasis? Throughout { get; init; }

    /// <summary>Returns null before the first round, and if privacy hides which sites were selected.</summary>
    public static ModelBasis? Find(ModelFacts model)
    {
        ModelEvidence evidence = model.Evidence;
        if (evidence is not { Last: not null, Run.Privacy: null } || model.ReadCounted() is not { } counted)
        {
            return null;
        }

        ModelBasis all = AddUp(counted.ListUpTo(evidence.ExportedRound), evidence);
        bool asksEverySite = evidence.Run is { SelectsAll: true, Versions: null };
        return asksEverySite ? all with { Throughout = AddUp(counted.ListThroughout(evidence.ExportedRound), evidence) } : all;
    }

    /// <summary>Returns a clause such as "only 3600 rows at 4 sites took part throughout"; null if all sites did.</summary>
    public string? DescribeThroughout()
    {
        if (Throughout is not { } steady || steady.Sites == Sites)
        {
            return null;
        }

        string sites = Figures.Count(steady.Sites, "site");
        return steady switch
        {
            { Sites: 0 } => "no site took part throughout",
            { Rows: { } rows } => $"only {Figures.Count(rows, "row")} at {sites} took part throughout",
            { TrainingRows: { } rows } => $"only {Figures.Count(rows, "training row")} at {sites} took part throughout",
            _ => $"only {sites}, whose number of rows is withheld, took part throughout",
        };
    }

    private static ModelBasis AddUp(AcceptedUpdate[] updates, ModelEvidence evidence) => new(
        updates.Sum(update => update.Centres ?? 1),
        updates.Length > CentresSummary.RowsMax ? [] : [.. updates.Select(update => evidence.NameSite(update.Client.Value))],
        Rows: null,
        updates.All(update => update.Examples > 0) ? updates.Sum(update => update.Examples) : null);
}
