using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>The linear terms of an <see cref="AdditiveBasis"/>.</summary>
/// <param name="weights">Output by output.</param>
internal sealed class SplineTerms(PlanFeatures planned, float[] weights) : IModelPart
{
    private readonly AdditiveBasis _basis = new(planned.Plan);
    private readonly FeaturePlan _plan = planned.Plan;
    private readonly int _outputs = planned.Plan.Label.Outputs;

    public string ExplanationNote => "linear terms are compared with a mean number, an average level and an empty text";

    private WeightBatch Batch => field ??= new(_basis.Width, weights);

    /// <summary>For each term, the index of its column among the sources. The intercept has the index of the bias.</summary>
    private int[] Owners => field ??= ListOwners();

    /// <summary>The columns' parts of each margin in the reference row.</summary>
    private double[][] Reference => field ??= ComputeReference();

    public double[] ComputeMargins(InputBlock rows) =>
        Batch.Multiply(_basis, planned.Compute(rows));

    public void AddContributions(InputBlock rows, int row, double[][] sums)
    {
        AddTerms(new SparseRows(_basis, planned.Compute(rows).Subset([row])), sums);
        foreach ((double[] sum, double[] usual) in sums.Zip(Reference))
        {
            for (int column = 0; column < sum.Length - 1; column++)
            {
                sum[column] -= usual[column];
                sum[^1] += usual[column];
            }
        }
    }

    public string Export(OnnxGraph graph, string[] features) => graph.Sum(_plan.Features
        .Select((feature, at) => ExportFeature(graph, feature, _basis.Starts[at], features[at]))
        .Append(graph.Row(ReadWeights(0))));

    /// <summary>Rounds as <see cref="SparseRows"/> does.</summary>
    private static string Round(OnnxGraph graph, string values) =>
        graph.Apply("Div", graph.Apply("Round", graph.Apply("Mul", values, SparseRows.One)), SparseRows.One);

    private double[] ReadWeights(int term) =>
        [.. Enumerable.Range(0, _outputs).Select(output => weights[(output * _basis.Width) + term])];

    private void AddTerms(SparseRows design, double[][] sums)
    {
        TermRow row = design.CreateRow();
        design.Read(0, row);
        for (int at = 0; at < row.Count; at++)
        {
            for (int output = 0; output < _outputs; output++)
            {
                sums[output][Owners[row.Terms[at]]] +=
                    weights[(output * _basis.Width) + row.Terms[at]] * row.Values[at] / SparseRows.One;
            }
        }
    }

    private int[] ListOwners()
    {
        IEnumerable<(int Start, int Owner)> starts =
        [
            (0, planned.Sources.Length), .. _basis.Starts.Zip(planned.SourceIndices),
            .. _basis.WordStarts.Zip(_plan.Words.Select(words => Array.IndexOf(planned.Sources, words.Column))),
        ];
        var owners = new int[_basis.Width];
        foreach ((int start, int owner) in starts.OrderBy(each => each.Start))
        {
            owners.AsSpan(start).Fill(owner);
        }

        return owners;
    }

    /// <summary>A category counts as zero, around which the penalty has centred the weights of its levels.</summary>
    private double[][] ComputeReference()
    {
        var omitted = new bool[_basis.Width];
        Array.ForEach(_basis.Starts, missingFlag => omitted[missingFlag] = true);
        var row = new PlannedRows(
            1, [.. _plan.Features.Select(feature => NumberColumn.Wrap([feature.Levels > 0 ? double.NaN : feature.Mean]))],
            _plan.Words.ToDictionary(words => words.Column, _ => (string[])[""]), Levels: null);
        double[][] sums = [.. Enumerable.Range(0, _outputs).Select(_ => new double[planned.Sources.Length + 1])];
        AddTerms(new SparseRows(_basis, row) { Omitted = omitted }, sums);
        return sums;
    }

    private string ExportFeature(OnnxGraph graph, PlannedFeature feature, int start, string values)
    {
        if (feature.Levels > 0)
        {
            double[] table = [.. Enumerable.Range(start + 1, feature.Levels).Append(start).SelectMany(ReadWeights)];
            return graph.LookUp(graph.Constant(table, feature.Levels + 1, _outputs), values);
        }

        List<string> terms = [graph.Number(0)];
        if (feature.Deviation > 0)
        {
            string scaled = graph.Apply("Div", graph.Apply("Sub", values, feature.Mean), feature.Deviation);
            string clamped = graph.Clamp(scaled, -SparseRows.DeviationsMax, SparseRows.DeviationsMax);
            terms.Add(graph.Apply("Mul", Round(graph, clamped), graph.Row(ReadWeights(start + 1))));
        }

        if (feature.Knots is [_, _, ..] knots)
        {
            terms.Add(ExportSpline(graph, knots, start + 2, values));
        }

        return graph.Apply("Where", graph.IsFinite(values), graph.Sum(terms), graph.Row(ReadWeights(start)));
    }

    /// <summary>A spline is its first weight, plus each interval's rise times its share below the value.</summary>
    private string ExportSpline(OnnxGraph graph, float[] knots, int start, string values)
    {
        int intervals = knots.Length - 1;
        string widths = graph.Row([.. knots.Zip(knots[1..], (low, high) => (double)high - low)]);
        string shares = graph.Clamp(graph.Apply("Div", graph.Apply("Sub", values, graph.Row([.. knots[..^1]])), widths), 0, 1);

        // The value's interval is chosen in float32.
        string ends = graph.Constant([.. knots[1..^1], float.PositiveInfinity], 1, intervals);
        shares = graph.Mask(graph.Apply("GreaterOrEqual", graph.Cast(values, OnnxType.Float), ends), shares, replacement: 1);
        double[] rises = [.. Enumerable.Range(start, intervals)
            .SelectMany(term => ReadWeights(term).Zip(ReadWeights(term + 1), (low, high) => high - low))];
        string risen = graph.Apply("MatMul", Round(graph, shares), graph.Constant(rises, intervals, _outputs));
        return graph.Apply("Add", risen, graph.Row(ReadWeights(start)));
    }
}
