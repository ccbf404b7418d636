using System.Text.Json;
using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Results;
using FedActors.Analyses.SavedModels.AutoModels;
using static FedActors.Federation.Tests.Contests.MadeUpTables;

namespace FedActors.Federation.Tests.Contests;

public sealed class TreeBlendTests
{
    [Theory]
    [InlineData(0.50, 0.40, 300, "Average")]
    [InlineData(0.50, 0.40, 3000, "Trees")]
    [InlineData(0.39, 0.40, 300, "Linear")]
    public void One_kind_of_trees_beats_the_average_only_on_enough_rows(double linear, double trees, long rows, string winner)
    {
        var ranking = Ranking.Create(
            [new(CandidateKind.Linear, linear), new(CandidateKind.Trees, trees), new(CandidateKind.Average, 0.41)]);

        Assert.Equal(winner, $"{TreeBlend.PreferAverage(ranking, LabelKind.Class, rows).Winner.Kind}");
    }

    [Fact]
    public void A_blend_weighs_the_linear_part_as_it_weighs_the_stacked_trees()
    {
        var trees = new PlannedModel(Link.Identity, [3], [], [new([new(-1, 8, -1)])]);
        var stacked = new PlannedModel(Link.Identity, [3], [4], [new([new(-1, 16, -1)])]);

        PlannedModel blend = PlannedModel.Blend(trees, stacked, 0.75f);

        float[] values = [.. blend.BaseMargins, .. blend.Weights, .. blend.Trees.Select(tree => tree.Nodes[0].Value)];
        Assert.Equal([3, 1, 6, 4], values);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void The_average_leans_to_the_better_kind_only_in_a_cheap_contest(bool isPlain)
    {
        // Twelve slopes suit the linear model, and a step suits the trees on top of it.
        static string Draw(int seed)
        {
            var random = new Random(seed);
            string DrawRow(double[] cells) => string.Concat(cells.Select(cell => $"{cell:F3},"))
                + $"{cells.Sum() + (cells[0] * cells[1] > 0 ? 0.5 : 0) + (0.1 * random.NextDouble()):F3}";
            double[] DrawCells() => [.. Enumerable.Range(0, 12).Select(_ => random.NextDouble() - 0.5)];
            return ContestTrial.Table(
                string.Concat(Enumerable.Range(0, 12).Select(column => $"m{column},")) + "y",
                Enumerable.Range(0, 200).Select(_ => DrawRow(DrawCells())));
        }

        bool asksBlends = false;
        void Observe(JsonElement query) => asksBlends |= query.GetRawText().Contains("\"Blends\"", StringComparison.Ordinal);

        ContestResult contest =
            new ContestTrial("data.regression = true", AtSites(Draw)) { LacksCheapContest = isPlain, Asked = Observe }
                .Run().Contest;

        Candidate average = contest.Candidates.Single(each => each.Kind == CandidateKind.Average);
        Assert.Equal(isPlain ? null : 0.25, average.TreesWeight);
        Assert.Equal(!isPlain, asksBlends);
    }
}
