using FedActors.Core.Identity;
using FedActors.Core.SecureAggregation;

namespace FedActors.Core.Tests.SecureAggregation;

/// <summary>The masks of <c>aggregation.encryption = auto</c>, for every small cohort and quorum.</summary>
public sealed class QuorumMaskTests
{
    public static TheoryData<int, int> Cohorts =>
        [.. from cohort in Enumerable.Range(2, 6) from quorum in Enumerable.Range(2, cohort - 1) select (cohort, quorum)];

    [Theory]
    [MemberData(nameof(Cohorts))]
    public void Any_majority_that_reaches_the_quorum_unmasks_exactly_its_sum(int cohort, int quorum)
    {
        var random = new Random((100 * cohort) + quorum);
        foreach (SecAggStage stage in (SecAggStage[])[SecAggStage.Advertising, SecAggStage.Sharing, SecAggStage.Masking])
        {
            int[] slots = [.. Enumerable.Range(0, cohort)];
            random.Shuffle(slots);
            int needed = Math.Max(quorum, (cohort / 2) + 1);
            int[] survivors = [.. slots[..needed].Order()];
            SecAggWorld world = new SecAggWorld(Plan(cohort, quorum)).Lose(stage, slots[needed..]);

            var values = new long[world.Setting.Dimension];
            world.Run().Read(0, values);

            Assert.Equal(world.Expected(survivors), values);
            Assert.All(survivors, slot => Assert.NotEqual(world.Ring(slot), world.Bodies[slot]));
        }
    }

    [Theory]
    [MemberData(nameof(Cohorts))]
    public void Fewer_sites_than_the_quorum_reveal_nothing(int cohort, int quorum)
    {
        SecAggWorld world = new SecAggWorld(Plan(cohort, quorum))
            .Lose(SecAggStage.Masking, [.. Enumerable.Range(quorum - 1, cohort - quorum + 1)]);

        Assert.Equal(SecAggRule.TooFew, SecAggWorld.RuleOf(() => world.Run()));
        Assert.Empty(world.Revealed);
    }

    [Theory]
    [MemberData(nameof(Cohorts))]
    public void One_site_holds_a_whole_secret_only_if_two_sites_may_form_the_sum(int cohort, int quorum) =>
        Assert.Equal(cohort <= 3 && quorum == 2, Plan(cohort, quorum).Threshold == 1);

    [Fact]
    public void A_single_site_cannot_be_masked_and_stated_masks_still_need_three()
    {
        Assert.NotNull(MaskPlanning.ValidateFor(new SecAggOptions { FollowsQuorum = true }, 1, 1, 1, privacy: null));
        Assert.NotNull(MaskPlanning.ValidateFor(new SecAggOptions { DropoutRate = 0, CorruptionRate = 0 }, 2, 2, 1, privacy: null));
    }

    private static SecAggSetting Plan(int cohort, int quorum) => MaskPlanning.TaskFor(
        new SecAggOptions { FollowsQuorum = true, Dimension = 33, WeightMax = 7 }, "test", new RoundNumber(1), 1,
        Sha256Digest.Of("model"u8), cohort, quorum, clip: 1, privacy: null).Setting;
}
