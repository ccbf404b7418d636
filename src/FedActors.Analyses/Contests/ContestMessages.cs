using FedActors.Analyses.Additive;
using FedActors.Analyses.AutoModels;
using FedActors.Analyses.Binning;
using FedActors.Analyses.Boosting;
using FedActors.Analyses.Features;

namespace FedActors.Analyses.Contests;

/// <summary>The steps of a contest, in their order.</summary>
internal enum ContestStage
{
    Survey,
    Census,
    Edges,
    Products,
    Penalties,
    LinearRefit,
    TreeRace,
    Comparison,
    TreeRefit,
    Done,
}

/// <summary>The seed node's state. Its strings are keys in the study's <see cref="PageStore"/>.</summary>
/// <param name="Step">The number of completed rounds.</param>
internal sealed record ContestState(ContestStage Stage, int Step)
{
    public SiteSurvey? Survey { get; init; }

    /// <summary>The key of the feature plan, which gains its pooled constants in the first stages.</summary>
    public string? Plan { get; init; }

    public LabelCensus? Labels { get; init; }

    /// <summary>The folds of validation rows; empty if no site may score any.</summary>
    public FoldTrial[]? Folds { get; init; }

    public EdgeSearch[]? Searches { get; init; }

    /// <summary>The key of each feature's bin edges.</summary>
    public string? Edges { get; init; }

    /// <summary>The key of the <see cref="CrossProducts"/>.</summary>
    public string? Products { get; init; }

    public PenaltyPath[]? Paths { get; init; }

    /// <summary>The keys of the best linear model's weights: one for each fold.</summary>
    public string[]? FoldWeights { get; init; }

    /// <summary>The key of the best linear model's weights after a fit to all training rows.</summary>
    public string? Weights { get; init; }

    /// <summary>The link of the best linear model, which the trees use too.</summary>
    public Link Link { get; init; }

    public TreeEntry[]? Trees { get; init; }

    /// <summary>The candidates that have been scored on the validation rows, the simplest first.</summary>
    public Candidate[]? Candidates { get; init; }

    public Candidate? Winner { get; init; }

    /// <summary>The key of the winner's <see cref="PlannedModel"/>, once it has learnt from all training rows.</summary>
    public string? Model { get; init; }

    [JsonIgnore]
    public long ValidationRows => Folds!.Sum(fold => fold.Rows);

    public ContestState EndStage() => this with { Stage = Stage + 1 };
}

/// <summary>The fits of one form of linear model, under ever weaker penalties.</summary>
/// <param name="Fits">One for each fold, or one for all training rows.</param>
internal sealed record PenaltyPath(Link Link, bool HasSplines, double Strength, Descent[] Fits)
{
    /// <summary>The result under the best penalty so far.</summary>
    public Candidate? Best { get; init; }

    public float[][]? BestWeights { get; init; }
}

/// <summary>One kind of trees, for each fold or for all training rows.</summary>
/// <param name="IsStacked">Whether the trees start from the linear model's margins.</param>
/// <param name="Count">The number of iterations with the lowest validation loss so far, or the number to grow.</param>
internal sealed record TreeEntry(bool IsStacked, FoldTrial[] Trials, int Count)
{
    /// <summary>The validation loss after <see cref="Count"/> iterations; null before the first score.</summary>
    public double? Loss { get; init; }

    /// <summary>Null while the trees grow.</summary>
    public GrowthEnd? End { get; init; }
}

internal sealed record ContestQuery(ContestStage Stage)
{
    /// <summary>The feature plan as JSON. A query for trees has it only if a site may lack it.</summary>
    public byte[]? Plan { get; init; }

    public EdgeQuery[]? Edges { get; init; }

    /// <inheritdoc cref="CrossProducts.Dense"/>
    public int Dense { get; init; }

    public FoldModel[]? Models { get; init; }

    /// <summary>The number of training rows at all sites, from which the trees' settings follow.</summary>
    public long Rows { get; init; }

    public GrowthQuery[]? Trees { get; init; }
}

/// <param name="Fold">The fold of validation rows that the model has not seen, or <see cref="ContestRows.NoFold"/>.</param>
internal sealed record FoldModel(int Fold, PlannedModel Model);

internal sealed record GrowthQuery(bool IsStacked, int Fold, LevelQuery Level)
{
    /// <summary>The margins from which the trees start. It comes with <see cref="LevelQuery.Setup"/>.</summary>
    public PlannedModel? Start { get; init; }
}

[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, Converters = [typeof(PackedFloats)],
    NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals)]
[JsonSerializable(typeof(ContestState))]
[JsonSerializable(typeof(ContestQuery))]
[JsonSerializable(typeof(AutoTrainingState))]
[JsonSerializable(typeof(AutoTrainingQuery))]
[JsonSerializable(typeof(CrossProducts))]
[JsonSerializable(typeof(FeaturePlan))]
internal sealed partial class ContestJson : JsonSerializerContext;
