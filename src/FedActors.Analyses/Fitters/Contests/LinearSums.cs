using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Numerics;
using FedActors.Analyses.SavedModels.AutoModels;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>A linear model's loss and gradient on a fold's training rows, and its measure on the validation rows.</summary>
internal sealed class LinearSums(ContestProblem problem)
{
    private const string Losses = "losses", Gradient = "gradient", Curvature = "curvature";

    // Each row's derivative is rounded to this unit, so that the gradient is the same in any order of the rows.
    private const double Unit = 1 << 20, DerivativeMax = 1 << 14;

    /// <summary>The final fit takes few rounds and decides the model, so only the folds are sampled.</summary>
    public SumLayout Layout(FoldModel[] fits) => fits.Index().Aggregate(
        new SumLayout { HasHistograms = true, IsSampled = !problem.HasFixedSites && fits[0].Fold != ContestRows.NoFold },
        (all, fit) => all.Part($"{fit.Index}", Layout(fit.Item.Model)));

    public void Answer(FoldModel[] fits, ContestRows rows, int stride, SumWriter sum)
    {
        (int[] Rows, double Weight) Sample(int[] all, int fold)
        {
            int[] sample = rows.Sample(all, fold, stride);
            return (sample, sample is [] ? 1 : (double)all.Length / sample.Length);
        }

        // The rows and the writer are not thread-safe, so the threads get what they need in advance.
        SparseRows design = rows.Design;
        var work = fits.Select((fit, at) => (
            fit.Model, Training: Sample(rows.Divide(fit.Fold).Training, fit.Fold),
            Validation: Sample(rows.SelectValidation(fit.Fold), fit.Fold), Gradient: sum.Part($"{at}").Memory(Gradient),
            Curvature: problem.HasFixedSites ? default : sum.Part($"{at}").Memory(Curvature))).ToArray();
        var losses = new (double Training, double Validation)[fits.Length];
        rows.Data.Threads.Run(fits.Length, at =>
        {
            var (model, training, validation, gradient, curvature) = work[at];
            losses[at] = (
                training.Weight * AddGradient(model, rows, design, training.Rows, gradient.Span, curvature.Span),
                validation.Weight * Measure(model, rows, design, validation.Rows));
            Scale(gradient.Span, training.Weight);
            Scale(curvature.Span, training.Weight);
        });
        for (int at = 0; at < fits.Length; at++)
        {
            Span<double> values = sum.Part($"{at}").Values(Losses);
            (values[0], values[1]) = losses[at];
        }
    }

    /// <param name="at">The model's place in the query.</param>
    public LossPoint Read(int at, float[] weights, SumReader total)
    {
        SumReader own = total.Part($"{at}");
        double[] losses = own.Values(Losses);
        float[] gradient = Array.ConvertAll(own.Integers(Gradient), sum => (float)(sum / Unit / SparseRows.One));
        return new LossPoint(weights, losses[0], gradient, losses[1])
        {
            Curvature = problem.HasFixedSites ? null : Array.ConvertAll(own.Integers(Curvature), sum => (float)(sum / Unit)),
        };
    }

    private SumLayout Layout(PlannedModel model)
    {
        SumLayout layout = new SumLayout().Exact(SumTopic.ValidationLosses, Losses, 2)
            .Fixed(SumTopic.Gradients, Gradient, model.Weights.Length);
        return problem.HasFixedSites ? layout : layout.Fixed(SumTopic.Gradients, Curvature, model.BaseMargins.Length);
    }

    private static void Scale(Span<long> sums, double weight)
    {
        foreach (ref long sum in sums)
        {
            sum += (long)(sum * (weight - 1));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static double AddGradient(
        PlannedModel model, ContestRows rows, SparseRows design, int[] training, Span<long> gradient, Span<long> curvature)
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
                if (!curvature.IsEmpty)
                {
                    curvature[output] +=
                        (long)(Unit * Math.Min(loss.EstimateCurvature(margins[output], rows.Labels[row]), DerivativeMax));
                }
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
