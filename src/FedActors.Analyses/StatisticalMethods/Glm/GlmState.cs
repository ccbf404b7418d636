using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Glm;

internal enum GlmStage
{
    Census,

    /// <summary>Computes a least-squares fit at the starting means, and finds collinear columns.</summary>
    Start,

    Newton,

    /// <summary>Computes the middle matrix (the "meat") of the sandwich variance estimator.</summary>
    Robust,

    Done,
}

/// <param name="Coefficients">The coefficients at which to evaluate the model, expressed in the basis.</param>
/// <param name="NullIntercept">
/// The intercept at which to evaluate the null (intercept-only) model, or null once that model has converged.
/// </param>
internal sealed record GlmQuery(
    GlmStage Stage, Coding? Coding = null, Basis? Basis = null, double[]? Coefficients = null, double? NullIntercept = null);

/// <summary>The seed node's state between rounds. Vectors and packed matrices are expressed in <see cref="Basis"/>.</summary>
internal sealed record GlmState(GlmStage Stage)
{
    public Census? Census { get; init; }

    public Basis? Basis { get; init; }

    /// <summary>For each column, whether it was dropped because it is collinear with earlier columns.</summary>
    public bool[]? Dropped { get; init; }

    /// <summary>The diagonal of the first information matrix, which is computed from the centred design columns.</summary>
    public double[]? Squares { get; init; }

    /// <summary>The information matrix at the starting means. Unlike later matrices, it gives weight to every row.</summary>
    public double[]? StartInformation { get; init; }

    public double[]? Coefficients { get; init; }

    /// <summary>The starting point of the step that led to <see cref="Coefficients"/>; null before the first step.</summary>
    public GlmPoint? Previous { get; init; }

    public NullModel? Null { get; init; }

    public double SaturatedLogLikelihood { get; init; }

    public int Iterations { get; init; }

    public GlmFit? Fit { get; init; }

    /// <summary>The sites at which the latest coefficients were worse than guessing; null if there are none.</summary>
    public string[]? Reversed { get; init; }
}

/// <param name="Objective">The deviance plus the penalty.</param>
/// <param name="Decrement">
/// The Newton decrement: the dot product of the score and the step, which is the expected decrease of the objective.
/// </param>
internal sealed record GlmPoint(double[] Coefficients, double Objective, double Decrement);

/// <summary>
/// The null model, which has only the intercept and the offset. It is fitted in the same rounds as the full model.
/// </summary>
internal sealed record NullModel(double Intercept, double Deviance = 0, bool HasConverged = false);

/// <param name="Information">The information matrix, including the penalty.</param>
/// <param name="Divergence">The direction in which the coefficients grow without bound; null if they have converged.</param>
internal sealed record GlmFit(double Deviance, double Pearson, double[] Information, double[]? Divergence)
{
    /// <summary>The cross products of the rows' scores; null unless the standard errors are robust.</summary>
    public double[]? Meat { get; init; }

    /// <summary>The number of rows minus the number of people.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Repeats { get; init; }

    /// <summary>Returns the factor in <see cref="Meat"/>. G clusters have G / (G - 1), as in R's sandwich::vcovCL.</summary>
    public static double ComputeFactor(long rows, long repeats) => repeats == 0 ? 1 : 1 + (1.0 / (rows - repeats - 1));
}

/// <param name="Coefficients">The coefficients of the centred columns, with 0 for a collinear column.</param>
internal sealed record GlmModel(Coding Coding, double[] Coefficients);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(GlmState))]
[JsonSerializable(typeof(GlmQuery))]
[JsonSerializable(typeof(GlmModel))]
internal sealed partial class GlmJson : JsonSerializerContext;
