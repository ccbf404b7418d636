using System.Text;
using FedActors.Core.Payloads;
using FedActors.Core.Training;

namespace FedActors.Simulation.Tests.Learning;

public sealed class StatisticsPlannerTests
{
    private static readonly int[] Sites = [0, 1, 2];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_loss_with_own_statistics_elects_the_model_if_it_is_clearly_lower(bool isMasked)
    {
        var run = new ScriptedTraining(ModelFamily.Own, isMasked: isMasked) { OwnLossAt = (_, round) => Fall(round) };

        run.Play(30, Sites, (_, round) => 1 + (0.01 * round));

        Assert.Equal((true, 29), (StatisticsPlanner.NeedsOwn(run.Last), run.BestRound));
        Assert.Equal(Fall(30), run.Last!.Metrics.ValidationLoss!.Value, 1e-9);
        Assert.Equal(1.3, StatisticsPlanner.FindMisfit(run.Last)!.Averaged, 1e-9);
        Assert.True(run.Plan!.Local.Automatic!.PrefersOwnStatistics);
    }

    [Fact]
    public void Alike_sites_compare_in_few_rounds_and_keep_the_averaged_statistics()
    {
        for (int seed = 0; seed < 20; seed++)
        {
            var random = new Random(seed);
            var run = new ScriptedTraining { OwnLossAt = (_, round) => Fall(round) * (0.93 + (0.14 * random.NextDouble())) };

            int compared = Enumerable.Range(0, 60)
                .Count(_ => run.Play(1, Sites, (_, round) => Fall(round)).Plan!.Local.Automatic!.ComparesStatistics);

            Assert.InRange(compared, 5, 12);
            Assert.Equal((false, null), (StatisticsPlanner.NeedsOwn(run.Last), run.Last!.Control!.Statistics!.Freezing));
        }
    }

    [Fact]
    public void Statistics_that_only_lag_are_refreshed_and_a_refreshed_model_is_exported()
    {
        var run = new ScriptedTraining(rounds: 16) { OwnLossAt = (_, round) => Fall(round) };
        List<int> refreshed = [];

        for (int round = 1; round <= 16; round++)
        {
            run.Play(1, Sites, (_, now) => (refreshed.Contains(now - 1) ? 1 : 3) * Fall(now));
            refreshed.AddRange(run.Plan!.Local.Automatic!.RefreshesStatistics ? [round] : []);
        }

        Assert.Equal([3, 11, 15], refreshed);
        Assert.Equal((false, 15), (StatisticsPlanner.NeedsOwn(run.Last), run.BestRound));
    }

    [Theory]
    [InlineData(1.5, false)]
    [InlineData(4, true)]
    public void Sites_with_different_classes_need_a_larger_lead(double ratio, bool needsOwn)
    {
        var run = new ScriptedTraining { ClassesAt = site => [site], OwnLossAt = (_, round) => Fall(round) };

        run.Play(6, Sites, (_, round) => round == 1 ? 1 : ratio * Fall(round));

        Assert.Equal(needsOwn, StatisticsPlanner.NeedsOwn(run.Last));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Freezing_continues_only_if_it_narrows_the_gap(bool helps)
    {
        var run = new ScriptedTraining { OwnLossAt = (_, round) => Fall(round) };
        bool IsFrozen() => run.Plan!.Local.Automatic!.FreezesStatistics;

        int frozen = Enumerable.Range(0, 30).Count(_ =>
            run.Play(1, Sites, (_, round) => helps && IsFrozen() ? Fall(round) : 1.2) is not null && IsFrozen());

        Assert.Equal(helps ? (21, FreezingState.Kept) : (6, FreezingState.Abandoned), (frozen, FindTrial(run).State));
        Assert.Equal(!helps, StatisticsPlanner.NeedsOwn(run.Last));
    }

    [Fact]
    public void A_joiner_with_another_instrument_is_noticed_after_one_refresh()
    {
        var run = new ScriptedTraining { OwnLossAt = (_, round) => Fall(round) };
        run.Play(18, Sites, (_, round) => Fall(round));
        Assert.False(StatisticsPlanner.NeedsOwn(run.Last));

        run.Play(3, [.. Sites, 3], (site, round) => site == 3 ? 3 : Fall(round));

        Assert.True(StatisticsPlanner.NeedsOwn(run.Last));
    }

    [Fact]
    public void A_model_without_statistics_has_no_trace_of_them()
    {
        var run = new ScriptedTraining().Play(5, Sites, (_, round) => Fall(round));

        Assert.Null(StatisticsPlanner.NeedsOwn(run.Last));
        Assert.DoesNotContain("statistics", Encoding.UTF8.GetString(run.Last!.ToJson()), StringComparison.OrdinalIgnoreCase);
    }

    private static FreezingTrial FindTrial(ScriptedTraining run) => run.Last!.Control!.Statistics!.Freezing!;

    private static double Fall(int round) => 0.2 + (0.8 / round);
}
