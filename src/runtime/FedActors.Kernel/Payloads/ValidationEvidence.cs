namespace FedActors.Core.Payloads;

/// <summary>The models that an automatic run may export, and what its sites have said of them.</summary>
/// <param name="Finalists">The best model of each of a few cohorts, oldest first.</param>
/// <param name="Latest">The scores of the last accepted model. Every finalist has a score from the same sites.</param>
internal sealed record ValidationEvidence(IReadOnlyList<Finalist> Finalists, IReadOnlyList<ValidationScore> Latest)
{
    public static ValidationEvidence None { get; } = new([], []);

    /// <summary>The round of the finalist that has beaten the others; null if there are no finalists.</summary>
    public int? WinnerRound { get; init; }

    /// <summary>How far recent steps have moved the logarithm of a loss that is summed over sites; null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? Swing { get; init; }

    [JsonIgnore]
    public Finalist? Winner => Finalists.FirstOrDefault(finalist => finalist.Round == WinnerRound);

    /// <summary>Returns the finalist that is the given round's next model, or null if that round takes its own step.</summary>
    public Finalist? FindRecalledIn(int round) => Finalists.FirstOrDefault(finalist => finalist.RecalledIn == round);
}

/// <param name="Round">The round that produced the model.</param>
internal sealed record Finalist(int Round, Sha256Digest Model, IReadOnlyList<ValidationScore> Scores)
{
    /// <summary>Whether it was trained without a class that the sites could not preserve.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ForgetsClass { get; init; }

    /// <summary>Whether the loss has since risen clearly above its own.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PrecedesOverfitting { get; init; }

    /// <summary>The comparison that made its scores those with the sites' own statistics; null if they are not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StatisticsLosses? Statistics { get; init; }

    /// <summary>Whether its last layer was fitted to the sites' sums.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsFitted { get; init; }

    /// <summary>The last round after which the run returned to it, so that new sites could score it; null if none.</summary>
    public int? RecalledIn { get; init; }

    [JsonIgnore]
    public IEnumerable<ValidationScore> Measured => Scores.Where(score => !score.IsStandIn);

    /// <summary>The sites that have scored the model itself.</summary>
    [JsonIgnore]
    public IEnumerable<int> Cohort => Measured.SelectMany(score => score.Sites).Distinct().Order();

    public ValidationScore? FindScore(IEnumerable<int> sites) => Scores.FirstOrDefault(score => score.Sites.SequenceEqual(sites));
}

/// <summary>One model's weighted validation loss at one site, or at several whose sum cannot be taken apart.</summary>
internal sealed record ValidationScore(IReadOnlyList<int> Sites, double Total, double Weight)
{
    /// <summary>Whether these sites have not seen the model, so that the first one that they saw stands for it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStandIn { get; init; }

    public static double Pool(IEnumerable<ValidationScore> scores)
    {
        ValidationScore[] all = [.. scores];
        return all.Sum(score => score.Total) / all.Sum(score => score.Weight);
    }
}
