using FedActors.Core.Aggregation;
using FedActors.Core.Payloads;
using FedActors.Core.Rounds;

namespace FedActors.Core.Tests.Rounds;

/// <summary>The instructions of an app's server, and the limit on values that follows the sites.</summary>
public sealed class LedRunTests
{
    private static readonly ValueLimit First = new(Usual: 1024, Max: 1024);

    [Theory]
    [InlineData(0, new[] { 2, 2, 2 }, 1 << 22)]
    [InlineData(1, new[] { 2, 3 }, 1 << 22)]
    [InlineData(2, new[] { 1 }, 1 << 14)]
    [InlineData(2, new[] { 2 }, 0)]
    [InlineData(1, new[] { 5 }, 0)]
    [InlineData(3, new int[0], 0)]
    public void The_limit_follows_most_sites_and_not_a_far_larger_minority(int counted, int[] excesses, int expected) =>
        Assert.Equal(expected, First.Raise(counted, excesses)?.Max ?? 0);

    [Fact]
    public void A_single_site_cannot_raise_the_limit_step_by_step() => Assert.Null(First.Raise(2, [1])!.Raise(2, [1]));

    [Theory]
    [InlineData(1024, 0)]
    [InlineData(1025, 1)]
    [InlineData(50_000, 2)]
    [InlineData(2e12, 0)]
    [InlineData(double.NaN, 0)]
    public void An_excess_is_counted_only_if_a_higher_limit_can_help(double largest, int expected) =>
        Assert.Equal(expected, ValueLimit.CountExcess(largest, 1024));

    [Fact]
    public void A_round_waits_for_its_instruction_and_asks_only_the_chosen_sites()
    {
        RunMachine machine = Start();
        Assert.Null(machine.Round);

        machine.Step(default, new RunInput.Instruct(new RoundInstruction(1, ["a", "b"], [3, 1])), []);

        Assert.Equal([1, 3], machine.Round!.Plan.Slots.Select(slot => slot.Client.Value).Order());
        Assert.Equal("b", machine.Round.Plan.Instruction!.FindMessage(new(1)));
    }

    [Theory]
    [InlineData(null, RunEndReason.RoundsDone)]
    [InlineData("KeyError", RunEndReason.Failed)]
    internal void The_server_ends_the_run(string? failure, RunEndReason expected)
    {
        RunMachine machine = Start();

        machine.Step(default, new RunInput.Instruct(RoundInstruction.End(1, failure)), []);

        Assert.Equal(expected, machine.End!.Reason);
    }

    [Fact]
    public void An_instruction_for_a_committed_round_is_ignored()
    {
        RunMachine machine = Start();

        machine.Step(default, new RunInput.Instruct(RoundInstruction.End(0, "too late")), []);

        Assert.Null(machine.End);
    }

    [Fact]
    public void An_instruction_needs_a_message_for_each_site() =>
        Assert.NotNull(new RoundInstruction(1, [""], [1, 2]).Validate());

    private static RunMachine Start() =>
        new RunDriver(Samples.Options with { CohortSize = 3, MembersMin = 3, UploadsMin = 2, IsLedByApp = true })
            .Start().Joins(1, 2, 3).Machine;
}
