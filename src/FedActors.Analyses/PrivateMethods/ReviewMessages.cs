namespace FedActors.Analyses.PrivateMethods;

/// <summary>Queries carry these numbers.</summary>
internal enum ReviewStage { Mean, Clamping, Sites, Ranks, Score }

internal sealed record ReviewStep(ReviewStage Stage, double Share)
{
    [JsonIgnore]
    public AskedPeople People => Stage is ReviewStage.Ranks or ReviewStage.Score ? AskedPeople.Test : AskedPeople.Training;
}

/// <summary>What the sites need to answer the next query of a <see cref="NoisyReview"/>.</summary>
/// <param name="Steps">The remaining queries.</param>
/// <param name="Constant">See <see cref="LabelBalance"/>.</param>
/// <param name="Shifts">What to add to each of the model's margins.</param>
internal sealed record ReviewQuery(ReviewStep[] Steps, double[] Constant, double[] Shifts, MarginRanks? Ranks = null)
{
    /// <summary>See <see cref="ClassOffsets"/>; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double[]? Offsets { get; init; }
}

/// <param name="People">The noisy number of people who train.</param>
/// <param name="Answers">The totals so far. They stay at the seed node.</param>
internal sealed record ReviewState(ReviewQuery Query, double People, Dictionary<ReviewStage, NoisySums> Answers)
{
    /// <summary>The part of the mean's correction that is withheld, because it speaks for only some of the people.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double Withheld { get; init; }

    [JsonIgnore]
    public bool IsDone => Query.Steps is [];

    /// <summary>The part of the training people's budget that the remaining queries need.</summary>
    [JsonIgnore]
    public double Reserved => Query.Steps.Where(step => step.People == AskedPeople.Training).Sum(step => step.Share);
}

/// <param name="Values">The row's value in each of the study's columns.</param>
/// <param name="Label">The class, or the number before any clamping.</param>
/// <param name="Margins">The model's outputs, which for a number are in the label's unit.</param>
internal readonly record struct PredictedRow(ReadOnlyMemory<double> Values, double Label, double[] Margins);
