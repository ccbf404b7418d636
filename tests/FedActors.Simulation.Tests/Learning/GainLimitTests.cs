using FedActors.Core.Payloads;
using FedActors.Core.Strategies;
using FedActors.Core.Training;

namespace FedActors.Simulation.Tests.Learning;

public sealed class GainLimitTests
{
    private static readonly int[] All = [0, 1, 2, 3], Three = [0, 1, 2];

    [Theory]
    [InlineData(false, 3, 1.5)]
    [InlineData(true, 3, 1.5)]
    [InlineData(false, 1.2, 1)]
    public void A_step_that_raises_the_loss_limits_the_gain_to_half_but_not_below_FedAvg(bool isMasked, double gain, double limit)
    {
        ScriptedTraining run = Begin(ModelFamily.Own, isMasked);

        TrainingControl control = Step(run, gain, All, _ => 0.6);

        Assert.Equal(limit, AveragedAdam.NextGain(control with { Gain = gain }, cosine: 1));
    }

    [Fact]
    public void Sites_with_different_classes_keep_a_longer_step()
    {
        ScriptedTraining run = Begin(ModelFamily.Own);
        run.ClassesAt = site => [site];

        Assert.Equal(1.5, Step(run, gain: 1.2, All, _ => 0.6).GainLimit);
    }

    [Fact]
    public void The_limit_rises_only_with_a_new_best_model()
    {
        ScriptedTraining run = Begin(ModelFamily.Own);
        Step(run, gain: 3, All, _ => 0.8);

        Assert.Equal(1.5, Step(run, gain: 1.5, All, _ => 0.6).GainLimit);
        Assert.True(Step(run, gain: 1.5, All, _ => 0.4).GainLimit > 1.5);
    }

    [Fact]
    public void The_remaining_sites_show_an_overshoot_while_the_pooled_loss_waits_for_an_absent_one() =>
        Assert.Equal(1.5, Step(Begin(ModelFamily.Own), gain: 3, Three, _ => 0.6).GainLimit);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_newcomer_with_a_high_loss_is_no_overshoot(bool isMasked) =>
        Assert.Null(Step(Begin(ModelFamily.Own, isMasked), gain: 3, [.. All, 4], site => site == 4 ? 3 : 0.49).GainLimit);

    [Fact]
    public void A_newcomer_lifts_the_limit()
    {
        ScriptedTraining run = Begin(ModelFamily.Own);
        Step(run, gain: 3, All, _ => 0.6);

        Assert.Null(Step(run, gain: 1.5, [.. All, 4], _ => 0.7).GainLimit);
    }

    [Fact]
    public void After_a_join_the_run_returns_only_to_a_model_that_outlasts_an_overshoot()
    {
        ScriptedTraining run = Begin(ModelFamily.Own).Play(1, All, (_, _) => 0.6);

        Assert.Null(run.Play(5, [.. All, 4], (_, _) => 0.6).Recalled);
        Assert.Equal(3, run.Play(1, [.. All, 4], (_, _) => 0.6).Recalled);
    }

    [Fact]
    public void A_built_in_network_gets_no_limit() =>
        Assert.Null(Step(Begin(ModelFamily.Network), gain: 3, All, _ => 0.6).GainLimit);

    /// <summary>The loss falls to 0.5.</summary>
    private static ScriptedTraining Begin(ModelFamily family, bool isMasked = false) =>
        new ScriptedTraining(family, isMasked: isMasked).Play(4, All, (_, round) => 2.0 / round);

    /// <summary>Scores the model to which a step with this gain has led.</summary>
    private static TrainingControl Step(ScriptedTraining run, double gain, int[] sites, Func<int, double> lossAt)
    {
        run.Last = run.Last! with { Control = run.Last.Control! with { Gain = gain } };
        return run.Play(1, sites, (site, _) => lossAt(site)).Last!.Control!;
    }
}
