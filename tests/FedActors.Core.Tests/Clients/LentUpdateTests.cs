using FedActors.Core.Clients;
using FedActors.Core.Protocol;

namespace FedActors.Core.Tests.Clients;

/// <summary>
/// A late update is kept until its outcome is known, because the leader may fail while holding the sum that contains it.
/// </summary>
public sealed class LentUpdateTests : ClientMachineCase
{
    [Fact]
    public void Late_update_that_counted_is_offered_to_the_next_leader()
    {
        Offering(2);
        Answer(2, UpdateAnswer.CountedLate);
        Expect(Step(new ClientInput.Connected()), "hello 100 2.1.0", "timer Heartbeat 5", "no timer Retry", "cancel 2.1.0", "upload 2.1.0");
        Expect(Uploaded(2), "offer 2.1.0", "timer Retry 2");
        Answer(2, UpdateAnswer.CountedLate);
        Assert.True(Machine.Keeps(KeyOf(2)));
    }

    [Fact]
    public void The_leader_of_another_run_gets_nothing_that_was_done_for_the_one_before()
    {
        Step(new ClientInput.Connected(Run: "one"));
        Offering(2);
        Answer(2, UpdateAnswer.CountedLate);
        Offering(3);
        Expect(Step(new ClientInput.Connected(Run: "another")), "no timer Retry", "ended 3.1.0 -", "drop finished", "hello 100 -", "timer Heartbeat 5");
        Assert.False(Machine.Keeps(KeyOf(2)));
        Expect(Task(1), "accept 1.1.0", "fetch 1.1.0");
    }

    [Fact]
    public void Once_a_round_is_committed_it_is_not_offered_again()
    {
        Offering(2);
        Answer(2, UpdateAnswer.CountedLate);
        Committed(3, "drop finished");
        Assert.False(Machine.Keeps(KeyOf(2)));
        Expect(Step(new ClientInput.Connected()), "hello 100 -", "timer Heartbeat 5");
    }

    [Fact]
    public void That_its_own_round_is_committed_says_nothing_of_a_late_update()
    {
        Offering(2);
        Answer(2, UpdateAnswer.CountedLate);
        Committed(2, "drop finished");
        Assert.True(Machine.Keeps(KeyOf(2)));
    }

    [Fact]
    public void What_the_next_leader_refuses_is_given_up()
    {
        Offering(2);
        Answer(2, UpdateAnswer.CountedLate);
        Step(new ClientInput.Connected());
        Uploaded(2);
        Answer(2, UpdateAnswer.RefusedLate);
        Assert.Equal((ClientPhase.Idle, false), (Machine.Phase, Machine.Keeps(KeyOf(2))));
        Expect(Step(new ClientInput.Connected()), "hello 100 -", "timer Heartbeat 5");
    }

    [Fact]
    public void Update_that_a_new_task_has_overtaken_is_offered_again_after_it()
    {
        Offering(2);
        Task(3);
        Fetched(3);
        Trained(3);
        Uploaded(3);
        string[] lines = Lines(Answer(3, UpdateAnswer.Counted));
        Assert.Equal(["hello 100 2.1.0", "timer Heartbeat 5", "upload 2.1.0"], lines[^3..]);

        // The newer update is kept for another attempt at its round.
        Expect(Task(3, attempt: 2), "cancel 2.1.0", "no timer Retry", "ended 2.1.0 -", "accept 3.2.0", "upload 3.2.0");
    }

    [Theory]
    [InlineData(UpdateAnswer.CountedLate)]
    [InlineData(UpdateAnswer.RefusedLate)]
    internal void Update_that_a_new_task_has_overtaken_may_have_its_answer_still(UpdateAnswer answer)
    {
        Offering(2);
        Task(3);
        Expect(Answer(2, answer));
        Fetched(3);
        Trained(3);
        Uploaded(3);
        Assert.DoesNotContain("upload 2.1.0", Lines(Answer(3, UpdateAnswer.Counted)));
    }
}
