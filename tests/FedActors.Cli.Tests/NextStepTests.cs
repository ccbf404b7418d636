using FedActors.Reports.Views;

namespace FedActors.Cli.Tests;

public sealed class NextStepTests
{
    private static readonly NextStep[] Steps =
    [
        new NextStep.Resume(), new NextStep.Resume(MembersMin: 2, UploadsMin: 2), new NextStep.ResumeWithout(["north", "south"]),
        new NextStep.Stop(), new NextStep.Stop("other"), new NextStep.Steer("--deadline-max", "1m"), new NextStep.ListMembers(),
        new NextStep.ListRunningRuns(), new NextStep.ShowResults(), new NextStep.AwaitResults(), new NextStep.ExportModel(),
        new NextStep.StartNextRun(), new NextStep.ChooseSiteCount(), new NextStep.Retrain(),
    ];

    [Fact]
    public void The_command_line_accepts_every_next_step() => Assert.All(Steps, step =>
    {
        // The operator replaces the placeholder N.
        string[] arguments = [.. step.ListArguments("it's mine").Select(word => word == "N" ? "3" : word), "--kit", "kits/olga"];
        Assert.Empty(CommandLine.Build().Parse(arguments).Errors);
    });

    [Fact]
    public void The_command_line_accepts_the_restoring_of_a_node_which_needs_no_kit() =>
        Assert.Empty(CommandLine.Build().Parse(new NextStep.RestoreNode("my trial", "anna").ListArguments("a")).Errors);

    [Fact]
    public void The_list_has_every_kind_but_those_for_nodes() => Assert.Equal(
        [typeof(NextStep.RestoreNode), typeof(NextStep.StartNode)],
        typeof(NextStep).GetNestedTypes().Except(Steps.Select(step => step.GetType())));

    [Fact]
    public void A_name_is_quoted_for_the_shell() =>
        Assert.Equal("fedactors stop --run 'it'\\''s mine' --yes", new NextStep.Stop().Render("it's mine"));
}
