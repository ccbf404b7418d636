using FedActors.Configuration;
using FedActors.Configuration.Tabular;
using FedActors.Core.Identity;
using FedActors.Core.Policy;
using FedActors.Hocon;
using FedActors.Hocon.Values;

namespace FedActors.Federation.Tests.Configuration;

public sealed class PolicyReaderTests
{
    [Fact]
    public void Any_setting_puts_a_policy_in_force_and_none_leaves_everything_allowed()
    {
        Assert.Null(Read(""));
        Assert.Empty(Read("cohort-min = 3")!.Runs);
        Assert.Equal(SiteMetrics.None, Read("runs = [\"*\"]")!.Metrics.Allowed);
        Assert.Null(Read("enabled = false, runs = [\"*\"]"));
    }

    [Fact]
    public void Every_rule_is_read()
    {
        SitePolicy policy = Read($$"""
            runs = ["mnist-*"], models = [199210, "{{Sha256Digest.Of("model"u8)}}"], cohort-min = 10, encryption-required = true, receipts-required = true
            privacy { required = client, epsilon-max = 8, clip-max = 1.5, noise-min = 1.1, total-epsilon-max = 20, total-delta = 1e-6 }
            masks { collusion-min = 0.2, neighbours-min = 40, threshold-min = 5 }
            rounds-per-day = 40, metrics = [steps, train-loss], metrics-bound = 10, metrics-noise = 0.1
            """)!;

        Assert.Equal(["mnist-*"], policy.Runs);
        Assert.Equal([199210], policy.Dimensions);
        Assert.Equal([Sha256Digest.Of("model"u8)], policy.Models);
        Assert.Equal((10, true, true, PrivacyUnit.Client), (policy.CohortMin, policy.EncryptionRequired, policy.ReceiptsRequired, policy.PrivacyRequired));
        Assert.Equal((8, 1.5, 1.1, 40), (policy.EpsilonMax, policy.ClipMax, policy.NoiseMin, policy.RoundsPerDay));
        Assert.Equal((20, 1e-6), (policy.TotalEpsilonMax, policy.TotalDelta));
        Assert.Equal(new MaskStrength { CollusionMin = 0.2, NeighboursMin = 40, ThresholdMin = 5 }, policy.Masks);
        Assert.Equal(new MetricsPolicy { Allowed = SiteMetrics.Steps | SiteMetrics.TrainLoss, Bound = 10, Noise = 0.1 }, policy.Metrics);
    }

    [Theory]
    [InlineData("metrics = [accuracy]", "node.policy.metrics", "global-accuracy")]
    [InlineData("models = [small]", "node.policy.models", "64 hexadecimal digits")]
    [InlineData("models = [0]", "node.policy.models", "found \"0\"")]
    [InlineData("metrics-noise = 0.0001", "node.policy.metrics-noise", "Less noise than that gives no protection")]
    [InlineData("cohort-min = 0", "node.policy.cohort-min", "at least 1")]
    [InlineData("privacy.required = everybody", "node.policy.privacy.required", "none, example, client")]
    [InlineData("privacy.required = client", "node.policy.privacy.required", "for example epsilon-max = 8")]
    [InlineData("privacy { required = example, clip-max = 1 }", "node.policy.privacy.required", "found \"example\" without a limit")]
    [InlineData("chort-min = 5", "node.policy.chort-min", "did you mean 'cohort-min'?")]
    public void A_mistake_is_refused_by_name(string text, string setting, string piece)
    {
        HoconException error = Assert.Throws<HoconException>(() => Read(text));

        Assert.Contains(setting, error.Message, StringComparison.Ordinal);
        Assert.Contains(piece, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("privacy { required = client, epsilon-max = 8 }")]
    [InlineData("privacy { required = client, noise-min = 1 }")]
    [InlineData("privacy { required = client, total-epsilon-max = 8 }")]
    [InlineData("privacy.required = example }, node.example-privacy { epsilon-max = 8")]
    public void Privacy_is_required_with_one_bound(string text) => Assert.NotEqual(PrivacyUnit.None, Read(text)!.PrivacyRequired);

    private static SitePolicy? Read(string policy) => TabularSettings.Reader.ReadNode(Texts.Section(
        $"node.seeds = [\"https://seed:7443\"]\n{(policy.Length == 0 ? "" : $"node.policy {{ {policy} }}")}")).Rules.Policy;
}
