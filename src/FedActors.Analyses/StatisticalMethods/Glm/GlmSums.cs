using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Glm;

/// <summary>Computes a site's answer to a query in one pass over the site's rows.</summary>
internal sealed class GlmSums(Family family, Design design, GlmQuery query)
{
    private readonly double[] _predictors = new double[RowBlock.RowsMax], _weights = new double[RowBlock.RowsMax];
    private readonly double[] _residuals = new double[RowBlock.RowsMax];
    private double _deviance, _pearson, _saturated;

    /// <summary>
    /// The field "repeats" counts the rows beyond each person's first. It takes the place of a field that only the first query
    /// needs.
    /// </summary>
    public static SumLayout Layout(int columns, bool isFirst) => new SumLayout()
        .Exact(SumTopic.Glm, "information", SymmetricSystem.PackedLength(columns)).Exact(SumTopic.Glm, "score", columns)
        .Exact(SumTopic.Glm, "deviance").Exact(SumTopic.Glm, "pearson").Exact(SumTopic.Glm, isFirst ? "saturated" : "repeats")
        .Exact(SumTopic.Glm, "null", 3);

    /// <param name="predictors">Receives the linear predictor of each row, unless it is null.</param>
    public void Write(ISiteData data, SumWriter sum, double[]? predictors)
    {
        double[] outcomes = design.Frame.Outcome(data);
        double[] offsets = design.Frame.Offset(data) ?? data.Cached(typeof(GlmSums), () => new double[data.Rows]);
        var block = new RowBlock(design.Columns.Count);
        int repeats = Clusters.CountRepeats(data), terms = design.Columns.Count;
        double[]? scores = query.Stage == GlmStage.Robust && repeats > 0 ? new double[(data.Rows - repeats) * terms] : null;
        for (int first = 0; first < data.Rows; first += RowBlock.RowsMax)
        {
            block.Rows = Math.Min(RowBlock.RowsMax, data.Rows - first);
            for (int column = 0; column < design.Columns.Count; column++)
            {
                design.Fill(data, column, first, block[column]);
            }

            query.Basis!.Apply(block);
            if (query.Coefficients is { } coefficients)
            {
                Evaluate(block, coefficients, outcomes.AsSpan(first, block.Rows), offsets.AsSpan(first, block.Rows));
            }
            else
            {
                Start(outcomes.AsSpan(first, block.Rows), offsets.AsSpan(first, block.Rows));
            }

            if (predictors is not null)
            {
                Array.Copy(_predictors, 0, predictors, first, block.Rows);
            }

            block.AddCrossProducts(_weights, sum.Values("information"));
            block.AddProducts(_residuals, sum.Values("score"));
            if (scores is not null)
            {
                AddScores(block, Clusters.Of(data).AsSpan(first, block.Rows), scores);
            }
        }

        if (scores is not null)
        {
            Clusters.Meat(data, scores, terms).CopyTo(sum.Values("information"));
        }

        (sum.Values("deviance")[0], sum.Values("pearson")[0]) = (_deviance, _pearson);
        sum.Values(query.Coefficients is null ? "saturated" : "repeats")[0] = query.Coefficients is null ? _saturated : repeats;
        if (query.NullIntercept is { } intercept)
        {
            AddNullModel(intercept, outcomes, offsets, sum.Values("null"));
        }
    }

    // Uses the working response instead of the residual, so that the first solve yields the coefficients, not a step.
    private void Start(ReadOnlySpan<double> outcomes, ReadOnlySpan<double> offsets)
    {
        for (int row = 0; row < outcomes.Length; row++)
        {
            double predictor = family.Link(family.StartingMean(outcomes[row]));
            RowFit fit = family.Fit(outcomes[row], predictor);
            (_weights[row], _residuals[row]) = (fit.Weight, (fit.Weight * (predictor - offsets[row])) + fit.Residual);
            _saturated += family.SaturatedLogLikelihood(outcomes[row]);
        }
    }

    private void Evaluate(RowBlock block, double[] coefficients, ReadOnlySpan<double> outcomes, ReadOnlySpan<double> offsets)
    {
        offsets.CopyTo(_predictors);
        for (int column = 0; column < coefficients.Length; column++)
        {
            block.AddColumn(column, coefficients[column], _predictors.AsSpan(0, block.Rows));
        }

        for (int row = 0; row < outcomes.Length; row++)
        {
            RowFit fit = family.Fit(outcomes[row], _predictors[row]);
            (_weights[row], _residuals[row]) =
                (query.Stage == GlmStage.Robust ? fit.Residual * fit.Residual : fit.Weight, fit.Residual);
            _deviance += fit.Deviance;
            _pearson += fit.Residual * fit.Residual / fit.Weight;
        }
    }

    private void AddScores(RowBlock block, ReadOnlySpan<int> clusters, double[] scores)
    {
        for (int column = 0, terms = design.Columns.Count; column < terms; column++)
        {
            for (int row = 0; row < clusters.Length; row++)
            {
                scores[(clusters[row] * terms) + column] += block[column][row] * _residuals[row];
            }
        }
    }

    private void AddNullModel(double intercept, double[] outcomes, double[] offsets, Span<double> sums)
    {
        for (int row = 0; row < outcomes.Length; row++)
        {
            RowFit fit = family.Fit(outcomes[row], intercept + offsets[row]);
            (sums[0], sums[1], sums[2]) = (sums[0] + fit.Deviance, sums[1] + fit.Residual, sums[2] + fit.Weight);
        }
    }
}
