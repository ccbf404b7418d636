using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Findings;
using FedActors.Core.Identity;
using FedActors.Core.Payloads;
using FedActors.Core.Rounds;
using FedActors.Core.Safetensors;
using FedActors.Core.Training;
using FedActors.Data.Examples;
using FedActors.Federation.Tasks;
using FedActors.Simulation.Chaos;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Faults;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Learning;

/// <summary>The exported model is chosen from what the same sites have said of a few finalists.</summary>
public sealed class FinalistTests
{
    private static readonly int[] Five = [0, 1, 2, 3, 4], Four = [0, 1, 2, 3], Three = [0, 1, 2];

    [Fact]
    public void Progress_is_never_taken_for_a_difference_between_sites()
    {
        var random = new Random(88);
        for (int trial = 0; trial < 30; trial++)
        {
            double[] difficulty = [.. Five.Select(_ => 0.2 + random.NextDouble())];
            var run = new ScriptedTraining(rounds: 20, isMasked: trial % 2 == 0);
            while (run.Round < 20)
            {
                int[] present = [.. Five.Except([random.Next(6), random.Next(6)])];
                int rounds = Math.Min(20 - run.Round, random.Next(2, 7));
                run.Play(rounds, present, (site, round) => difficulty[site] * Math.Pow(0.8, run.Recalled + 1 ?? round));
                Assert.InRange(run.Last!.ListFinalists().Length, 1, Election.FinalistsMax);
            }

            Assert.InRange(run.BestRound!.Value, 17, 19);
        }
    }

    [Theory]
    [InlineData(new[] { 0, 1, 2, 3 })]
    [InlineData(new[] { 0, 1 })]
    public void Under_masks_a_recovery_from_an_overshoot_is_not_taken_for_easier_sites(int[] later)
    {
        double[] losses = [2.3, 1.8, 1.3, 2.1, 3.1, 1.3, 1.1, 0.9, 0.8, 0.7];
        double Swinging(int site, int round) => losses[round - 1];
        ScriptedTraining run = new ScriptedTraining(rounds: 10, isMasked: true) { Consenting = [] }.Play(5, Three, Swinging);

        Assert.Equal(9, run.Play(5, later, Swinging).BestRound);
    }

    [Fact]
    public void Under_masks_easier_sites_do_not_make_an_overfitted_model_the_best()
    {
        static double Overfitting(int site, int round) => (site == 3 ? 4 : 1) * (round <= 20 ? 10.0 / round : 0.025 * round);
        ScriptedTraining run = new ScriptedTraining(isMasked: true) { Consenting = [] }.Play(30, Four, Overfitting);

        Assert.Equal(19, run.Play(5, Three, Overfitting).BestRound);
    }

    [Theory]
    [InlineData(new[] { 0, 1, 2, 3 }, 0.8, 23)]
    [InlineData(new[] { 0, 1, 2, 3 }, 0.1, 19)]
    [InlineData(new[] { 0, 1, 2 }, 0.8, 19)]
    public void A_small_gain_after_a_departure_counts_only_if_the_site_was_like_the_others(int[] measured, double cosine, int best)
    {
        ScriptedTraining run = new ScriptedTraining().Play(20, Four, Peaking);
        run.Last = run.Last! with { Control = run.Last.Control! with { Likeness = new(measured, cosine) } };

        Assert.Equal(best, run.Play(4, Three, (_, _) => 0.475).BestRound);
    }

    [Theory]
    [InlineData(0.5, true)]
    [InlineData(3, false)]
    public void The_newcomers_score_of_the_earlier_model_decides(double score, bool keeps)
    {
        ScriptedTraining run = new ScriptedTraining().Play(30, Three, Peaking);

        run.Play(5, Four, (site, _) => (run.Recalled, site) switch { (null, _) => 0.7, (_, 3) => score, _ => 0.5 });

        Assert.Equal(keeps, run.BestRound == 19);
    }

    [Fact]
    public void A_loss_that_stays_high_does_not_raise_the_weight_decay_without_end()
    {
        ScriptedTraining run = new ScriptedTraining(rounds: 300).Play(200, Three, Peaking);

        Assert.Equal((AutomaticPhase.Done, 9), (run.Phase, run.Last!.Control!.Decay));
    }

    [Fact]
    public void A_model_that_predates_a_join_names_the_site_that_it_lacks()
    {
        ScriptedTraining run = new ScriptedTraining().Play(30, Three, Peaking);
        run.Play(5, Four, (_, _) => run.Recalled is null ? 0.7 : 0.5);
        var evidence = new ModelEvidence(RunSettings.Defaults with { Automatic = new(ModelFamily.Network, null) })
        {
            Last = run.Last, ListFitted = () => Three,
        };

        Assert.Equal(["site 3"], Finding.FindAll(evidence).OfType<Finding.ModelPredatesJoin>().Single().Sites);
    }

    [Theory]
    [InlineData(62, false)]
    [InlineData(80, true)]
    public void A_run_is_still_improving_only_if_its_latest_models_win(int lastGain, bool warns)
    {
        double LossIn(int round) => Math.Pow(0.98, Math.Min(round, lastGain)) * (round > lastGain ? 1.01 : 1);
        ScriptedTraining run = new ScriptedTraining(rounds: 1000).Play(80, Three, (_, round) => LossIn(round));
        var evidence = new ModelEvidence(RunSettings.Defaults with { RoundsMax = 1000 })
        {
            Last = run.Last,
            ReadRounds = (from, count) =>
                Enumerable.Range(from, count).Select(round => new RoundMetrics(1) { ValidationLoss = LossIn(round) }),
        };

        Assert.Equal(warns, Finding.FindAll(evidence).Any(finding => finding is Finding.StillImproving));
    }

