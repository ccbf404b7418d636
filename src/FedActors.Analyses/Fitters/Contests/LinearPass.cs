using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>What a row is to one fit.</summary>
internal enum RowUse : byte
{
    None,
    Training,
    Validation,
}

/// <summary>Evaluates all linear models of a query in one pass over some rows, on one thread.</summary>
/// <param name="uses">By fit and by row.</param>
internal sealed class LinearPass(
    FoldModel[] fits, RowUse[][] uses, ContestRows rows, WeightBatch weights, GradientBatch gradients)
{
    /// <summary>Each row's derivative is rounded to this unit, so that the gradient does not depend on their order.</summary>
    public const double Unit = 1 << 20;

    private const double DerivativeMax = 1 << 14;

    private readonly SparseRows _design = rows.Design;
    private readonly double[] _labels = rows.Labels;
    private readonly ModelLoss[] _losses = Array.ConvertAll(fits, fit => new ModelLoss(rows.Basis.Plan.Label, fit.Model.Link));
    private readonly int _outputs = rows.Basis.Plan.Label.Outputs;

    /// <summary>By fit.</summary>
    public OrderlessSum[] Training { get; } = new OrderlessSum[fits.Length];

    /// <summary>By fit.</summary>
    public OrderlessSum[] Validation { get; } = new OrderlessSum[fits.Length];

    /// <summary>By fit and output.</summary>
    public long[] Curvature { get; } = new long[weights.Outputs];

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Run(int first, int end)
    {
        (TermRow terms, double[] sums) = (_design.CreateRow(), weights.CreateSums());
        for (int row = first; row < end; row++)
        {
            if (!IsUsed(row))
            {
                continue;
            }

            _design.Read(row, terms);
            weights.Multiply(terms, sums);
            for (int fit = 0; fit < fits.Length; fit++)
            {
                Evaluate(fit, row, sums.AsSpan(fit * _outputs, _outputs));
            }

            gradients.Add(terms, sums);
        }

        gradients.Flush();
    }

    private bool IsUsed(int row)
    {
        foreach (RowUse[] ofFit in uses)
        {
            if (ofFit[row] != RowUse.None)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Adds a row's loss, and replaces its weighted sums by the factors with which it enters the gradient.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Evaluate(int fit, int row, Span<double> margins)
    {
        (ModelLoss loss, double label, float[] constants) = (_losses[fit], _labels[row], fits[fit].Model.BaseMargins);
        for (int output = 0; output < margins.Length; output++)
        {
            margins[output] += constants[output];
        }

        if (uses[fit][row] == RowUse.Validation)
        {
            loss.Predict(margins);
            Validation[fit].Add(loss.Measure(margins, label));
        }

        if (uses[fit][row] != RowUse.Training)
        {
            margins.Clear();
            return;
        }

        Training[fit].Add(loss.Differentiate(margins, label));
        for (int output = 0; output < margins.Length; output++)
        {
            double curvature = Math.Min(loss.EstimateCurvature(margins[output], label), DerivativeMax);
            Curvature[(fit * _outputs) + output] += (long)(Unit * curvature);
            margins[output] = (long)Math.Round(Unit * Math.Clamp(margins[output], -DerivativeMax, DerivativeMax));
        }
    }
}
