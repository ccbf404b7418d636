using Contracts.Postgres;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// Tests that a run survives any failure of the leader, with three seed nodes on PostgreSQL and six nodes.
/// </summary>
public sealed class ThreeSeedsTests
{
    // A failover takes a second on an idle machine. This bound only distinguishes a failover from a hang.
    private static readonly TimeSpan TakeOverMax = TimeSpan.FromSeconds(20);

    public ThreeSeedsTests() => PostgresServer.Require();

    [Fact]
    public void A_killed_leader_is_followed_by_another_that_goes_on_after_its_last_round()
    {
        using var six = new SixNodes(PostgresServer.Shared);
        six.Start(processes: SixNodes.Seeds);
        int leader = six.UntilLed();
        var killed = (HostProcess)six.SeedAt(leader);
        int mark = six.Log.Count;
        TimeSpan at = six.Log.Elapsed;
        killed.Kill();

        SaidLine leads = six.UntilOtherLeads(killed, mark);
        SaidLine round = six.Log.Until("the next leader commits", line => line.Event == "round" && line.Who == leads.Who, mark);
        six.Log.Note($"test: from SIGKILL to the next leader {(leads.At - at).TotalSeconds:0.00} s, to its first round {(round.At - at).TotalSeconds:0.00} s");
        Assert.True(leads.At - at < TakeOverMax);
        Assert.InRange(round.Int("round"), killed.LastRound() + 1, killed.LastRound() + 3);

        six.StartSeed(leader);
        six.SeedAt(leader).Until("follows");

        // The seed node has finished its warm-up, a simulated failover. The checks below show that it did not affect the run.
        six.SeedAt(leader).Until("warmed-up");
        six.UntilRound(round.Int("round") + 3);
        Assert.Empty(Verdict.BegunTwice(six.Log));
        (int rounds, string model) = six.Finish();
        six.Check(rounds, model);
    }

    [Fact]
    public void A_leader_that_stood_still_is_fenced_and_follows()
    {
        using var six = new SixNodes(PostgresServer.Shared);
        six.Start();
        HostProcess stopped = six.LeadingProcess();
        int mark = six.Log.Count;
        TimeSpan at = six.Log.Elapsed;
        stopped.Signal(ProcessSignal.Stop);
        SaidLine leads, round;
        try
        {
            leads = six.UntilOtherLeads(stopped, mark);
            round = six.Log.Until("the next leader commits", line => line.Event == "round" && line.Who == leads.Who, mark);
            six.Log.Note($"test: from SIGSTOP to the next leader {(leads.At - at).TotalSeconds:0.00} s, to its first round {(round.At - at).TotalSeconds:0.00} s");
            Assert.True(leads.At - at < TakeOverMax);
            while (six.Log.Elapsed - at < TimeSpan.FromSeconds(10))
            {
                six.UntilRound(six.LastRound() + 1);
            }
        }
        finally
        {
            stopped.Signal(ProcessSignal.Continue);
        }

        SaidLine down = stopped.Await("stepped-down", after: mark);
        Assert.Equal(leads.Int("epoch") - 1, down.Int("epoch"));
        stopped.Await("follows", after: mark);

        // A round that was committed before the suspension may be logged after it, so rounds are compared by number.
        Assert.DoesNotContain(stopped.Said("round"), line => line.Int("epoch") < leads.Int("epoch") && line.Int("round") >= round.Int("round"));
        six.UntilRound(six.LastRound() + 3);
        (int rounds, string model) = six.Finish();
        six.Check(rounds, model);
    }

    [Fact]
    public void A_leader_that_is_told_to_stop_hands_over_and_nobody_trains_again()
    {
        using var six = new SixNodes(PostgresServer.Shared, trainingTime: "700ms");
        six.Start();
        for (int times = 0; times < 2; times++)
        {
            int leader = six.UntilLed();
            Site stopped = six.SeedAt(leader);
            int mark = six.Log.Count;
            TimeSpan at = six.Log.Elapsed;
            stopped.Terminate();
            SaidLine leads = six.UntilOtherLeads(stopped, mark);
            SaidLine round = six.Log.Until("the next leader commits", line => line.Event == "round" && line.Who == leads.Who, mark);
            six.Log.Note($"test: from SIGTERM to the next leader {(leads.At - at).TotalSeconds:0.00} s, to its first round {(round.At - at).TotalSeconds:0.00} s");
            Assert.Equal((0, ""), stopped.End());
            Assert.False(stopped.HasSaid("lease-kept"));
            six.HostSeed(leader);
            six.SeedAt(leader).Until("follows");
            six.UntilRound(round.Int("round") + 2, mark);
        }

        Assert.Empty(Verdict.BegunTwice(six.Log));
        (int rounds, string model) = six.Finish();
        six.Check(rounds, model);
    }
}
