using FedActors.Learning.Attacks;

namespace FedActors.Learning.Tests.Attacks;

public sealed class AttackDemonstrationTests
{
    private static readonly AttackDemonstration Demonstration = new([AttackImages.Draw(1), AttackImages.Draw(2), AttackImages.Draw(3)], 1);

    [Fact]
    public void Members_are_found_only_without_protection_and_protected_models_are_of_use()
    {
        IReadOnlyList<MembershipRow> rows = Demonstration.Membership();
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', rows.Select(row => $"{row.Epsilon} {row.Accuracy} {row.ByLoss.Auc} {row.ByLikelihoodRatio.Auc}")));
        Assert.Equal([true, false], rows.Select(row => row.Succeeds));
        Assert.Equal([false, true], rows.Select(row => row.Epsilon is > 0 and < 5));
        Assert.InRange(rows[1].Accuracy, rows[0].Accuracy - 0.1, 1);
    }

    [Fact]
    public void Pictures_come_back_from_gradients_only_without_protection()
    {
        IReadOnlyList<InversionRow> rows = Demonstration.Inversion();
        Assert.Equal(8, rows.Count);
        Assert.All(rows.Where(row => !row.IsProtected), row => Assert.InRange(row.Likeness.PeakSignalToNoise, 60, 100));
        Assert.All(rows.Where(row => row.IsProtected), row => Assert.InRange(row.Likeness.PeakSignalToNoise, 0, 20));
    }
}
