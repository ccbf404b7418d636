using FedActors.Analyses.Primitive;
using FedActors.Cli.Joining;
using FedActors.Configuration;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Runs.Tabular;

namespace FedActors.Cli.Tests;

/// <summary>Tests the question that <c>join</c> asks about runs without masks.</summary>
public sealed class UnmaskedQuestionTests
{
    [Theory]
    [InlineData("yes\n", true)]
    [InlineData(" YES \n", true)]
    [InlineData("y\n", true)]
    [InlineData("no\nyes\n", false)]
    [InlineData("\n", false)]
    [InlineData("", false)]
    [InlineData(null, false)]
    public void Only_a_typed_yes_consents_and_the_steward_learns_how_to_change_the_answer(string? typed, bool consents)
    {
        using var output = new StringWriter();
        using StringReader? terminal = typed is null ? null : new(typed);

        Assert.Equal(consents, UnmaskedQuestion.Ask("west/node.conf", terminal, output));
        Assert.Contains("can reveal rows", $"{output}");
        Assert.Contains(consents ? "To withdraw that" : "To consent later", $"{output}");
        Assert.Contains("west/node.conf", $"{output}");
    }

    [Fact]
    public void The_written_lines_and_the_advised_line_add_the_permission_and_keep_the_others()
    {
        using var output = new StringWriter();
        UnmaskedQuestion.Ask("node.conf", answers: null, output);
        string advised = $"{output}".Split("node.conf: ")[1];

        Assert.All([UnmaskedNotice.Settings, advised], lines => Assert.Equal(
            SitePermissions.Expressions | SitePermissions.UnmaskedUpdates,
            TabularSettings.Reader.ReadNode(ConfigurationLoader.Parse(
                $"node {{ seeds = [\"https://localhost:1\"], policy.permissions = [expressions] }}\n{lines}", "node.conf", []))
                .Rules.Permissions));
    }
}
