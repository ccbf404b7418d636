using FedActors.Learning.Attacks;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

public sealed class RunAttackDemonstrationTests
{
    private static readonly RunAttackDemonstration Demonstration = new([AttackImages.Draw(1), AttackImages.Draw(2), AttackImages.Draw(3)], 1);

    [Fact]
    public void Centres_of_a_run_are_found_by_its_model_only_without_client_privacy()
    {
        IReadOnlyList<MembershipRow> rows = Demonstration.Membership();
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', rows.Select(row => $"{row.Epsilon} {row.Accuracy} {row.ByLoss.Auc} {row.ByLikelihoodRatio.Auc}")));
        Assert.Equal([false, true], rows.Select(row => row.Epsilon is > 0 and < 3));
        Assert.True(rows[0].Succeeds);
        Assert.InRange(rows[1].ByLoss.Auc, 0.45, MembershipTrials.AucBound);
        Assert.InRange(rows[1].ByLikelihoodRatio.Auc, 0.45, MembershipTrials.AucBound);
        Assert.InRange(rows[1].Accuracy, rows[0].Accuracy - 0.2, 1);
    }

    [Fact]
    public void Pictures_of_centres_come_back_from_two_models_only_without_client_privacy()
    {
        IReadOnlyList<InversionRow> rows = Demonstration.Inversion();
        Assert.Equal([false, true], rows.Select(row => row.IsProtected));
        Assert.InRange(rows[0].Likeness.PeakSignalToNoise, 40, 100);
        Assert.InRange(rows[1].Likeness.PeakSignalToNoise, 0, 15);
    }
}
