using FedActors.Core.Training;

namespace FedActors.Simulation.Tests.Learning;

public sealed class TrainingControllerTests
{
    private static readonly int[] All = [0, 1, 2, 3], Three = [0, 1, 2];

    [Fact]
    public void A_run_improves_then_settles_at_lower_rates_and_is_then_done()
    {
        ScriptedTraining run = new ScriptedTraining().Play(20, All, Overfitting);
        Assert.Equal((AutomaticPhase.Improving, 1.0), (run.Phase, run.Last!.Control!.Rate));

        run.Play(15, All, Overfitting);
        Assert.Equal((AutomaticPhase.Settling, 0.5), (run.Phase, run.Last!.Control!.Rate));

        run.Play(999, All, Overfitting);
        Assert.Equal((AutomaticPhase.Done, 65, 19), (run.Phase, run.Round, run.BestRound));
    }

    [Theory]
    [InlineData(0.52, 0.495, false)]
    [InlineData(0.6, 0.495, true)]
    [InlineData(0.6, 0.46, false)]
    public void After_overfitting_a_chance_gain_does_not_replace_the_best_model(double peak, double loss, bool keeps)
    {
        ScriptedTraining run = new ScriptedTraining().Play(20, All, Overfitting).Play(5, All, (_, _) => peak);

        run.Play(1, All, (_, _) => loss);

        Assert.Equal(keeps ? 19 : 25, run.BestRound);
    }

    [Fact]
    public void Stated_rounds_export_a_validated_model_even_while_the_loss_falls() =>
        Assert.Equal(9, new ScriptedTraining(rounds: 10).Play(10, All, Overfitting).BestRound);

    [Theory]
    [InlineData(false, 0.95, true)]
    [InlineData(true, 0.95, true)]
    [InlineData(false, 0.8, false)]
    [InlineData(true, 0.8, false)]
    public void Without_a_site_only_a_clear_gain_replaces_the_best_model(bool isMasked, double factor, bool keeps)
    {
        ScriptedTraining run = new ScriptedTraining(isMasked: isMasked)
            .Play(20, All, (site, round) => (site == 3 ? 2.5 : 0.5) * Overfitting(site, round));

        // The absent site had the difficult rows, so the pooled loss halves at once.
        run.Play(12, Three, (_, round) => round == 21 ? 0.25 : 0.25 * factor);

        Assert.Equal((keeps, keeps), (run.BestRound == 19, run.Phase == AutomaticPhase.Protecting));
    }

    [Fact]
    public void A_death_in_the_second_round_does_not_hold_the_run_back() =>
        Assert.Equal(19, new ScriptedTraining().Play(1, All, Overfitting).Play(999, Three, Overfitting).BestRound);

