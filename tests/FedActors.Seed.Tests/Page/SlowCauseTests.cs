using FedActors.Configuration.Sections;
using FedActors.Core.Pacing;
using FedActors.Daemon.Nodes;
using FedActors.Network.Admin;
using FedActors.Reports.Summaries;

namespace FedActors.Seed.Tests.Page;

/// <summary>Two sites need a second for a task, and the third needs six.</summary>
public sealed class SlowCauseTests
{
    private static readonly TaskTimes Usual = new(0.9, 0.05, 0.04, 0.01);

    [Theory]
    [InlineData(5.9, 0.05, 0.04, 0.01, "Training", "Computing")]
    [InlineData(0.9, 5.05, 0.04, 0.01, "BusyMachine", "Computing")]
    [InlineData(0.9, 0.05, 5.04, 0.01, "Link", "Link")]
    [InlineData(0.9, 0.05, 0.04, 5.01, "Link", "Link")]
    [InlineData(5.9, null, 0.04, 0.01, "Computing", "Computing")]
    [InlineData(3.4, 0.05, 2.54, 0.01, "Unknown", "Unknown")] // Two causes share the time.
    [InlineData(1.2, 0.05, 0.04, 0.01, "Unknown", "Unknown")] // The node has not seen the delay.
    public void The_cause_is_the_part_that_explains_the_delay_and_only_operators_learn_of_a_busy_machine(
        double training, double? waiting, double transfer, double reply, string shown, string hidden)
    {
        Slowness slowness = Measure(new TaskTimes(training, waiting, transfer, reply));

        Assert.Equal((shown, hidden), ($"{slowness.Explain(2, MachineView.Shown)}", $"{slowness.Explain(2, MachineView.Hidden)}"));
    }

    [Fact]
    public void One_task_that_waited_for_the_seed_node_does_not_change_the_cause()
    {
        TaskTimes slow = Usual with { TrainingSeconds = 5.9 };

        Assert.Equal(SlowCause.Training, Measure(slow, slow, slow with { ReplySeconds = 45 }).Explain(2, MachineView.Shown));
    }

    [Fact]
    public void A_node_without_reports_has_no_cause_and_the_view_says_what_it_lacks()
    {
        var older = new NodeRow(NodeReporting.None)
        {
            Release = "fedactors 0.8.0", Cores = 4, MemoryBytes = 8_000_000_000, SlowCause = Measure().Explain(2, MachineView.Shown),
        };
        var site = new MemberRow(2, "west", 1, "working", null, null, null, null, null) { Node = older };

        Assert.Equal("west 0.8.0 4 8.0 GB - - - - - -", string.Join(' ', NodeTable.ListCells(site.Name, older)));
        Assert.Collection(NodeTable.ListNotes([site]),
            note => Assert.Equal("straggler west: the cause is not known", note),
            note => Assert.StartsWith("west: no report on the machine", note, StringComparison.Ordinal));
    }

    private static Slowness Measure(params TaskTimes[] slow)
    {
        static SiteEstimate Site(double seconds, TaskTimes[] tasks) =>
            new() { TimedTasks = 5, RecentSeconds = seconds, MeanSeconds = seconds, RecentWork = 1, Tasks = tasks };
        var fleet = new FleetEstimate { Sites = { [0] = Site(1, [Usual]), [1] = Site(1, [Usual]), [2] = Site(6, slow) } };
        return new Slowness(fleet, FederationSettings.Defaults.Run);
    }
}
