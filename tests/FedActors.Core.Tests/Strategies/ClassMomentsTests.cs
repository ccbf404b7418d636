using FedActors.Core.LastLayer;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Strategies;

public sealed class ClassMomentsTests
{
    private const int Classes = 4, Inputs = 6;

    private static readonly ModelShape Roomy =
        ModelShape.Of(("body.weight", [Inputs, 9]), ("head.bias", [Classes]), ("head.weight", [Classes, Inputs]));

    public static TheoryData<int> Seeds { get; } = [.. Enumerable.Range(1, 20)];

    private static SumsLayout Layout => new(Roomy, LinearLayer.ListCandidates(Roomy, Classes).Single());

    [Theory]
    [MemberData(nameof(Seeds))]
    public void The_fit_does_not_depend_on_how_the_rows_are_divided_among_sites(int seed)
    {
        Row[] rows = Draw(seed, 200);
        var random = new Random(seed);
        var total = new float[Roomy.Dimension];

        foreach (IGrouping<int, Row> site in rows.GroupBy(row => seed % 2 == 0 ? row.Label : random.Next(5)))
        {
            var update = new float[Roomy.Dimension];
            Layout.Write(Sum(site), divisor: site.Count(), update);
            total = [.. total.Zip(update, (sum, value) => sum + (site.Count() * value))];
        }

        Assert.Equal(Fit(Sum(rows)), Fit(Layout.Read(total)), (one, other) => Math.Abs(one - other) < 1e-3);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Cohorts_with_separate_classes_combine_to_the_sums_of_all_rows(int seed)
    {
        Row[] rows = Draw(seed, 120);

        ClassMoments both = Sum(rows.Where(row => row.Label < 2)).Combine(Sum(rows.Where(row => row.Label >= 2)));

        Assert.Equal(Sum(rows).Values, both.Values, (one, other) => Math.Abs(one - other) < 1e-8);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_site_that_is_in_both_cohorts_does_not_count_twice(int seed)
    {
        Row[] rows = Draw(seed, 120);

        ClassMoments both = Sum(rows.Where(row => row.Label != 0)).Combine(Sum(rows.Where(row => row.Label != 3)));

        Assert.Equal(Sum(rows).Counts.ToArray(), both.Counts.ToArray());
        Assert.Equal(Sum(rows).ComputeMean(1), both.ComputeMean(1), (one, other) => Math.Abs(one - other) < 1e-10);
    }

    [Fact]
    public void One_feature_gives_the_logits_of_two_normal_distributions()
    {
        ModelShape shape = ModelShape.Of(("bias", [2]), ("other", [9]), ("weight", [2, 1]));
        var layout = new SumsLayout(shape, LinearLayer.ListIn(shape).Single());
        ClassMoments moments = layout.CreateMoments();
        var model = new float[shape.Dimension];

        // The means are 1 and 5, the variance is 1, and the second class is three times as frequent.
        Array.ForEach([0.0, 2], value => moments.Add(0, [value], weight: 1));
        Array.ForEach([4.0, 6], value => moments.Add(1, [value], weight: 3));
        Discriminant.Fit(moments, layout, weights: null, model);

        Assert.Equal(4 / Discriminant.Temperature, model[^1] - model[^2], 1e-5);
        Assert.Equal(Math.Log(3) - (12 / Discriminant.Temperature), model[1] - model[0], 1e-5);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void The_sums_fit_into_a_model_that_is_only_its_last_layer(int seed)
    {
        var random = new Random(seed);
        (int classes, int inputs) = (random.Next(2, 30), random.Next(8, 3000));
        ModelShape shape = ModelShape.Of(("head.bias", [classes]), ("head.weight", [classes, inputs]));
        var layout = new SumsLayout(shape, LinearLayer.ListIn(shape).Single());
        float[] row = [.. Enumerable.Range(0, inputs).Select(_ => random.NextSingle())], spread = new float[inputs];
        double[] weights = [.. Enumerable.Range(0, layout.Width).Select(_ => random.NextDouble())];

        layout.Spread(weights, spread);

        Assert.InRange(ClassMoments.CountValues(classes, layout.Width), 1, shape.Dimension);
        Assert.True(ClassMoments.CountValues(classes, layout.Width + 1) > shape.Dimension);
        double logit = weights.Zip(layout.Reduce(row, scale: 1), (weight, feature) => weight * feature).Sum();
        Assert.Equal(logit, spread.Zip(row, (weight, input) => (double)weight * input).Sum(), 1e-3);
    }

    private static Row[] Draw(int seed, int count)
    {
        var random = new Random(seed);
        return
        [
            .. Enumerable.Range(0, count).Select(row => row % Classes).Select(label =>
                new Row(label, [.. Enumerable.Range(0, Inputs).Select(input => (input == label ? 2 : 0) + random.NextDouble())])),
        ];
    }

    private static ClassMoments Sum(IEnumerable<Row> rows)
    {
        ClassMoments moments = Layout.CreateMoments();
        foreach (Row row in rows)
        {
            moments.Add(row.Label, row.Features, weight: 1);
        }

        return moments;
    }

    private static float[] Fit(ClassMoments moments)
    {
        var model = new float[Roomy.Dimension];
        Discriminant.Fit(moments, Layout, weights: null, model);
        return model;
    }

    private sealed record Row(int Label, double[] Features);
}
