using System.Text.Json;
using FedActors.Analyses.Features;
using FedActors.Analyses.Results;
using FedActors.Federation.Tests.Studies;
using static FedActors.Federation.Tests.Contests.MadeUpTables;

namespace FedActors.Federation.Tests.Contests;

/// <summary>One child among adults has an extreme bill and label.</summary>
public sealed class ExtremeValueTests
{
    private const string Linear = "data.regression = true, model.candidates = [linear]";

    [Theory]
    [InlineData(true, 1)]
    [InlineData(true, 8)]
    [InlineData(false, 1)]
    [InlineData(false, 8)]
    public void No_constant_of_an_automatic_model_shows_the_child(bool isMasked, int visits)
    {
        ContestTrial.Trained trained = (Plant(Linear, visits) with { IsMasked = isMasked }).Run();

        FeaturePlan plan = trained.Model.Plan;
        Assert.All(plan.Features[0].Knots!, age => Assert.InRange(age, 35, 90));
        Assert.All(plan.Features[1].Knots!.Append(plan.Features[1].Mean), bill => Assert.InRange(bill, 1500, 8500));
        Assert.InRange(plan.Features[1].Deviation, 700, 1200);
        Assert.All([plan.Label.Size, plan.Label.Mean, plan.Label.Deviation], figure => Assert.InRange(figure, 10, 80));
        Assert.InRange(trained.Predict("age,bill\n60,5000")[0].Scores[0], 50, 70);
        Assert.Null(trained.Study.Study.Findings);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_trees_without_protected_edges_send_the_bill_as_an_edge(bool protectsEdges)
    {
        List<JsonElement> queries = [];
        ContestTrial trial = Plant("data.regression = true, model.trees.count = 1", visits: 8);

        (trial with { Kind = "trees", ProtectsEdges = protectsEdges, Asked = queries.Add }).Run();

        double highest = queries.SelectMany(query => Find(query, "Edges")).First()[1].EnumerateArray().Last().GetDouble();
        Assert.Equal(protectsEdges, highest < 8000);
    }

    [Fact]
    public void A_spike_in_a_series_shows_in_no_window()
    {
        string WriteSeries(int site) => ContestTrial.Table(
            "time,y", CountHours(site, weeks: 2).Select((row, hour) => (site, hour) == (1, 99) ? $"{row[..17]}2345678" : row));

        FeaturePlan plan =
            new ContestTrial($"{Linear}, data.time-column = time, model.horizon = 1h", AtSites(WriteSeries)).Run().Model.Plan;

        IEnumerable<float> constants =
            plan.Features.SelectMany(each => (float[])[each.Mean, each.Deviation, .. each.Knots ?? []]);
        Assert.InRange(constants.Append(plan.Label.Deviation).Max(), 0, 400);
    }

    [Fact]
    public void A_curve_continues_through_the_hidden_tails_of_a_small_table()
    {
        static string Bowl(int seed) => Draw(seed, 40, "x,y", random =>
        {
            double x = random.Normal();
            return $"{x:0.00},{(x * x) - 1 + (0.1 * random.Normal()):0.00}";
        });

        ContestTrial.Trained trained = new ContestTrial(Linear, AtSites(Bowl)).Run();

        Assert.All(trained.Predict("x\n-2.2\n2.2"), row => Assert.InRange(row.Scores[0], 3, 4.7));
    }

    [Fact]
    public void What_is_rare_at_each_site_but_not_in_total_is_learnt()
    {
        static string WriteTable(int site) => ContestTrial.Table(
            "stay,y", Enumerable.Range(0, 40).Select(row => row < 3 ? $"1,{9000 + (10 * site) + row}" : $"0,{200 + row + site}"));

        ContestTrial.Trained trained = new ContestTrial(Linear, [.. Enumerable.Range(0, 10).Select(WriteTable)]).Run();

        Assert.InRange(trained.Predict("stay\n1")[0].Scores[0], 8800, 9200);
    }

    [Theory]
    [InlineData("kind = glm, family = gaussian, formula = \"days ~ bill + flag\"")]
    [InlineData("kind = cox, formula = \"Surv(days, died) ~ bill + flag\"")]
    public void A_regression_keeps_its_estimates_and_all_means_that_nobody_dominates(string analysis)
    {
        string[] tables = AtSites(site => StudyTrial.Table("days,died,bill,flag", 100, row =>
            $"{1 + ((row + site) * 37 % 101)},{row % 2},{((site, row) == (1, 9) ? 2345678 : 5000 + (row * 53 % 900))},{row / 97}"));
        AnalysisResult Fit(int cellMin) =>
            new StudyTrial($"analysis {{ {analysis} }}", tables, cellMin: cellMin, isMasked: true,
                atSite: (_, csv) => csv with { Table = csv.Table with { ConfirmedUnits = ["bill"] } }).Run().Analyses[0];

        (AnalysisResult exact, AnalysisResult hidden) = (Fit(cellMin: 1), Fit(cellMin: 5));

        double[] centres = [.. Find(hidden.Model!.Value, "centres").Single().EnumerateArray().Select(each => each.GetDouble())];
        Assert.InRange(centres[^2], 5000, 5900);
        Assert.Equal(0.03, centres[^1], 1e-12);
        Assert.All(exact.Terms!.Zip(hidden.Terms!),
            pair => Assert.Equal(1, (double)(pair.First.Estimate / pair.Second.Estimate)!, 1e-8));
    }

    private static IEnumerable<JsonElement> Find(JsonElement json, string name) => json.ValueKind switch
    {
        JsonValueKind.Array => json.EnumerateArray().SelectMany(each => Find(each, name)),
        JsonValueKind.Object =>
            json.EnumerateObject().SelectMany(each => each.Name == name ? [each.Value] : Find(each.Value, name)),
        _ => [],
    };

    private static ContestTrial Plant(string settings, int visits)
    {
        string[] tables = AtSites(site => Draw(site, 150, "person,age,bill,y", random =>
        {
            int age = random.Next(40, 86);
            return $"p{random.Next()},{age},{5000 + (900 * random.Normal()):0},{age + random.Normal():0.0}";
        }));
        tables[0] += string.Concat(Enumerable.Repeat("\nchild,13,2345678,7654321", visits));
        return new ContestTrial($"{settings}, data.test-share = 0", tables) { Group = "person" };
    }
}
