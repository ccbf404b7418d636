namespace FedActors.Analyses.Tests;

public sealed class SumTests
{
    private static readonly SiteData Open = new(0, new Dictionary<string, double[]>());

    [Fact]
    public void Values_of_any_magnitude_add_up_without_rounding()
    {
        SumLayout layout = new SumLayout().Exact("x");
        var total = new long[layout.Length];
        foreach (double value in (double[])[1e30, 0.1, -1e30])
        {
            var sum = new SumWriter(layout);
            sum.Values("x")[0] = value;
            total = [.. total.Zip(sum.Encode(Open), (left, right) => left + right)];
        }

        Assert.Equal([0.1], new SumReader(layout, total).Values("x"));
    }

    [Fact]
    public void Parts_keep_fields_of_the_same_name_apart()
    {
        SumLayout own = new SumLayout().Count("rows").Exact("x", 2), layout = new SumLayout().Part("a", own).Part("b", own);
        var sum = new SumWriter(layout);
        (sum.Part("a").Integers("rows")[0], sum.Part("b").Values("x")[1]) = (7, -2.5);

        var total = new SumReader(layout, sum.Encode(Open));

        Assert.Equal([7, 0], [.. total.Part("a").Integers("rows"), .. total.Part("b").Integers("rows")]);
        Assert.Equal([0, 0, 0, -2.5], [.. total.Part("a").Values("x"), .. total.Part("b").Values("x")]);
    }

    [Theory]
    [InlineData(0, false, true)]
    [InlineData(4, false, false)]
    [InlineData(5, false, true)]
    [InlineData(4, true, true)]
    public void A_small_count_leaves_only_under_masks(int count, bool isMasked, bool leaves)
    {
        var sum = new SumWriter(new SumLayout().Count("rows"));
        sum.Integers("rows")[0] = count;
        var site = new SiteData(count, new Dictionary<string, double[]>()) { CellMin = 5, IsMasked = isMasked };

        Assert.Equal(leaves, Record.Exception(() => sum.Encode(site)) is not DisclosureException);
    }
}
