using FedActors.Analyses.Pooling.Binning;

namespace FedActors.Analyses.Tests;

public sealed class EdgeSearchTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Few_repeated_values_are_the_edges_themselves(int seed)
    {
        var random = new Random(seed);
        float[] values = [.. Enumerable.Range(0, 256).Select(_ => (float)((random.NextDouble() - 0.4) * Math.Pow(10, random.Next(-9, 9)))).Order()];
        Assert.Equal(values[1..], Edges([.. values, .. values], 256));
    }

    [Theory]
    [InlineData(0, 256)]
    [InlineData(1e4, 256)]
    [InlineData(-50, 16)]
    public void Many_values_are_cut_into_bins_of_similar_size(double offset, int bins)
    {
        var random = new Random(1);
        float[] values = [.. Enumerable.Range(0, 40_000).Select(_ => (float)(offset + Math.Tan(3 * (random.NextDouble() - 0.5))))];
        float[] edges = Edges([.. values.Select(value => (double)value), double.NaN], bins);

        Assert.Equal(Math.Min(bins, 255) - 1, edges.Length);
        Assert.All(values.CountBy(value => Array.BinarySearch(edges, value) is var at && at < 0 ? ~at : at + 1),
            bin => Assert.InRange(bin.Value, 0.7 * values.Length / bins, 1.3 * values.Length / bins));
    }

    [Fact]
    public void A_single_outlier_is_located_only_roughly() => Assert.Equal([2, 917_504], Edges([1, 1, 2, 2, 923_456.7], 256));

    private static float[] Edges(double[] values, int bins)
    {
        EdgeSearch search = EdgeSearch.Start(0);
        while (!search.IsComplete)
        {
            var counts = new long[search.Ask().Length];
            search.Ask().Answer(values, [.. Enumerable.Range(0, values.Length)], counts);
            search = search.Update(counts, bins, values.Length);
        }

        return search.Edges();
    }
}
