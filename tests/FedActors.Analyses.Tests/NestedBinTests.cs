using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Tests;

public sealed class NestedBinTests
{
    private const int Rows = 600;

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_coarsened_histogram_equals_one_that_is_built_at_the_next_level(bool isPacked)
    {
        for (int seed = 0; seed < 30; seed++)
        {
            var table = new DrawnRows(seed, isPacked);
            for (int depth = 0; depth < 6; depth++)
            {
                (HistogramLayout parent, HistogramLayout child) = (table.Lay(depth), table.Lay(depth + 1));
                var coarsened = new long[child.Length];

                child.Coarsen(parent, table.Build(parent), coarsened);

                Assert.Equal(table.Build(child), coarsened);
            }
        }
    }

    [Theory]
    [InlineData(1), InlineData(0.6), InlineData(0.3)]
    public void Both_builders_give_the_same_packed_histogram(double columnShare)
    {
        for (int seed = 0; seed < 30; seed++)
        {
            var table = new DrawnRows(seed, isPacked: true, columnShare);
            HistogramLayout layout = table.Lay(depth: seed % 6);
            var direct = new long[layout.Length];

            PackedHistograms.Add(table.Binned, table.Node, table.Pairs, table.Weight, layout, direct);

            Assert.Equal(table.Build(layout), direct);
        }
    }

    [Fact]
    public void Over_the_iterations_the_deepest_level_can_split_at_every_edge()
    {
        var table = new DrawnRows(seed: 0, isPacked: true);

        IEnumerable<int> edges =
            from iteration in Enumerable.Range(0, 300)
            let merged = table.Lay(depth: 5, iteration).Bins[0]
            from bin in Enumerable.Range(1, merged.Count - 1)
            select merged.FindFirst(bin);

        Assert.Equal(Enumerable.Range(1, 255), edges.Distinct().Order());
    }

    /// <summary>A number with all 256 bins, one with fewer and missing values, and a category of up to 400 levels.</summary>
    private sealed class DrawnRows
    {
        private readonly TreeProblem _problem;
        private readonly BoostSetup _setup;
        private readonly BinPacking _packing;

        public DrawnRows(int seed, bool isPacked, double columnShare = 1)
        {
            var random = new Random(seed);
            (int bins, int levels) = (random.Next(1, 256), random.Next(2, 400));
            double[] Draw(int count, bool hasGaps) =>
                [.. Enumerable.Range(0, Rows).Select(_ => hasGaps && random.Next(9) == 0 ? double.NaN : random.Next(count))];
            static float[] ListEdges(int count) => [.. Enumerable.Range(1, count - 1).Select(edge => (float)edge)];
            StudyColumn[] columns =
                [new("y"), new("a"), new("b"), new("c", [.. Enumerable.Range(0, levels).Select(level => $"{level}")])];
            var options = new TreeOptions("y", IsRegression: true) { RootBins = 128, ColumnShare = columnShare };
            _problem = new(options, new(columns, ["site"]) { Seed = (ulong)seed });
            _setup = new BoostSetup([ListEdges(256), ListEdges(bins), []], [0], [], 1, true, false).Stagger(_problem, Rows);
            Dictionary<string, double[]> cells = new()
            {
                ["a"] = Draw(256, hasGaps: false), ["b"] = Draw(bins, hasGaps: true), ["c"] = Draw(levels, hasGaps: true),
            };
            Binned = new(_problem, _setup, new SiteData(Rows, cells), [.. Enumerable.Range(0, Rows)]);
            Pairs = [.. Enumerable.Range(0, Rows)
                .Select(_ => (uint)random.Next(-1 << 30, 1 << 30) | ((ulong)random.Next(1, 1 << 29) << 32))];
            (Node, Weight) = ([.. Enumerable.Range(0, Rows).Where(_ => random.Next(3) > 0)], random.Next(1, 4));
            _packing = isPacked ? BinPacking.Choose(Rows, (long)Weight * Rows << 30, (long)Weight * Rows << 29) : default;
        }

        public BinnedRows Binned { get; }

        public ulong[] Pairs { get; }

        public int[] Node { get; }

        public int Weight { get; }

        public HistogramLayout Lay(int depth, int iteration = 0) => new(_problem, _setup, iteration, _packing, depth);

        public long[] Build(HistogramLayout layout)
        {
            var histogram = new long[layout.Length];
            new HistogramBuilder(Binned).Add(Node, Pairs, Weight, layout, histogram);
            return histogram;
        }
    }
}