    [Theory]
    [InlineData(0.51, true)]
    [InlineData(0.49, false)]
    public void After_a_return_the_best_models_measured_loss_applies_again(double loss, bool keeps)
    {
        ScriptedTraining run = new ScriptedTraining().Play(20, All, Overfitting).Play(12, Three, (_, _) => 0.25);

        run.Play(1, All, (_, _) => 2).Play(3, All, (_, _) => loss);

        Assert.Equal((AutomaticPhase.CatchingUp, keeps), (run.Phase, run.BestRound == 19));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_newcomer_replaces_the_best_model_only_if_it_gains_more_than_the_others_have_lost(bool learns)
    {
        ScriptedTraining run = new ScriptedTraining().Play(40, Three, Overfitting);

        run.Play(999, All, (site, round) => site == 3 && learns && round < 45 ? 5 : Overfitting(site, round));

        Assert.Equal(learns ? 44 : 19, run.BestRound);
    }

    [Fact]
    public void After_a_growth_the_widened_best_model_stands_in_until_the_sites_validate_again()
    {
        ScriptedTraining run = new ScriptedTraining().Play(40, All, Overfitting).Grow();

        Assert.Equal(41, run.Play(4, Three, Overfitting).BestRound);
        Assert.Equal(45, run.Play(1, All, Overfitting).BestRound);
    }

    [Fact]
    public void A_death_soon_after_a_join_does_not_keep_a_model_that_has_hardly_seen_the_new_class()
    {
        var run = new ScriptedTraining { ClassesAt = site => site < 3 ? [0, 1] : [0, site] };
        static double Learning(int site, int round) => site == 4 ? Math.Max(0.5, 5 - (0.3 * (round - 21))) : 0.5;
        run.Play(20, All, Overfitting).Play(8, [.. All, 4], Learning);

        run.Play(999, [.. Three, 4], Learning);

        Assert.InRange(run.BestRound!.Value, 21 + AutomaticPhases.CatchUpRounds - 1, 999);
    }

    [Fact]
    public void A_newcomer_that_a_badly_overfitted_model_fails_on_does_not_displace_the_best_model()
    {
        ScriptedTraining run = new ScriptedTraining().Play(20, All, Overfitting).Play(10, All, (_, _) => 1);

        run.Play(1, [.. All, 4], (site, _) => site == 4 ? 4 : 1).Play(999, [.. All, 4], (_, _) => run.Recalled == 19 ? 0.5 : 1);

        Assert.Equal(19, run.BestRound);
    }

    [Fact]
    public void Tiny_gains_on_separable_classes_do_not_prolong_a_run_that_protects_a_class()
    {
        var run = new ScriptedTraining { ClassesAt = site => site < 3 ? [0, 1] : [0, 2] };
        static double Separating(int site, int round) => round == 1 ? 1.5 : 0.05 * Math.Pow(0.998, round);

        run.Play(6, All, Separating).Play(999, Three, Separating);

        Assert.InRange(run.Round, 20, 100);
    }

    [Fact]
    public void The_server_coasts_once_and_the_sites_then_distil_a_class_until_its_holder_is_back()
    {
        ScriptedTraining run = new ScriptedTraining { ClassesAt = OwnClassAtLastSite }.Play(10, All, Overfitting);
        Assert.Equal((null, null), (run.Last!.Control!.CoastsBelow, run.Plan!.Local.Automatic!.Protection));

        Assert.Equal(4, run.Play(1, Three, Overfitting, silent: 3).Last!.Control!.CoastsBelow);

        var protection = run.Play(5, Three, Overfitting, silent: 3).Plan!.Local.Automatic!.Protection!;
        Assert.Equal((12, 2, null), (protection.Since, protection.Classes!.Single(), run.Last!.Control!.CoastsBelow));
        Assert.Null(run.Play(2, All, Overfitting).Plan!.Local.Automatic!.Protection);
    }

    [Fact]
    public void A_site_that_disconnects_before_its_first_round_closes_is_protected()
    {
        var run = new ScriptedTraining();
        run.ClassesAt = site => site == 3 && run.Plan is not null ? null : OwnClassAtLastSite(site);

        run.Play(1, All, Overfitting).Play(1, Three, Overfitting);

        Assert.Equal([2], run.Plan!.Local.Automatic!.Protection!.Classes!);
    }

    [Fact]
    public void A_site_that_is_excluded_as_faulty_is_not_protected()
    {
        ScriptedTraining run = new ScriptedTraining { ClassesAt = OwnClassAtLastSite }.Play(20, All, Overfitting);

        run.Excluded = [3];
        run.Play(1, All, (_, _) => 0.5).Play(10, Three, (_, _) => 0.49);

        Assert.Equal((30, null), (run.BestRound, run.Plan!.Local.Automatic!.Protection));
    }

    [Fact]
    public void A_script_that_cannot_distil_keeps_the_model_that_knows_every_class()
    {
        var run = new ScriptedTraining(ModelFamily.Own) { ClassesAt = OwnClassAtLastSite };

        run.Play(20, All, Overfitting).Play(999, Three, (_, round) => 10.0 / round);

        Assert.Equal((AutomaticPhase.Done, 19, null), (run.Phase, run.BestRound, run.Plan!.Local.Automatic!.Protection));
    }

    [Fact]
    public void A_linear_model_that_is_fitted_to_all_rows_keeps_its_last_round_with_all_sites()
    {
        ScriptedTraining run = new ScriptedTraining(ModelFamily.LinearClassifier).Play(50, All, Overfitting);
        Assert.Equal((AutomaticPhase.Annealing, null), (run.Phase, run.BestRound));

        Assert.Equal(50, run.Play(30, Three, Overfitting).BestRound);
        Assert.Null(run.Play(999, All, Overfitting).BestRound);
    }

    [Fact]
    public void A_shift_that_takes_over_a_converged_model_moves_it_by_its_share()
    {
        ScriptedTraining run = new ScriptedTraining().Play(40, [0, 1], Overfitting).Play(20, [2, 3], (_, round) => 90.0 / round);

        Assert.Equal((new(41) { Share = 0.5 }, 59), (run.Plan!.Local.Automatic!.Protection, run.BestRound));
    }

    [Fact]
    public void However_sites_come_and_go_the_run_ends_and_a_worse_model_never_wins()
    {
        var random = new Random(71);
        for (int trial = 0; trial < 40; trial++)
        {
            double[] difficulty = [.. All.Select(_ => 0.2 + random.NextDouble())];
            double LossAt(int site, int round) => difficulty[site] * Overfitting(site, round);
            ScriptedTraining run = new ScriptedTraining(isMasked: trial % 2 == 0).Play(22, All, LossAt);
            while (!run.HasEnded && run.Round < 900)
            {
                run.Play(random.Next(9, 25), [.. All.Except([random.Next(4)])], LossAt).Play(random.Next(1, 20), All, LossAt);
            }

            Assert.Equal((true, 19), (run.HasEnded, run.BestRound));
        }
    }

    private static int[] OwnClassAtLastSite(int site) => site == 3 ? [0, 2] : [0, 1];

    /// <summary>The loss falls to 0.5 in round 20, which validates the model of round 19, and then rises slowly.</summary>
    private static double Overfitting(int site, int round) => round <= 20 ? 10.0 / round : 0.5 + (0.002 * (round - 20));
}
