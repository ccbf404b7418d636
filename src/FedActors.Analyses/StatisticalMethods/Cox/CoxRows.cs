using System.Numerics.Tensors;
using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>
/// A site's rows that are at risk at one or more event times. The values are centred so that the relative risk exp(xb) stays
/// near 1.
/// </summary>
internal sealed class CoxRows
{
    private readonly int _terms;

    // The values in row-major order. Each row holds its terms and then its offset.
    private readonly double[] _values;
    private readonly int[] _places;

    /// <param name="rows">For each row, its position in the site's table and the last event time at which it is at risk.</param>
    /// <param name="centreOf">
    /// Given an event time, returns the centring values to subtract from the terms and offset of that time's rows.
    /// </param>
    public CoxRows(SiteDesign design, RiskSets sets, List<(int Row, int Time)> rows, Func<int, double[]> centreOf)
    {
        (Sets, _terms, _values) = (sets, design.Terms, new double[checked(rows.Count * (design.Terms + 1))]);
        _places = [.. rows.Select(row => row.Row)];
        (Times, Events) = ([.. rows.Select(row => row.Time)], [.. rows.Select(row => design.Events[row.Row])]);
        foreach ((int at, (int row, int time)) in rows.Index())
        {
            Span<double> values = _values.AsSpan(at * (_terms + 1), _terms + 1);
            design.CopyRow(row, values);
            TensorPrimitives.Subtract(values, centreOf(time), values);
        }
    }

    public RiskSets Sets { get; }

    /// <summary>The position of each row's event time in <see cref="Sets"/>.</summary>
    public int[] Times { get; }

    public double[] Events { get; }

    /// <summary>For each row, the last event time of its stratum before it enters, or -1; null without start times.</summary>
    public int[]? Entries { get; init; }

    /// <summary>Returns each row's linear predictor xb, including the offset.</summary>
    public double[] Predictors(double[] coefficients)
    {
        var predictors = new double[Times.Length];
        for (int row = 0; row < predictors.Length; row++)
        {
            ReadOnlySpan<double> values = _values.AsSpan(row * (_terms + 1), _terms + 1);
            double sum = values[_terms];
            for (int term = 0; term < coefficients.Length; term++)
            {
                sum += values[term] * coefficients[term];
            }

            predictors[row] = sum;
        }

        return predictors;
    }

    public RiskSums Sum(double[] predictors, bool isEfron)
    {
        int width = _terms + 1;
        double[] leaving = new double[checked(Sets.Events.Length * width)], failing = new double[leaving.Length];
        double eventPredictor = 0;
        for (int row = 0; row < predictors.Length; row++)
        {
            double weight = Math.Exp(predictors[row]);
            Add(row, weight, leaving.AsSpan(Times[row] * width, width));
            if (Entries?[row] is >= 0 and int entry)
            {
                Add(row, -weight, leaving.AsSpan(entry * width, width));
            }

            eventPredictor += Events[row] * predictors[row];
            if (Events[row] == 1 && isEfron && Sets.Events[Times[row]] > 1)
            {
                Add(row, weight, failing.AsSpan(Times[row] * width, width));
            }
        }

        return new RiskSums(leaving, failing, eventPredictor);
    }

    /// <summary>
    /// Returns the score vector and the information matrix before <see cref="Hazards.MeanProducts"/> is subtracted.
    /// </summary>
    public (double[] Score, double[] Products) Differentiate(double[] predictors, Hazards hazards)
    {
        (double[] score, var products) = (new double[_terms], new OuterProducts(_terms));
        for (int row = 0; row < predictors.Length; row++)
        {
            double expected = Math.Exp(predictors[row]) * HazardOf(row, hazards);
            TensorPrimitives.MultiplyAdd(TermsOf(row), Events[row] - expected, score, score);
            products.Add(TermsOf(row), expected);
        }

        return (score, products.Packed());
    }

    /// <summary>Returns the sum of the score residuals of each cluster, cluster by cluster.</summary>
    public double[] Residuals(double[] predictors, Hazards hazards, RiskMeans means, int[] clusters, int count)
    {
        var sums = new double[checked(count * _terms)];
        for (int row = 0; row < predictors.Length; row++)
        {
            (int time, double risk) = (Times[row], Math.Exp(predictors[row]));
            Span<double> sum = sums.AsSpan(clusters[_places[row]] * _terms, _terms);
            TensorPrimitives.MultiplyAdd(TermsOf(row), Events[row] - (risk * HazardOf(row, hazards)), sum, sum);
            TensorPrimitives.MultiplyAdd(means.AtEvent(time), -Events[row], sum, sum);
            TensorPrimitives.MultiplyAdd(means.Cumulative(time), risk, sum, sum);
            TensorPrimitives.MultiplyAdd(means.OfTies(time), -risk * Events[row], sum, sum);
            if (Entries?[row] is >= 0 and int entry)
            {
                TensorPrimitives.MultiplyAdd(means.Cumulative(entry), -risk, sum, sum);
            }
        }

        return sums;
    }

    private double HazardOf(int row, Hazards hazards) =>
        hazards.Cumulative[Times[row]] - (Events[row] * hazards.OfTies[Times[row]])
        - (Entries?[row] is >= 0 and int entry ? hazards.Cumulative[entry] : 0);

    private ReadOnlySpan<double> TermsOf(int row) => _values.AsSpan(row * (_terms + 1), _terms);

    private void Add(int row, double weight, Span<double> sums)
    {
        sums[0] += weight;
        TensorPrimitives.MultiplyAdd(TermsOf(row), weight, sums[1..], sums[1..]);
    }
}
