using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Numerics;
using FedActors.Analyses.SavedModels.AutoModels;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>A linear model's loss and gradient on a fold's training rows, and its measure on the validation rows.</summary>
internal static class LinearSums
{
    private const string Losses = "losses", Gradient = "gradient";

    // Each row's derivative is rounded to this unit, so that the gradient is the same in any order of the rows.
    private const double Unit = 1 << 20, DerivativeMax = 1 << 14;

    public static SumLayout Layout(PlannedModel model) => new SumLayout().Exact(Losses, 2).Fixed(Gradient, model.Weights.Length);

    public static void Answer(FoldModel[] fits, ContestRows rows, SumWriter sum)
    {
        // The rows and the writer are not thread-safe, so the threads get what they need in advance.
        SparseRows design = rows.Design;
        var work = fits.Select((fit, at) => (
            fit.Model, rows.Divide(fit.Fold).Training, Validation: rows.SelectValidation(fit.Fold),
            Gradient: sum.Part($"{at}").Memory(Gradient))).ToArray();
        var losses = new (double Training, double Validation)[fits.Length];
        rows.Data.Threads.Run(fits.Length, at => losses[at] = (
            AddGradient(work[at].Model, rows, design, work[at].Training, work[at].Gradient.Span),
            Measure(work[at].Model, rows, design, work[at].Validation)));
        for (int at = 0; at < fits.Length; at++)
        {
            Span<double> values = sum.Part($"{at}").Values(Losses);
            (values[0], values[1]) = losses[at];
        }
    }

    public static LossPoint Read(float[] weights, SumReader total)
    {
        double[] losses = total.Values(Losses);
        float[] gradient = Array.ConvertAll(total.Integers(Gradient), sum => (float)(sum / Unit / SparseRows.One));
        return new LossPoint(weights, losses[0], gradient, losses[1]);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static double AddGradient(
        PlannedModel model, ContestRows rows, SparseRows design, int[] training, Span<long> gradient)
    {
        var loss = new ModelLoss(rows.Basis.Plan.Label, model.Link);
        double[] margins = new double[model.BaseMargins.Length];
        double[]? levels = rows.Planned.Levels;
        OrderlessSum sum = default;
        foreach (int row in training)
        {
            ComputeMargins(model, design, row, levels, margins);
            sum.Add(loss.Differentiate(margins, rows.Labels[row]));
            for (int output = 0; output < margins.Length; output++)
            {
                long factor = (long)Math.Round(Unit * Math.Clamp(margins[output], -DerivativeMax, DerivativeMax));
                design.AddTo(row, factor, gradient.Slice(output * design.Width, design.Width));
            }
        }

        return sum.Value;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static double Measure(PlannedModel model, ContestRows rows, SparseRows design, int[] validation)
    {
        var loss = new ModelLoss(rows.Basis.Plan.Label, model.Link);
        double[] margins = new double[model.BaseMargins.Length];
        double[]? levels = rows.Planned.Levels;
        OrderlessSum sum = default;
        foreach (int row in validation)
        {
            ComputeMargins(model, design, row, levels, margins);
            loss.Predict(margins);
            sum.Add(loss.Measure(margins, rows.Labels[row]));
        }

        return sum.Value;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void ComputeMargins(PlannedModel model, SparseRows design, int row, double[]? levels, double[] margins)
    {
        for (int output = 0; output < margins.Length; output++)
        {
            ReadOnlySpan<float> weights = model.Weights.AsSpan(output * design.Width, design.Width);
            margins[output] = (levels?[row] ?? 0) + model.BaseMargins[output] + design.Multiply(row, weights);
        }
    }
}
