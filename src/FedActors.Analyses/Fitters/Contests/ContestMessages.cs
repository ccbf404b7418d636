using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Contests.Legacy;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Pooling;
using FedActors.Analyses.Pooling.Binning;
using FedActors.Analyses.SavedModels.AutoModels;

namespace FedActors.Analyses.Fitters.Contests;

internal sealed record ContestQuery(ContestStage Stage)
{
    /// <summary>The feature plan as JSON. A query for trees has it only if a site may lack it.</summary>
    public byte[]? Plan { get; init; }

    /// <summary>The range that caps the labels. It comes with the plan, except for test scores, which use true labels.</summary>
    public NumberRange? LabelRange { get; init; }

    /// <summary>For each feature, the result of <see cref="ScarceSlots.ChooseMove"/>. It comes with the plan.</summary>
    public int[][]? SlotMoves { get; init; }

    public EdgeQuery[]? Edges { get; init; }

    /// <inheritdoc cref="CountPacking.Bits"/>
    public int CountBits { get; init; }

    /// <inheritdoc cref="CrossProducts.Dense"/>
    public int Dense { get; init; }

    public FoldModel[]? Models { get; init; }

    /// <summary>Asks for averages of each fold's last two models as well. Each number is the weight of the first one.</summary>
    public double[]? Blends { get; init; }

    /// <summary>The sites of an earlier sum that are still present, with their earlier strides.</summary>
    public Attendee[]? Stayers { get; init; }

    /// <summary>The number of training rows at all sites, from which the trees' settings follow.</summary>
    public long Rows { get; init; }

    public GrowthQuery[]? Trees { get; init; }
}

/// <param name="Fold">The fold of validation rows that the model has not seen, or <see cref="ContestRows.NoFold"/>.</param>
internal sealed record FoldModel(int Fold, PlannedModel Model)
{
    /// <summary>The form of a linear model's gradient; null for one value for each weight.</summary>
    public GradientPacking? Packing { get; init; }
}

internal sealed record GrowthQuery(bool IsStacked, int Fold, LevelQuery Level)
{
    /// <summary>The margins from which the trees start. It comes with <see cref="LevelQuery.Setup"/>.</summary>
    public PlannedModel? Start { get; init; }
}

[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    Converters = [typeof(PackedFloats), typeof(FlatCheckpoint.Converter)],
    NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals)]
[JsonSerializable(typeof(ContestState))]
[JsonSerializable(typeof(FlatCheckpoint))]
[JsonSerializable(typeof(ContestQuery))]
[JsonSerializable(typeof(AutoTrainingState))]
[JsonSerializable(typeof(AutoTrainingQuery))]
[JsonSerializable(typeof(CrossProducts))]
[JsonSerializable(typeof(FeaturePlan))]
[JsonSerializable(typeof(long[][]))]
internal sealed partial class ContestJson : JsonSerializerContext;
