using FedActors.Core.Identity;
using FedActors.Core.Privacy;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Noise;

namespace FedActors.Core.Tests.SecureAggregation;

public sealed class SecAggOptionsTests
{
    [Theory]
    [InlineData(10, 0.2, 0.0)]
    [InlineData(24, 0.4, 0.1)]
    [InlineData(60, 0.3, 0.1)]
    public void Honest_survivors_alone_make_the_noise_that_is_accounted(int cohort, double dropout, double corruption)
    {
        const int Dimension = 1000;
        var privacy = new RoundPrivacy(PrivacyMechanism.Distributed, ClipNorm: 0.5, SumMultiplier: 3, CountNoise: null, Denominator: cohort);
        var options = new SecAggOptions { Dimension = Dimension, DropoutRate = dropout, CorruptionRate = corruption };

        MaskedTask task = MaskPlanning.TaskFor(
            options, "run", new RoundNumber(1), 1, default, cohort, quorum: 2, clip: 0.5, privacy);

        double sensitivity = Math.ScaleB(0.5, task.Setting.Encoding.Exponent) + (Math.Sqrt(Dimension) / 2);
        int honest = task.Setting.SurvivorsMin - task.Setting.ColludersMax;
        Assert.True(task.NoiseDeviation!.Value * Math.Sqrt(honest) >= 3 * sensitivity);
        Assert.InRange(task.NoiseDeviation.Value * Math.Sqrt(honest), 0, 3.01 * sensitivity);
        Assert.Null(task.Setting.Validate());
    }

    [Theory]
    [InlineData(SecAggKind.SecaggPlus, NoiseKind.Skellam)]
    [InlineData(SecAggKind.SecaggPlus, NoiseKind.DiscreteGaussian)]
    [InlineData(SecAggKind.Paillier, NoiseKind.DiscreteGaussian)]
    internal void Noise_on_sum_and_count_together_is_what_the_run_promises(SecAggKind kind, NoiseKind noise)
    {
        var promised = new ClientPrivacy
        {
            Mechanism = PrivacyMechanism.Distributed, Noise = noise, Accountant = AccountantKind.Rdp, PopulationSize = 30, NoiseMultiplier = 1.5, EpsilonMax = 8, Delta = 1e-3,
            AdaptiveClip = new AdaptiveClipOptions { Enabled = true, CountNoise = 2 },
        };
        var options = new SecAggOptions { Kind = kind, Dimension = 500, DropoutRate = 0.1, CorruptionRate = 0.05 };

        MaskedTask task = MaskPlanning.TaskFor(
            options, "run", new RoundNumber(1), 1, default, 30, 20, 0.5, PrivacyPlanning.ForRound(promised, 0.5, 30), finest: 30);

        Assert.Equal((noise, true, 502), (task.Noise, task.Setting.CountsClip, task.Setting.Elements));
        Assert.InRange(NoiseShare.Multiplier(task, 0.5), 1.5, 1.503);
        Assert.InRange(NoiseShare.Multiplier(task with { CountDeviation = task.CountDeviation / 2 }, 0.5), 0, 1.4);
    }

    [Fact]
    public void Encrypted_sums_have_the_scale_of_sums_in_the_clear()
    {
        var options = new SecAggOptions { Kind = SecAggKind.Paillier, Dimension = 100 };

        SecAggSetting setting = MaskPlanning.TaskFor(
            options, "run", new RoundNumber(1), 1, default, 10, 6, 1, null, finest: 29).Setting;

        Assert.Equal((64, 29, 2048), (setting.Encoding.RingBits, setting.Encoding.Exponent, setting.KeyBits));
        Assert.Equal((4, 2), (setting.Degree, setting.Threshold));
        Assert.Equal(4 * 4 * 512, setting.BodyLength);
    }

    [Fact]
    public void Model_that_is_too_large_to_encrypt_is_refused_with_the_numbers()
    {
        var options = new SecAggOptions { Kind = SecAggKind.Paillier, Dimension = 7850 };

        string? flaw = MaskPlanning.ValidateFor(options, cohort: 10, quorum: 6, clip: 1, privacy: null);

        Assert.StartsWith("A model of 7850 parameters needs 262 ciphertexts for each of 4 key holders. That is 536 kB", flaw, StringComparison.Ordinal);
        Assert.Contains("The limit is 64 ciphertexts per key, or 1919 parameters", flaw, StringComparison.Ordinal);
        Assert.Null(MaskPlanning.ValidateFor(options with { Dimension = 1919 }, 10, 6, 1, null));
        Assert.NotNull(MaskPlanning.ValidateFor(options with { Dimension = 1920 }, 10, 6, 1, null));
        Assert.NotNull(MaskPlanning.ValidateFor(options with { Dimension = 10 }, 129, 6, 1, null));
    }

    [Fact]
    public void Cohort_that_hides_nobody_is_refused_in_a_sentence()
    {
        string? flaw = MaskPlanning.ValidateFor(new SecAggOptions(), cohort: 2, quorum: 1, clip: 1, privacy: null);

        Assert.NotNull(flaw);
        Assert.DoesNotContain("Parameter", flaw, StringComparison.Ordinal);
    }
}