    [Fact]
    public void A_join_discards_no_progress_while_a_site_misses_a_few_rounds()
    {
        static double Falling(int site, int round) => Math.Pow(0.97, round);
        ScriptedTraining run = new ScriptedTraining().Play(30, Four, Falling).Play(1, Three, Falling, silent: 3);

        run.Play(1, [.. Three, 4], Falling, silent: 3);
        Assert.Equal(29, run.BestRound);

        Assert.Null(run.Play(1, [.. Three, 4], Falling, silent: 3).Recalled);
    }

    [Theory]
    [InlineData(new[] { 0, 1, 2, 3 }, 19)]
    [InlineData(new[] { 0, 1, 2 }, null)]
    [InlineData(new[] { 1, 2, 3 }, null)]
    public void Under_masks_a_model_is_scored_again_only_if_every_site_consents(int[] consenting, int? recalled)
    {
        ScriptedTraining run = new ScriptedTraining(isMasked: true) { Consenting = consenting }.Play(30, Three, Peaking);

        Assert.Equal((recalled, 19), (run.Play(2, Four, Peaking).Recalled, run.BestRound));
    }

    [Theory]
    [InlineData(false, 24)]
    [InlineData(true, null)]
    public void A_return_takes_the_run_back_only_to_a_model_whose_lead_was_measured(bool isMasked, int? recalled)
    {
        ScriptedTraining run = new ScriptedTraining(isMasked: isMasked) { Consenting = Four }.Play(10, Four, (_, _) => 1);
        run.Play(20, Three, (_, round) => 0.2 + (0.01 * Math.Abs(round - 25))).Play(2, Four, (_, _) => 0.5);

        Assert.Equal((recalled, recalled), (run.Recalled, run.Last!.Return?.To));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_returning_site_restores_the_finalist_that_the_others_had_replaced_at_its_expense(bool isMasked)
    {
        ScriptedTraining run = new ScriptedTraining(isMasked: isMasked).Play(20, Four, Peaking);
        Assert.Equal(23, run.Play(1, Three, (_, _) => 0.5).Play(3, Three, (_, _) => 0.3).BestRound);

        Assert.Equal(19, run.Play(1, Four, (site, _) => site == 3 ? 3 : 0.3).BestRound);
    }

    [Theory]
    [InlineData(0.49, 19)]
    [InlineData(0.4, 31)]
    public void A_record_without_finalists_continues_with_its_best_model(double loss, int best)
    {
        ScriptedTraining run = new ScriptedTraining().Play(30, Four, Peaking);
        TrainingControl control = run.Last!.Control!;
        ValidationHistory stored = control.History! with { Weight = 400, Margin = 0.05 };
        run.Last = run.Last with { Control = control with { Evidence = null, History = stored } };

        Assert.Equal(best, run.Play(1, Four, Peaking).Play(1, Four, (_, _) => loss).BestRound);
    }

    [Fact]
    public void A_store_keeps_each_finalist_until_it_is_replaced()
    {
        Sha256Digest[] models = [.. Enumerable.Range(0, 6).Select(round => Sha256Digest.Of([(byte)round]))];
        var kept = new RecentModels(keptMax: 2, first: models[0]);
        kept.Prefer([models[1], models[2]]);

        Assert.Equal([models[3]], models.SelectMany(kept.Commit).ToArray());
        Assert.Equal([models[1]], kept.Prefer([models[2], models[5]]));
    }

    [Theory]
    [InlineData("none")]
    [InlineData("secagg-plus, dropout-rate = 0")]
    public void A_newcomer_scores_the_model_from_before_the_overfitting_although_the_leader_dies(string encryption)
    {
        var options = TabularSettings.Reader.ReadText(
            $$"""
            name = recall, seed = 3, threads = 1, training { automatic = true, learning-rate = 0.3, weight-decay = 0 }
            model { kind = mlp, hidden = [16] }, data { source = blobs, centres = 4 }
            run { rounds = 50, cohort = all, members-min = 3, uploads-min = 3 }, aggregation { encryption = {{encryption}} }
            """,
            "test");
        var sets = new UnlikeSites(3, 4, Holder: null).DrawTrainingSets();
        Cue[] cues = [new Cue(CueKind.Join, 3).InRound(20), new Cue(CueKind.KillLeader).InRound(22)];
        var world = new ClusterOptions { Run = options.Run, Client = options.Clients, Cues = cues, Agreements = ChaosWorld.Reused };
        var scenario = new Scenario(options, world, FederatedTask.FromExamples(options, new SiteSets(sets, sets)));
        using var cluster = new SimulatedCluster(scenario.Task, scenario.Cluster);

        cluster.Start();
        cluster.Run(TimeSpan.FromHours(1), () => cluster.FirstRun.End is not null);

        IReadOnlyList<RoundRecord> records = cluster.FirstRun.Journal.ReadDisk();
        Finalist recalled = records[21].Control!.Evidence!.FindRecalledIn(21)!;
        Assert.Contains(
            records.SelectMany(record => record.Control!.Evidence?.Finalists ?? []),
            finalist => finalist.Round == recalled.Round && finalist.Cohort.SequenceEqual(Four));
        Assert.Equal(records[recalled.Round - 1].Metrics.EvaluatedLoss!.Value, records[20].Metrics.EvaluatedLoss!.Value, 0.02);
        Assert.Equal((50, encryption == "none"), (records.Count, records[21].Model == recalled.Model));
        Assert.NotEqual(records[20].Epoch, records[21].Epoch);
    }

    /// <summary>Round 20 validates the best model, which is that of round 19.</summary>
    private static double Peaking(int site, int round) => round <= 20 ? 10.0 / round : 0.7;
}
