using System.Text.Json;
using FedActors.Core.Privacy.Accounting;
using FedActors.Core.Tests.Golden;
using FedActors.Security.Accounting;

namespace FedActors.Core.Tests.Privacy.Accounting;

public sealed class RdpAccountantTests : AccountantContract
{
    private static readonly double[] OpacusOrders = [.. Enumerable.Range(11, 99).Select(t => t / 10.0), .. Enumerable.Range(12, 52).Select(o => (double)o)];

    private protected override IPrivacyAccountant Accountant { get; } = new RdpAccountant();

    [Theory]
    [MemberData(nameof(GoldenSettings))]
    public void Epsilon_is_that_of_opacus_at_the_same_orders(string id)
    {
        (PrivacyEvent[] events, double delta, JsonElement expected) = Golden(id);
        var accountant = new RdpAccountant(OpacusOrders);
        Assert.Equal(expected.GetProperty("opacus_rdp").GetDouble(), accountant.Epsilon(events, delta), 1e-6);
        Assert.Equal(expected.GetProperty("opacus_rdp").GetDouble(), Accountant.Epsilon(events, delta), 1e-6);
        Assert.True(expected.GetProperty("dp_accounting_rdp").GetDouble() >= Accountant.Epsilon(events, delta) - 1e-9);
    }

    [Theory]
    [InlineData("dp.rdp_single_step.q0.01_s1.0")]
    [InlineData("dp.rdp_single_step.q0.1_s2.0")]
    [InlineData("dp.rdp_single_step.q0.01_s2.5")]
    public void One_release_has_the_golden_divergences(string id)
    {
        JsonElement golden = GoldenCases.Privacy(id), inputs = golden.GetProperty("inputs");
        double rate = inputs.GetProperty("sampling_rate").GetDouble(), noise = inputs.GetProperty("noise_multiplier").GetDouble();
        JsonProperty[] all = [.. golden.GetProperty("expected").EnumerateObject().SelectMany(group => group.Value.EnumerateObject())];
        Assert.Equal(11, all.Length);
        Assert.All(all, point => Assert.Equal(1, SampledGaussianDivergence.Divergence(double.Parse(point.Name), noise, rate) / point.Value.GetDouble(), 1e-9));
    }

    [Theory]
    [InlineData(0.5, 0.3)]
    [InlineData(1, 0.01)]
    [InlineData(3, 1e-6)]
    [InlineData(20, 0.5)]
    public void Integration_and_binomial_sum_agree_at_whole_orders(double noise, double rate) => Assert.All(
        new[] { 2, 3, 7, 20, 64 },
        order => Assert.Equal(1, SampledGaussianDivergence.LogMoment(order, noise, rate) / SampledGaussianDivergence.LogMomentAtInteger(order, noise, rate), 1e-8));

    [Fact]
    public void A_constant_divergence_converts_as_the_reference_does()
    {
        double[] orders = [.. Enumerable.Range(2, 31).Select(o => (double)o)];
        Assert.Equal(1.32783806176, RdpAccountant.Epsilon(orders, [.. orders.Select(_ => 1.1)], 1e-5), 1e-9);
    }

    [Fact]
    public void One_gaussian_release_at_fine_orders_has_the_golden_epsilon() => Assert.Equal(
        1, new RdpAccountant([.. Enumerable.Range(1001, 98_999).Select(i => i / 1000.0)]).Epsilon([Sampled(4.530877117, 1, 1)], 1e-6), 1e-6);

    [Fact]
    public void The_test_values_of_tensorflow_privacy_come_out()
    {
        double[] orders = [1.25, 1.5, 1.75, 2, 2.25, 2.5, 3, 3.5, 4, 4.5, .. Enumerable.Range(5, 59).Select(o => (double)o), 128, 256, 512];
        var accountant = new RdpAccountant(orders);
        Assert.Equal(0.7242234026109595, accountant.Epsilon([Sampled(1.3, 150 / 60000.0, 6000)], 1e-5), 1e-6);
        Assert.Equal(1.4154988495444842, accountant.Epsilon([Sampled(1, 0.001, 30000)], 1e-7), 1e-6);
        Assert.InRange(accountant.Epsilon([Sampled(0.1, 1024e-8, 976_562)], 1e-7), 1e6, 5907982.3113984 * 1.001);
    }

    [Fact]
    public void Rho_of_the_keyboard_model_converts_to_the_published_epsilon() => Assert.Equal(
        8.92, RdpAccountant.Epsilon(RdpAccountant.UsualOrders, [.. RdpAccountant.UsualOrders.Select(order => 0.81 * order)], 1e-10), 0.01);

    [Fact]
    public void Tree_aggregation_has_the_golden_epsilon()
    {
        var accountant = new RdpAccountant(OpacusOrders);
        Assert.Equal(18.709609893772754, accountant.Epsilon([new PrivacyEvent.Tree(1.13, 1600, 0)], 1e-6), 1e-6);
        Assert.Equal(1.7731924496178202, accountant.Epsilon([new PrivacyEvent.Tree(8.83, 1600, 0)], 1e-6), 1e-6);
        Assert.True(accountant.Epsilon([new PrivacyEvent.Tree(8.83, 1600, 1)], 1e-6) > 2.4);
    }

    [Fact]
    public void Events_of_all_kinds_add_up()
    {
        PrivacyEvent[] kinds = [Sampled(2, 0.1, 10), new PrivacyEvent.Tree(10, 100, 2)];
        double together = Accountant.Epsilon(kinds, 1e-5);
        Assert.All(kinds, one => Assert.True(Accountant.Epsilon([one], 1e-5) < together));
        Assert.True(together < kinds.Sum(one => Accountant.Epsilon([one], 1e-5 / 3)));
    }
}
