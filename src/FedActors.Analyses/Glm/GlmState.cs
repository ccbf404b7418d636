using FedActors.Analyses.Formulas;

namespace FedActors.Analyses.Glm;

internal enum GlmStage
{
    Census,

    /// <summary>Least squares on the starting means. It also finds collinear columns.</summary>
    Start,

    Newton,

    /// <summary>The middle of the sandwich estimator.</summary>
    Robust,

    Done,
}

/// <param name="Coefficients">Where to evaluate the model, in the basis.</param>
/// <param name="NullIntercept">Where to evaluate the model without terms; null once that has converged.</param>
internal sealed record GlmQuery(
    GlmStage Stage, Coding? Coding = null, Basis? Basis = null, double[]? Coefficients = null, double? NullIntercept = null);

/// <summary>What the seed keeps between rounds. Vectors and packed matrices are in <see cref="Basis"/>.</summary>
internal sealed record GlmState(GlmStage Stage)
{
    public Census? Census { get; init; }

    public Basis? Basis { get; init; }

    /// <summary>The collinear columns.</summary>
    public bool[]? Dropped { get; init; }

    /// <summary>The diagonal of the first information matrix, which is that of the centred design.</summary>
    public double[]? Squares { get; init; }

    /// <summary>The information at the starting means. Unlike later ones, it gives weight to every row.</summary>
    public double[]? StartInformation { get; init; }

    public double[]? Coefficients { get; init; }

    /// <summary>The point that the step to <see cref="Coefficients"/> began at; null before the first step.</summary>
    public GlmPoint? Previous { get; init; }

    public NullModel? Null { get; init; }

    public double SaturatedLogLikelihood { get; init; }

    public int Iterations { get; init; }

    public GlmFit? Fit { get; init; }
}

/// <param name="Objective">The deviance plus the penalty.</param>
/// <param name="Decrement">The score times the step: how much a Newton step is expected to lower the objective.</param>
internal sealed record GlmPoint(double[] Coefficients, double Objective, double Decrement);

/// <summary>The model with only the intercept and the offset, which is fitted in the same rounds.</summary>
internal sealed record NullModel(double Intercept, double Deviance = 0, bool HasConverged = false);

/// <param name="Information">With the penalty.</param>
/// <param name="Divergence">The direction in which the coefficients grow without bound; null if they have converged.</param>
internal sealed record GlmFit(double Deviance, double Pearson, double[] Information, double[]? Divergence)
{
    /// <summary>The cross products of the rows' scores; null unless errors are robust.</summary>
    public double[]? Meat { get; init; }
}

/// <param name="Coefficients">Of the centred columns; 0 for a collinear one.</param>
internal sealed record GlmModel(Coding Coding, double[] Coefficients);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(GlmState))]
[JsonSerializable(typeof(GlmQuery))]
[JsonSerializable(typeof(GlmModel))]
internal sealed partial class GlmJson : JsonSerializerContext;
