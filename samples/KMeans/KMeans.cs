using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;

namespace KMeans;

public sealed class KMeansMethod : IAnalysisMethod
{
    public string Kind => "k-means";

    public IReadOnlyList<AnalysisSetting> Settings =>
        [new("columns", "Numeric columns."), new("centres", "The coordinates of the initial centres.")];

    public AnalysisNeeds Needs(AnalysisSettings settings) =>
        (settings.Texts("columns"), settings.Numbers("centres")) is ([_, ..] columns, [_, ..] c) && c.Count % columns.Count == 0
            ? new("k-means clustering: the size and the means of each cluster", columns)
            : throw new AnalysisException("expected one number for each column and cluster.") { Setting = "centres" };

    public Computation Create(AnalysisSettings settings, Study study) => Computation.Of(new Lloyd(
        [.. settings.Texts("columns").Select(name => study.Column(name).Name)], [.. settings.Numbers("centres")], study.CellMin));
}

public sealed record Fit(double[] Centres, long[] Sizes, int Round, bool IsStable);

public sealed class Lloyd(string[] columns, double[] first, int cellMin) : IComputation<Fit, double[]>
{
    private readonly int _d = columns.Length, _k = first.Length / columns.Length;

    public Fit Start() => new(first, [], 0, IsStable: false);

    public double[]? Ask(Fit state) => state.IsStable || state.Round == 100 ? null : state.Centres;

    public SumLayout Layout(double[] query) => new SumLayout().Count("sizes", _k).Exact("sums", _k * _d);

    public void Answer(double[] query, ISiteData data, SumWriter sum)
    {
        for (int row = 0; row < data.Rows; row++)
        {
            double[] x = [.. columns.Select(column => data[column][row])];
            int nearest = Enumerable.Range(0, _k).MinBy(c => x.Select((v, j) => Math.Pow(v - query[(c * _d) + j], 2)).Sum());
            sum.Integers("sizes")[nearest]++;
            for (int j = 0; j < _d; j++)
            {
                sum.Values("sums")[(nearest * _d) + j] += x[j];
            }
        }
    }

    public Fit Update(Fit state, SumReader total)
    {
        long[] sizes = total.Integers("sizes");
        double[] centres = [.. total.Values("sums").Select((sum, i) => sum / sizes[i / _d])];
        return sizes.Min() >= cellMin ? new(centres, sizes, state.Round + 1, centres.SequenceEqual(state.Centres))
            : throw new AnalysisException($"a cluster has fewer than {cellMin} rows. Choose other centres.");
    }

    public AnalysisResult Finish(Fit state) => new("k-means") { Tables = [new("Clusters", ["cluster", "rows", .. columns],
        [.. state.Centres.Chunk(_d).Select((x, c) => (string[])[$"{c}", $"{state.Sizes[c]}", .. x.Select(v => $"{v:G6}")])])] };
}
