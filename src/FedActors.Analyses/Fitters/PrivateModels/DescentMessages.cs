using FedActors.Analyses.Features;
using FedActors.Analyses.PrivateMethods;

namespace FedActors.Analyses.Fitters.PrivateModels;

internal enum DescentStage { Moments, Gradient, Test, Done, Review }

/// <summary>A query of <see cref="NoisyDescent"/>. The first one has only its stage.</summary>
internal sealed record DescentQuery(DescentStage Stage)
{
    public DescentRecipe? Recipe { get; init; }

    public InputScaling? Scaling { get; init; }

    /// <summary>The margins of the best constant prediction.</summary>
    public double[]? Constant { get; init; }

    [JsonConverter(typeof(PackedFloats)), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public float[]? Parameters { get; init; }

    /// <summary>The norm to which each row's gradient is clipped.</summary>
    public double Clip { get; init; }

    /// <summary>If set, <see cref="Clip"/> bounds the gradient per unit of error, and this bounds the error.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? ErrorMax { get; init; }

    /// <summary>
    /// If set, the vote on <see cref="Clip"/> adds up to zero when this share of the rows is unclipped, however many answer. The
    /// plain vote has less noise, but needs their number.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? VoteCentre { get; init; }

    /// <summary>See <see cref="ClassOffsets"/>; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double[]? Offsets { get; init; }

    /// <inheritdoc cref="ReviewState.Reserved"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double Reserved { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ReviewQuery? Review { get; init; }
}

/// <param name="Step">The number of finished steps.</param>
/// <param name="Rows">The noisy number of people who train.</param>
internal sealed record DescentState(
    DescentQuery Query, int Step = 0, double Rows = 0, AdamState? Adam = null, NoisySums? Test = null) : NoisyFitState;

[JsonSerializable(typeof(DescentState))]
internal sealed partial class DescentJson : JsonSerializerContext;
