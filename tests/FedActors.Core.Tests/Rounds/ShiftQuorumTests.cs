using FedActors.Core.Protocol;
using FedActors.Core.Rounds;

namespace FedActors.Core.Tests.Rounds;

public sealed class ShiftQuorumTests
{
    [Theory]
    [InlineData(null, null, 2)]
    [InlineData(2, null, 2)]
    [InlineData(3, null, null)]
    [InlineData(null, 3, null)]
    public void A_shift_stays_within_the_minimums_of_its_sites_and_of_the_operator(int? ofSite, int? ofOperator, int? quorum)
    {
        RunDriver run = new RunDriver(new RunOptions
        {
            RunId = "shifts", Seed = 1, RoundsMax = 9, CohortSize = 4, MembersMin = 4, UploadsMin = 3, SelectsAll = true,
            ShiftMin = 1,
        }).Start();
        run.Step(new RunInput.Steer(new Steering(UploadsMin: ofOperator)));
        run.Joins(0, 1).Says(0, new AggregatorMessage.Goodbye()).Says(1, new AggregatorMessage.Goodbye()).Joins(2);
        run.Says(3, new AggregatorMessage.Hello(100, null) { Capabilities = new(1, 0, []) { UploadsMin = ofSite } });

        run.At(5).Due(RunTimer.Reconvene);

        Assert.Equal(quorum, run.Machine.Round?.Plan.UploadsMin);
    }

    [Fact]
    public void A_member_that_cannot_train_is_owed_no_turn()
    {
        RunDriver run = new RunDriver(new RunOptions
        {
            RunId = "shifts", Seed = 1, RoundsMax = 8, CohortSize = 4, MembersMin = 4, UploadsMin = 3, SelectsAll = true,
            ShiftMin = 1,
        }).Start().Hello(3, examples: 0).Joins(0, 1, 2);

        while (run.Machine.Round is not null)
        {
            run.Completes();
        }

        Assert.Equal((RunEndReason.RoundsDone, 8), (run.Machine.End?.Reason, run.Machine.Committed.Value));
    }
}
